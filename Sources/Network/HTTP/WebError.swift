internal import NIOCore
package import Sockets
internal import TLS

/// Why an exchange of messages broke off.
package enum WebError: Error, Hashable, Sendable {
  /// The other side went away.
  case disconnected
  case bodyTooLarge
  case malformed(String)
  case timeout
  /// TLS could not be agreed on, or the peer is not who it should be.
  case tls(String)
  case connect(ConnectError)
  /// The server stops; the request was not processed.
  case refused
  case notUpgraded
  /// The client has given the server up. The request may have been processed.
  case serverAbandoned

  /// Converts the errors of TLS and of an open socket, so that callers of the client handle one error type.
  static func wrapping(_ error: any Error) -> any Error {
    if error is IOError { return WebError.disconnected }
    return (error as? TLSError).map { WebError.tls($0.reason) } ?? error
  }
}

/// A connection that could not be made.
package struct ConnectError: Hashable, Sendable, CustomStringConvertible {
  /// The host and port, and the proxy if there is one.
  package var target: String?
  package var reason: String
  package var cause = ConnectionFailure.other

  package var description: String { target.map { "\($0): \(reason)" } ?? reason }

  package var goText: String? { cause.goText }
}

extension ConnectionFailure {
  /// The cause in the words of Go's network library, which users search for.
  package var goText: String? {
    switch self {
    case .refused: "connect: connection refused"
    case .noRouteToHost: "connect: no route to host"
    case .networkUnreachable: "connect: network is unreachable"
    case .timedOut: "i/o timeout"
    case .unknownHost, .other: nil
    }
  }
}
