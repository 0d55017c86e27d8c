import NIOCore

@testable import HTTP
@testable import HTTP2

extension ServerConnectionInfo {
  /// A connection without TLS and with the default limits, on which every request gets 200.
  static func plain(on channel: any Channel) -> ServerConnectionInfo {
    let limits = WebServer.Limits()
    return ServerConnectionInfo(
      deadlines: Deadlines(channel.eventLoop), executor: LoopTaskExecutor(channel.eventLoop),
      handler: { _ in .full(status: 200, headers: WebHeaders(), body: []) }, limits: limits,
      account: BufferAccount(BufferBudget(limits), channel: channel), slot: nil, secure: false,
      clientCertificates: [], remoteAddress: "")
  }
}
