internal import NIOCore

/// Bytes that are no protobuf message.
struct MalformedMessage: Error {}

/// Reads the fields of one protobuf message where they lie. Whatever the bytes are, it throws and never
/// traps.
struct MessageReader {
  private let bytes: UnsafeRawBufferPointer
  private var at: Int
  private let end: Int

  private init(_ bytes: UnsafeRawBufferPointer, _ range: Range<Int>) {
    self.bytes = bytes
    at = range.lowerBound
    end = range.upperBound
  }

  /// Runs `decode` over the readable bytes of `buffer`.
  static func read<Message>(
    _ buffer: ByteBuffer, _ decode: (inout MessageReader) throws(MalformedMessage) -> Message
  ) throws(MalformedMessage) -> Message {
    let result: Message? = buffer.withUnsafeReadableBytes { bytes in
      var reader = MessageReader(bytes, 0..<bytes.count)
      return try? decode(&reader)
    }
    guard let result else { throw MalformedMessage() }
    return result
  }

  /// A field's number and the form of its value; nil at the end.
  mutating func field() throws(MalformedMessage) -> (number: UInt64, form: UInt8)? {
    guard at < end else { return nil }
    let tag = try varint()
    return (tag >> 3, UInt8(truncatingIfNeeded: tag & 7))
  }

  private mutating func varint() throws(MalformedMessage) -> UInt64 {
    var value: UInt64 = 0
    var shift: UInt64 = 0
    while at < end, shift < 64 {
      let byte = bytes[at]
      at += 1
      value |= UInt64(byte & 0x7F) << shift
      if byte < 0x80 { return value }
      shift += 7
    }
    throw MalformedMessage()
  }

  mutating func number() throws(MalformedMessage) -> Int64 {
    Int64(bitPattern: try varint())
  }

  mutating func flag() throws(MalformedMessage) -> Bool {
    try varint() != 0
  }

  private mutating func block() throws(MalformedMessage) -> Range<Int> {
    let length = try varint()
    guard length <= UInt64(end - at) else { throw MalformedMessage() }
    let start = at
    at += Int(length)
    return start..<at
  }

  mutating func block() throws(MalformedMessage) -> [UInt8] {
    let range: Range<Int> = try block()
    return Array(UnsafeRawBufferPointer(rebasing: bytes[range]))
  }

  /// The message that stands here, which this one goes past.
  mutating func message() throws(MalformedMessage) -> MessageReader {
    MessageReader(bytes, try block())
  }

  mutating func skip(_ form: UInt8) throws(MalformedMessage) {
    switch form {
    case 0: _ = try varint()
    case 1: try advance(8)
    case 2: _ = try block() as Range<Int>
    case 5: try advance(4)
    default: throw MalformedMessage()
    }
  }

  private mutating func advance(_ count: Int) throws(MalformedMessage) {
    guard count <= end - at else { throw MalformedMessage() }
    at += count
  }
}
