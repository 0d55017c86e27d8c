/// Writes one protobuf message, or a record of our own, into memory that was sized for it with ``WireSize``, so
/// that nothing moves or grows and each value is copied once. Every write is checked against the end.
///
/// Tags are single bytes, which covers the field numbers 1 to 15.
public struct WireWriter {
  @usableFromInline let base: UnsafeMutableRawBufferPointer
  @usableFromInline var position = 0

  @inlinable init(_ base: UnsafeMutableRawBufferPointer) {
    self.base = base
  }

  /// Lets `body` write a message, which must fill `target` exactly.
  @inlinable public static func fill(_ target: UnsafeMutableRawBufferPointer, _ body: (inout Self) -> Void) {
    var writer = WireWriter(target)
    body(&writer)
    precondition(writer.position == target.count, "a message is shorter than its computed size")
  }

  /// Returns the `count` bytes that `body` writes.
  @inlinable @inline(__always)
  package static func array(count: Int, _ body: (inout Self) -> Void) -> [UInt8] {
    // Zeroing a short array costs less than the type lookup in `init(unsafeUninitializedCapacity:)`.
    var bytes = [UInt8](repeating: 0, count: count)
    bytes.withUnsafeMutableBytes { fill($0, body) }
    return bytes
  }

  /// Writes a little-endian integer, as `ByteWriter` does.
  @inlinable @inline(__always)
  package mutating func fixed<Integer: FixedWidthInteger & BitwiseCopyable>(_ value: Integer) {
    let size = MemoryLayout<Integer>.size
    precondition(size <= base.count - position, "a message is longer than its computed size")
    base.storeBytes(of: value.littleEndian, toByteOffset: position, as: Integer.self)
    position += size
  }

  @inlinable public mutating func byte(_ value: UInt8) {
    precondition(position < base.count, "a message is longer than its computed size")
    base[position] = value
    position += 1
  }

  @inlinable public mutating func varint(_ value: UInt64) {
    precondition(
      WireSize.varint(value) <= base.count - position, "a message is longer than its computed size")
    // A byte that is stored might alias `self`, so the loop works on copies, which stay in registers.
    let target = base
    var end = position
    Varint.encode(value) {
      target[end] = $0
      end &+= 1
    }
    position = end
  }

  @inlinable public mutating func raw(_ bytes: [UInt8]) {
    bytes.withUnsafeBytes { raw($0) }
  }

  @inlinable public mutating func raw(_ bytes: UnsafeRawBufferPointer) {
    precondition(bytes.count <= base.count - position, "a message is longer than its computed size")
    guard let source = bytes.baseAddress, let target = base.baseAddress else { return }
    (target + position).copyMemory(from: source, byteCount: bytes.count)
    position += bytes.count
  }

  /// Writes a varint field even if it is 0, as a member of a `oneof` requires.
  @inlinable public mutating func explicitField(_ tag: UInt8, _ value: Int64) {
    byte(tag)
    varint(UInt64(bitPattern: value))
  }

  /// Writes a varint field unless it is 0, as proto3 does.
  @inlinable public mutating func field(_ tag: UInt8, _ value: Int64) {
    field(tag, UInt64(bitPattern: value))
  }

  @inlinable public mutating func field(_ tag: UInt8, _ value: UInt64) {
    guard value != 0 else { return }
    byte(tag)
    varint(value)
  }

  @inlinable public mutating func field(_ tag: UInt8, _ value: Bool) {
    guard value else { return }
    byte(tag)
    byte(1)
  }

  /// Writes a bytes field unless it is empty.
  @inlinable public mutating func field(_ tag: UInt8, _ value: [UInt8]) {
    guard !value.isEmpty else { return }
    message(tag, size: value.count)
    raw(value)
  }

  @inlinable public mutating func field(_ tag: UInt8, shared value: SharedBytes) {
    guard !value.isEmpty else { return }
    message(tag, size: value.count)
    value.withUnsafeBytes { raw($0) }
  }

  /// Writes the tag and the length of a nested message of `size` bytes, which must follow.
  @inlinable public mutating func message(_ tag: UInt8, size: Int) {
    byte(tag)
    varint(UInt64(size))
  }
}

/// The number of bytes that the ``WireWriter`` method of the same name writes.
public enum WireSize {
  @inlinable public static func varint(_ value: UInt64) -> Int {
    (70 &- (value | 1).leadingZeroBitCount) / 7
  }

  @inlinable public static func explicitField(_ value: Int64) -> Int {
    1 + varint(UInt64(bitPattern: value))
  }

  @inlinable public static func field(_ value: Int64) -> Int {
    field(UInt64(bitPattern: value))
  }

  @inlinable public static func field(_ value: UInt64) -> Int {
    value == 0 ? 0 : 1 + varint(value)
  }

  @inlinable public static func field(_ value: Bool) -> Int {
    value ? 2 : 0
  }

  @inlinable public static func field(_ value: [UInt8]) -> Int {
    value.isEmpty ? 0 : message(value.count)
  }

  @inlinable public static func field(shared value: SharedBytes) -> Int {
    value.isEmpty ? 0 : message(value.count)
  }

  /// Includes the `size` bytes of the message itself.
  @inlinable public static func message(_ size: Int) -> Int {
    1 + varint(UInt64(size)) + size
  }
}
