internal import NIOCore

/// Writes a protobuf message into a buffer that was measured for it: nothing grows or moves, and a value is
/// copied once, from the caller's bytes into what goes to the socket. Each write is checked against the end.
struct MessageWriter {
  private let target: UnsafeMutableRawBufferPointer
  private var count = 0

  /// A buffer of exactly `size` bytes, which `body` must fill.
  static func message(size: Int, _ body: (inout MessageWriter) -> Void) -> ByteBuffer {
    var buffer = ByteBuffer()
    buffer.writeWithUnsafeMutableBytes(minimumWritableBytes: size) { free in
      var writer = MessageWriter(target: UnsafeMutableRawBufferPointer(rebasing: free[..<size]))
      body(&writer)
      precondition(writer.count == size, "a message of \(writer.count) bytes was measured as \(size)")
      return size
    }
    return buffer
  }

  private init(target: UnsafeMutableRawBufferPointer) {
    self.target = target
  }

  private mutating func byte(_ value: UInt8) {
    precondition(count < target.count, "a message outgrew its measure")
    target[count] = value
    count += 1
  }

  private mutating func varint(_ value: UInt64) {
    var rest = value
    while rest >= 0x80 {
      byte(UInt8(truncatingIfNeeded: rest) | 0x80)
      rest >>= 7
    }
    byte(UInt8(truncatingIfNeeded: rest))
  }

  /// A number, also when it is 0.
  mutating func number(_ tag: UInt8, _ value: Int64) {
    byte(tag)
    varint(UInt64(bitPattern: value))
  }

  /// A number; left out at 0, as proto3 has it.
  mutating func field(_ tag: UInt8, _ value: Int64) {
    if value != 0 { number(tag, value) }
  }

  /// Bytes; left out when there are none.
  mutating func field(_ tag: UInt8, _ bytes: [UInt8]) {
    guard !bytes.isEmpty else { return }
    open(tag, size: bytes.count)
    bytes.withUnsafeBytes { source in
      precondition(source.count <= target.count - count, "a message outgrew its measure")
      UnsafeMutableRawBufferPointer(rebasing: target[count..<count + source.count]).copyMemory(from: source)
    }
    count += bytes.count
  }

  /// Tag and length of a message of `size` bytes that follows.
  mutating func open(_ tag: UInt8, size: Int) {
    byte(tag)
    varint(UInt64(size))
  }
}

/// How many bytes `MessageWriter` takes for what has the same name there.
enum MessageSize {
  static func number(_ value: Int64) -> Int {
    1 + varint(UInt64(bitPattern: value))
  }

  static func field(_ value: Int64) -> Int {
    value == 0 ? 0 : number(value)
  }

  static func field(_ bytes: [UInt8]) -> Int {
    bytes.isEmpty ? 0 : message(bytes.count)
  }

  /// With its tag and length.
  static func message(_ size: Int) -> Int {
    1 + varint(UInt64(size)) + size
  }

  private static func varint(_ value: UInt64) -> Int {
    (70 &- (value | 1).leadingZeroBitCount) / 7
  }
}
