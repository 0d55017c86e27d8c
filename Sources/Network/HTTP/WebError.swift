internal import NIOCore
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
  case connect(String)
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
