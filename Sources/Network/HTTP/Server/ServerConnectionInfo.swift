internal import HTTP2
internal import NIOCore
internal import Sockets

/// What a server knows of a connection beside its bytes.
struct ServerConnectionInfo {
  let deadlines: Deadlines
  let executor: LoopTaskExecutor
  let handler: WebServer.Handler
  let limits: WebServer.Limits
  let account: BufferAccount
  let slot: ConnectionSlot?
  let secure: Bool
  let clientCertificates: [[UInt8]]
  let remoteAddress: String

  /// How often a connection checks its timeouts. One periodic timer is cheaper than a timer for each request.
  var checkInterval: TimeAmount {
    .nanoseconds(min(limits.handshakeTimeout, limits.headerTimeout, limits.idleTimeout).nanoseconds / 2)
  }

  /// The bytes that wait for the socket. A trusted connection is spared the lookup while they are few.
  func unsentBytes(of channel: any Channel) -> Int {
    account.isTrusted && channel.isWritable ? 0 : channel.unsentBytes
  }
}
