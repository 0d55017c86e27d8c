internal import Bytes

/// Protobuf fields for a buffer that grows, where the size of a message is not known in advance.
extension TextBuffer {
  mutating func append(varint value: UInt64) {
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
    let end = count
    append(varint: UInt64(end - start - 1))
    replace(at: start, withLast: count - end)
  }

  mutating func appendField(_ number: Int, _ content: UnsafeBufferPointer<UInt8>) {
    append(tag: number, wire: 2)
    append(varint: UInt64(content.count))
    append(contentsOf: content)
  }

  mutating func appendText(_ number: Int, _ text: String) {
    var text = text
    text.withUTF8 { appendField(number, $0) }
  }

  mutating func appendNumber(_ number: Int, _ value: Int64) {
    append(tag: number, wire: 0)
    append(varint: UInt64(bitPattern: value))
  }
}
