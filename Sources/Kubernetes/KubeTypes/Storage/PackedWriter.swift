internal import KubeObject

/// Writes the bytes of a `PackedObject` from the end to the start, so that each length is known before its header
/// is written.
struct PackedWriter: ~Copyable {
  private var capacity = 2048
  private var buffer = UnsafeMutablePointer<UInt8>.allocate(capacity: 2048)
  private(set) var count = 0

  deinit { buffer.deallocate() }

  /// Returns a copy of the exact size, which the caller owns.
  consuming func finish() -> (UnsafePointer<UInt8>, Int) {
    let bytes = UnsafeMutablePointer<UInt8>.allocate(capacity: count)
    bytes.initialize(from: buffer + (capacity - count), count: count)
    return (UnsafePointer(bytes), count)
  }

  mutating func write(_ value: JSONValue) {
    let end = count
    switch value {
    case .null: writeHeader(.null, length: 0)
    case .bool(let flag): writeHeader(flag ? .true : .false, length: 0)
    case .number(let number): write(number.text, as: .number)
    case .string(let text): write(text, as: .string)
    case .array(let elements):
      var index = elements.count
      while index > 0 {
        index -= 1
        write(elements[index])
      }
      writeHeader(.array, length: count - end)
    case .object(let object):
      var fields = Array(object)
      while let (name, field) = fields.popLast() {
        write(field)
        write(name: name)
      }
      writeHeader(.object, length: count - end)
    }
  }

  mutating func write(name: String, number: Int? = nil) {
    let number = number ?? FieldNames.numbers[name] ?? FieldNames.spelledOut
    if number == FieldNames.spelledOut { write(name, as: .string) }
    write(nameNumber: number)
  }

  mutating func write(nameNumber number: Int) {
    let bytes = prepend(2)
    bytes[0] = UInt8(number & 0xFF)
    bytes[1] = UInt8(number >> 8)
  }

  mutating func write(utf8 text: UnsafeBufferPointer<UInt8>) {
    let bytes = prepend(text.count)
    if let start = text.baseAddress { bytes.update(from: start, count: text.count) }
    writeHeader(.string, length: text.count)
  }

  mutating func write(_ text: String, as kind: PackedValue.Kind) {
    var text = text
    let length = text.utf8.count
    let bytes = prepend(length)
    if length > 0 { text.withUTF8 { bytes.update(from: $0.baseAddress!, count: length) } }
    writeHeader(kind, length: length)
  }

  mutating func writeHeader(_ kind: PackedValue.Kind, length: Int) {
    var rest = length << 3 | Int(kind.rawValue)
    // Most values are short.
    guard rest >= 0x80 else { return prepend(1).pointee = UInt8(truncatingIfNeeded: rest) }
    var size = 1
    while rest >> (7 * size) != 0 { size += 1 }
    var bytes = prepend(size)
    while rest >= 0x80 {
      bytes.pointee = UInt8(rest & 0x7F | 0x80)
      bytes += 1
      rest >>= 7
    }
    bytes.pointee = UInt8(rest)
  }

  @inline(__always)
  private mutating func prepend(_ size: Int) -> UnsafeMutablePointer<UInt8> {
    if count + size > capacity { grow(to: 2 * (count + size)) }
    count += size
    return buffer + (capacity - count)
  }

  @inline(never)
  private mutating func grow(to larger: Int) {
    let moved = UnsafeMutablePointer<UInt8>.allocate(capacity: larger)
    (moved + (larger - count)).initialize(from: buffer + (capacity - count), count: count)
    buffer.deallocate()
    (buffer, capacity) = (moved, larger)
  }
}
