import NIOCore
import NIOEmbedded
import Testing

@testable import HTTP
@testable import HTTP2

@Suite struct HTTP2ServerHandlerTests {
  /// When a write fails because the peer has reset the connection, SwiftNIO reads what the socket still holds,
  /// within that write.
  private final class ReadWithinFlush: ChannelOutboundHandler {
    typealias OutboundIn = ByteBuffer
    var unread: ByteBuffer?

    func flush(context: ChannelHandlerContext) {
      if let bytes = unread.take() { context.fireChannelRead(NIOAny(bytes)) }
    }
  }

  private func data(bytes count: Int, stream: StreamID) -> ByteBuffer {
    var frame = ByteBuffer()
    frame.writeFrameHeader(.data, stream: stream, length: count)
    frame.writeRepeatingByte(0, count: count)
    return frame
  }

  @Test func `bytes that are read while an error is being sent are dropped`() throws {
    let (channel, socket) = (EmbeddedChannel(), ReadWithinFlush())
    try channel.pipeline.syncOperations.addHandlers(socket, HTTP2ServerHandler(.plain(on: channel)))
    var input = ByteBuffer(string: "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n")
    input.writeFrameHeader(.settings, stream: 0, length: 0)
    // DATA must name a stream, so this is a connection error.
    input.writeImmutableBuffer(data(bytes: 10, stream: 0))
    input.writeImmutableBuffer(data(bytes: 100, stream: 1))
    socket.unread = data(bytes: 100, stream: 1)

    channel.pipeline.fireChannelRead(input)

    #expect(socket.unread == nil)
    _ = try channel.finish(acceptAlreadyClosed: true)
  }
}
