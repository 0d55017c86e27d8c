internal import Bytes
package import NIOCore

/// The start of a frame whose end has not been read from the socket yet.
///
/// A large message is many frames, and nearly every read ends within one of them. Only that frame is copied to
/// put it together. All others are parsed where the socket has left them.
///
///     while var input = partialFrame.nextInput(from: &read) {
///       parse(&input)
///       partialFrame.keep(input)
///     }
///
/// That loop ends only if `parse` takes every whole frame, as `HTTP2Connection` does even after it has stopped.
package struct PartialFrame {
  private var start: ByteBuffer?

  package init() {}

  /// Takes the bytes to parse next out of `read`: the end of the frame that has begun, or else all of them.
  /// Returns nil when `read` is used up.
  package mutating func nextInput(from read: inout ByteBuffer) -> ByteBuffer? {
    guard read.readableBytes > 0 else { return nil }
    guard var frame = start.take() else { return read.readSlice(length: read.readableBytes) }
    Self.fill(&frame, upTo: FrameHeader.length, from: &read)
    let length = Self.length(ofFrameIn: frame)
    Self.fill(&frame, upTo: length ?? .max, from: &read)
    guard let length, frame.readableBytes < length else { return frame }
    start = frame
    return nil
  }

  /// Keeps what the parser has left of its input. It is copied, because a slice would hold the whole read.
  package mutating func keep(_ rest: ByteBuffer) {
    guard rest.readableBytes > 0 else { return }
    var frame = ByteBuffer()
    let length = Self.length(ofFrameIn: rest) ?? 0
    frame.reserveCapacity(ReceiveCapacity.powerOfTwo(holding: rest.readableBytes, ofAnnounced: length))
    frame.writeImmutableBuffer(rest)
    start = frame
  }

  /// The length with the header. It is nil unless `bytes` begins with the header of an acceptable frame and ends
  /// within that frame. The parser has to see all else at once: a client's preface, HTTP/1.1, or an error.
  private static func length(ofFrameIn bytes: ByteBuffer) -> Int? {
    guard let header = FrameHeader.peek(bytes), header.payloadLength <= FrameHeader.maxPayloadLength else {
      return nil
    }
    let length = FrameHeader.length + header.payloadLength
    return bytes.readableBytes <= length ? length : nil
  }

  private static func fill(_ frame: inout ByteBuffer, upTo length: Int, from read: inout ByteBuffer) {
    let count = min(length - frame.readableBytes, read.readableBytes)
    guard count > 0, let part = read.readSlice(length: count) else { return }
    frame.writeImmutableBuffer(part)
  }
}
