internal import Bytes

/// An index entry or a version's header, built on the stack.
///
/// Invariant: `count` is at most 64. The longest, a header with five varints, takes at most 51 bytes.
struct ShortRecord {
  private var bytes = InlineArray<64, UInt8>(repeating: 0)
  private(set) var count = 0

  @inline(__always)
  init(_ write: (inout ShortRecord) -> Void) { write(&self) }

  @inline(__always)
  mutating func byte(_ value: UInt8) {
    bytes[count] = value
    count += 1
  }

  @inline(__always)
  mutating func varint(_ value: UInt64) { Varint.encode(value) { byte($0) } }

  /// In little-endian order.
  @inline(__always)
  mutating func fixed<Integer: FixedWidthInteger>(_ value: Integer) {
    for index in 0..<Integer.bitWidth / 8 { byte(UInt8(truncatingIfNeeded: value &>> (8 * index))) }
  }

  /// Ends the record with the checksum that `RecordChecksum` verifies.
  @inline(__always)
  mutating func appendChecksum(under key: UnsafeRawBufferPointer) {
    fixed(withBytes { RecordChecksum.checksum(key: key, body: $0) })
  }

  /// The pointer is valid only within `body`.
  @inline(__always)
  func withBytes<R, Failure>(_ body: (UnsafeRawBufferPointer) throws(Failure) -> R) throws(Failure) -> R {
    try bytes.span.extracting(first: count).withUnsafeBytes(body)
  }
}
