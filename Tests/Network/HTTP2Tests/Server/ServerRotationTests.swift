import NIOCore
import NIOEmbedded
import Synchronization
import Testing

@testable import HTTP2

private final class SickServer: ServerRotation, CallRouter {
  private final class Refusing: TestHandler {
    override func receivedEnd() { call.finish(GRPCStatus(.unavailable, "sick", isUnprocessed: true)) }
  }

  let isSick = Atomic(true)
  let longestHandshakeDelay = TimeAmount.milliseconds(500)

  var delaysHandshakes: Bool { isSick.load(ordering: .relaxed) }

  func redirection(for headers: Headers, refusal: GRPCStatus, hasResponded: Bool) -> Redirection {
    .refusedStream
  }

  func handler(for call: any ServerCall) -> (any CallHandler)? {
    call.path.hasSuffix("Silent") ? TestHandler(call) : Refusing(call)
  }
}

struct ServerRotationTests {
  private let server = SickServer()
  private let channel = EmbeddedChannel()

  init() throws {
    try channel.pipeline.syncOperations.addHandler(
      ServerConnection(
        channel: channel, router: server, limits: ServerLimits(), plainHTTP: nil, rotation: server))
    channel.pipeline.fireChannelActive()
    var peer = Peer()
    peer.preface()
    try channel.writeInbound(peer.bytes)
  }

  @Test(arguments: [true, false])
  func `the handshake waits until the server has recovered, but not for ever`(recovers: Bool) throws {
    channel.embeddedEventLoop.advanceTime(by: .milliseconds(400))
    #expect(try channel.frames().isEmpty)

    server.isSick.store(!recovers, ordering: .relaxed)
    channel.embeddedEventLoop.advanceTime(by: .milliseconds(recovers ? 10 : 100))

    #expect(try channel.frames().first?.type == .settings)
    _ = try channel.finish(acceptAlreadyClosed: true)
  }

  @Test func `GOAWAY excludes the refused calls that are newer than any served one`() throws {
    var peer = Peer()
    peer.request(1)
    peer.headers(3, Peer.requestFields.map { $0.0 == ":path" ? ($0.0, "/test.Echo/Silent") : $0 })
    peer.request(5)
    peer.request(7)
    for id in [StreamID](arrayLiteral: 1, 5, 7) { peer.data(id, [], end: true) }

    try channel.writeInbound(peer.bytes)
    channel.embeddedEventLoop.advanceTime(by: .milliseconds(29))
    let early = try channel.frames()
    channel.embeddedEventLoop.advanceTime(by: .milliseconds(1))

    #expect(early.count { $0.type == .goAway } == 1 && !early.contains { $0.type == .resetStream })
    let frames = try (early + channel.frames()).filter {
      [.goAway, .resetStream, .headers].contains($0.type)
    }
    #expect(frames.map(\.type) == [.goAway, .goAway, .resetStream, .resetStream, .resetStream])
    #expect(frames.prefix(2).map { $0.payload[3] } == [7, 3])
    #expect(frames.suffix(3).map(\.stream) == [7, 5, 1])
    #expect(frames.suffix(3).allSatisfy { $0.payload.last == UInt8(ErrorCode.refusedStream.rawValue) })
    _ = try channel.finish(acceptAlreadyClosed: true)
  }
}
