import HTTP2
import NIOCore
import NIOEmbedded
import StoreConfiguration
import Synchronization
import Testing

@testable import EtcdGateway

/// The limits on unfinished requests. The integration tests have the rest.
struct GatewayTests {
  private struct NoServices: CallRouter {
    func handler(for call: any ServerCall) -> (any CallHandler)? { nil }
  }

  private final class Exchange: PlainExchange {
    let eventLoop: any EventLoop
    let request = PlainRequest(method: "POST", path: "/v3/kv/put")
    let remoteAddress: SocketAddress? = nil
    let usesTLS = false
    let clientCommonName: String? = nil
    let bufferedBytes = 0
    var responseHeaders = Headers()
    var status: Int?

    init(on loop: any EventLoop) { eventLoop = loop }
    func sendHead(status: Int, contentType: String, length: Int?) { self.status = status }
    func send(_ bytes: ByteBuffer) {}
    func finish() {}
    func setReceivingPaused(_ isPaused: Bool) {}
  }

  @Test func `unfinished requests share a budget, and return it when they time out`() {
    var limits = Gateway.Limits()
    limits.maxPendingBytes = 10
    let gateway = Gateway(
      NoServices(), settings: GatewayConfiguration(), limits: limits, authenticatesCommonNames: { false },
      checkCredentials: { $0.eventLoop.makeSucceededFuture(nil) }, runBlocking: { $0() })
    let loop = EmbeddedEventLoop()
    let exchanges = [Exchange(on: loop), Exchange(on: loop)]

    for exchange in exchanges { gateway.handler(for: exchange)?.received(ByteBuffer(string: #"{"key":"#)) }
    #expect(exchanges.map(\.status) == [nil, 429])
    loop.advanceTime(by: limits.messageTimeout)

    let pendingBytes = gateway.pendingBytes.load(ordering: .relaxed)
    #expect(exchanges.map(\.status) == [504, 429] && pendingBytes == 0)
  }

  /// Without services, a request that has been decoded gets 501.
  @Test(arguments: [(false, 401), (true, 501)])
  func `a large request is decoded only after its credentials are accepted`(isAccepted: Bool, status: Int) {
    var limits = Gateway.Limits()
    limits.maxUncheckedBytes.perRequest = 8
    let loop = EmbeddedEventLoop()
    let check = loop.makePromise(of: GRPCStatus?.self)
    let gateway = Gateway(
      NoServices(), settings: GatewayConfiguration(), limits: limits, authenticatesCommonNames: { false },
      checkCredentials: { _ in check.futureResult }, runBlocking: { $0() })
    let exchange = Exchange(on: loop)
    let handler = gateway.handler(for: exchange)

    for part in [#"{"key":"#, #""YQ==""#, "}"] { handler?.received(ByteBuffer(string: part)) }
    handler?.receivedEnd()
    #expect(exchange.status == nil)
    check.succeed(isAccepted ? nil : GRPCStatus(.unauthenticated))

    let held = [
      gateway.pendingBytes.load(ordering: .relaxed), gateway.uncheckedBytes.load(ordering: .relaxed),
    ]
    #expect(exchange.status == status && held == [0, 0])
  }
}
