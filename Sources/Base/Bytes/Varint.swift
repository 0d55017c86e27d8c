/// The base-128 encoding of integers (LEB128) that protobuf and our own formats use, for writers with any kind of buffer.
public enum Varint {
  @inlinable @inline(__always)
  public static func encode(_ value: UInt64, append: (UInt8) -> Void) {
    var rest = value
    while rest >= 0x80 {
      append(UInt8(truncatingIfNeeded: rest) | 0x80)
      rest >>= 7
    }
    append(UInt8(truncatingIfNeeded: rest))
  }
}
