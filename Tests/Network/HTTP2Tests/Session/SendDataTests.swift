import NIOCore
import Testing

@testable import HTTP2

struct SendDataTests {
  /// The windows end before, at and after the end of a piece. The last one lets the connection's window run out.
  @Test(arguments: [0, 9, 10, 11, 16_394, 20_000, 1_000_000], [true, false])
  func `pieces of a body keep their order and the windows, whether framed at once or queued`(
    window: Int, socketTakesMore: Bool
  ) {
    // given
    var conversation = Conversation()
    conversation.peer.settings([(.initialWindowSize, UInt32(window))])
    conversation.peer.request(1, end: true)
    _ = conversation.hear()
    let slot = conversation.slots[1] ?? 0
    conversation.connection.sendHead(slot, ResponseTemplates.head)
    _ = conversation.said()
    let pieces = [10, 16_384, 1, 16_385, 16_384, 16_384, 5].enumerated().map {
      [UInt8](repeating: UInt8($0.offset), count: $0.element)
    }
    var frames: [Frame] = []
    // when
    conversation.connection.socketTakesMore = socketTakesMore
    for (index, piece) in pieces.enumerated() {
      conversation.connection.sendData(slot, ByteBuffer(bytes: piece), last: index == pieces.count - 1)
      frames += conversation.said()
    }
    // then
    #expect(frames.flatMap(\.payload).count == (socketTakesMore ? min(window, Settings.initialWindow) : 0))
    // when there is room for the rest
    conversation.connection.socketTakesMore = true
    for stream: UInt32 in [0, 1] { conversation.peer.windowUpdate(stream, by: 100_000) }
    _ = conversation.hear()
    for _ in pieces {
      conversation.connection.pump()
      frames += conversation.said()
    }
    // then
    #expect(frames.flatMap(\.payload) == pieces.flatMap(\.self))
    #expect(frames.allSatisfy { $0.type == .data && $0.payload.count <= 16_384 })
    #expect(frames.indices.filter { frames[$0].flags == FrameFlags.endStream } == [frames.count - 1])
    #expect(conversation.connection.streams.count == 0 && conversation.connection.queuedBytes == 0)
  }

  @Test func `a window of one byte reserves no room for the rest of the body`() {
    var conversation = Conversation()
    conversation.peer.settings([(.initialWindowSize, 1)])
    conversation.peer.request(1, end: true)
    _ = conversation.hear()
    let slot = conversation.slots[1] ?? 0
    conversation.connection.sendHead(slot, ResponseTemplates.head)
    _ = conversation.connection.takeOutbound()

    conversation.connection.sendData(slot, ByteBuffer(repeating: 0, count: 1 << 20), last: true)

    let frames = conversation.connection.takeOutbound()
    #expect(frames.readableBytes == FrameHeader.length + 1 && frames.capacity < 1024)
  }
}
