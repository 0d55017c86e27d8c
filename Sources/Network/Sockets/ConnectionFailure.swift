internal import Glibc
internal import NIOCore
internal import NIOPosix

/// Why a connection could not be made or has ended, for decisions. `SocketErrorText` has the words for messages.
package enum ConnectionFailure: Hashable, Sendable, CaseIterable {
  case refused, noRouteToHost, networkUnreachable, timedOut, unknownHost, other

  /// If the addresses of a name fail in different ways, the first case counts.
  package init(_ error: any Error) {
    switch error {
    case let error as IOError:
      self =
        switch error.errnoCode {
        case ECONNREFUSED: .refused
        case EHOSTUNREACH: .noRouteToHost
        case ENETUNREACH: .networkUnreachable
        case ETIMEDOUT: .timedOut
        default: .other
        }
    case let error as NIOConnectionError:
      let causes = error.connectionErrors.map { Self($0.error) }
      self = Self.allCases.first(where: causes.contains) ?? .unknownHost
    case ChannelError.connectTimeout: self = .timedOut
    default: self = .other
    }
  }
}
