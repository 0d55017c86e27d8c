import NIOCore
import Testing

@testable import HTTP2

@Suite struct PartialFrameTests {
  private func frame(_ length: Int) -> ByteBuffer {
    var frame = ByteBuffer()
    frame.writeFrameHeader(.data, stream: 1, length: length)
    frame.writeBytes((0..<length).map { UInt8($0 % 251) })
    return frame
  }

  private func wholeFrames(in input: inout ByteBuffer) -> [ByteBuffer] {
    var frames: [ByteBuffer] = []
    while let header = FrameHeader.peek(input),
      let frame = input.readSlice(length: FrameHeader.length + header.payloadLength)
    {
      frames.append(frame)
    }
    return frames
  }

  @Test(arguments: Array(1...30) + [16_384, 16_393, 65_536])
  func `frames are whole wherever the reads end`(readBytes: Int) {
    let frames = [0, 1, 16_384, 0, 0, 7, 300].map(frame)
    var wire = frames.reduce(into: ByteBuffer()) { $0.writeImmutableBuffer($1) }
    var (partial, parsed) = (PartialFrame(), [ByteBuffer]())

    while wire.readableBytes > 0, var read = wire.readSlice(length: min(readBytes, wire.readableBytes)) {
      while var input = partial.nextInput(from: &read) {
        parsed += wholeFrames(in: &input)
        partial.keep(input)
      }
    }

    #expect(parsed == frames)
  }

  @Test func `only the frame that two reads share is copied`() throws {
    var read = frame(100)
    read.writeImmutableBuffer(frame(200))
    var partial = PartialFrame()
    let start = read.readSlice(length: 50)
    partial.keep(try #require(start))
    let second = read.withUnsafeReadableBytes { Int(bitPattern: $0.baseAddress) } + 59

    let (joined, rest) = (partial.nextInput(from: &read), partial.nextInput(from: &read))

    #expect(joined == frame(100) && rest == frame(200))
    #expect(rest?.withUnsafeReadableBytes { Int(bitPattern: $0.baseAddress) } == second)
  }

  @Test func `a stopped connection uses up what is still read`() {
    var connection = Connection(.init(role: .client), now: .now())
    connection.stop(ConnectionError(.noError, ""))
    var (partial, read, rounds) = (PartialFrame(), frame(200), 0)
    partial.keep(frame(100))

    while rounds < 10, var input = partial.nextInput(from: &read) {
      _ = connection.next(&input, now: .now())
      partial.keep(input)
      rounds += 1
    }

    #expect(rounds == 2 && read.readableBytes == 0)
  }

  @Test(arguments: ["PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n", "POST /v3/kv/put HTTP/1.1\r\n\r\n"])
  func `what is no frame reaches the parser in one piece`(text: String) {
    var partial = PartialFrame()
    partial.keep(ByteBuffer(string: "P"))
    var read = ByteBuffer(substring: text.dropFirst())

    let input = partial.nextInput(from: &read)

    #expect(input == ByteBuffer(string: text))
  }
}
