internal import NIOCore
internal import NIOPosix
internal import Primitives

/// The cause of a socket's failure in the system's words. NIO's own descriptions show its types and functions.
package enum SocketErrorText {
  package static func of(_ error: any Error) -> String {
    switch error {
    case let error as IOError:
      return errnoText(error.errnoCode)
    case let error as NIOConnectionError:
      let causes = Set(error.connectionErrors.map { of($0.error) })
      return causes.isEmpty ? "cannot resolve \(error.host)" : causes.sorted().joined(separator: "; ")
    case ChannelError.connectTimeout:
      return "Connection timed out"
    case ChannelError.ioOnClosedChannel, ChannelError.eof:
      return "Connection closed"
    default:
      return "\(error)"
    }
  }
}
