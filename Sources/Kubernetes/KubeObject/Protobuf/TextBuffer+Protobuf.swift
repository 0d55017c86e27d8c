internal import Bytes

/// Protobuf fields for a buffer that grows, where the size of a message is not known in advance.
extension TextBuffer {
  mutating func append(varint value: UInt64) {
    if value < 0x80 { return append(UInt8(truncatingIfNeeded: value)) }
    Varint.encode(value) { append($0) }
  }

  mutating func append(tag number: Int, wire: Int) { append(varint: UInt64(number << 3 | wire)) }

  /// What `body` appends, with its length before it.
  @inline(__always)
  mutating func appendBlock<Failure>(
    _ number: Int, _ body: (inout TextBuffer) throws(Failure) -> Void
  ) throws(Failure) {
    append(tag: number, wire: 2)
    let start = count
    append(0)
    try body(&self)
    finishBlock(at: start)
  }

  /// One byte was left for the length, which is enough for most.
  mutating func finishBlock(at start: Int) {
    let end = count
    let length = end - start - 1
    if length < 0x80 { return set(UInt8(truncatingIfNeeded: length), at: start) }
    append(varint: UInt64(length))
    replace(at: start, withLast: count - end)
  }

  mutating func appendField(_ number: Int, _ content: UnsafeBufferPointer<UInt8>) {
    append(tag: number, wire: 2)
    append(varint: UInt64(content.count))
    append(contentsOf: content)
  }

  mutating func appendText(_ number: Int, _ text: String) {
    text.withBytes { appendField(number, $0) }
  }

  mutating func appendNumber(_ number: Int, _ value: Int64) {
    append(tag: number, wire: 0)
    append(varint: UInt64(bitPattern: value))
  }
}
