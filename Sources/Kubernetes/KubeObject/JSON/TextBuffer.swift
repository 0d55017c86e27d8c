/// Bytes that are appended a few at a time. An array asks the runtime at each append whether it is shared,
/// which takes longer than the append; this can't be shared.
///
/// Invariant: `count <= capacity`, and the first `count` bytes at `start` are written. The allocation begins
/// `headroom` bytes before `start`.
struct TextBuffer: ~Copyable {
  private var start: UnsafeMutablePointer<UInt8>
  private var capacity: Int
  private(set) var count = 0
  private var headroom = 0

  /// Enough for the long lengths of some twenty nested protobuf messages.
  private static let maxHeadroom = 64

  /// The default is what the allocator still has at hand for each thread.
  init(capacity: Int = 1000) {
    self.capacity = capacity
    start = .allocate(capacity: capacity)
  }

  deinit { (start - headroom).deallocate() }

  @inline(__always)
  mutating func append(_ byte: UInt8) {
    if count == capacity { grow(by: 1) }
    start[count] = byte
    count &+= 1
  }

  @inline(__always)
  mutating func append(contentsOf bytes: UnsafeBufferPointer<UInt8>) {
    guard let source = bytes.baseAddress else { return }
    if bytes.count > capacity &- count { grow(by: bytes.count) }
    (start + count).initialize(from: source, count: bytes.count)
    count &+= bytes.count
  }

  @inline(__always)
  mutating func append(utf8 text: StaticString) {
    append(contentsOf: UnsafeBufferPointer(start: text.utf8Start, count: text.utf8CodeUnitCount))
  }

  @inline(__always)
  mutating func append(text: String) {
    text.withBytes { append(contentsOf: $0) }
  }

  /// The bytes must need no escapes.
  @inline(__always)
  mutating func append(quoting bytes: UnsafeBufferPointer<UInt8>) {
    append(UInt8(ascii: "\""))
    append(contentsOf: bytes)
    append(UInt8(ascii: "\""))
  }

  subscript(_ index: Int) -> UInt8 {
    precondition(index >= 0 && index < count)
    return start[index]
  }

  mutating func truncate(to length: Int) {
    precondition(length >= 0 && length <= count)
    count = length
  }

  /// Lets `body` write up to `most` bytes, and say how many it did.
  @inline(__always)
  mutating func append(atMost most: Int, _ body: (UnsafeMutableBufferPointer<UInt8>) -> Int) {
    if most > capacity &- count { grow(by: most) }
    let written = body(UnsafeMutableBufferPointer(start: start + count, count: most))
    precondition(written >= 0 && written <= most)
    count &+= written
  }

  mutating func set(_ byte: UInt8, at index: Int) {
    precondition(index >= 0 && index < count)
    start[index] = byte
  }

  /// Puts the last `length` bytes in the place of the one at `index`.
  ///
  /// To make room, either the bytes after it move up or those before it move down into the headroom, whichever
  /// are fewer. So a large value stays in place while each message around it gets its length.
  mutating func replace(at index: Int, withLast length: Int) {
    precondition(index >= 0 && length > 0 && index + length < count)
    withUnsafeTemporaryAllocation(of: UInt8.self, capacity: length) { last in
      for offset in 0..<length { last[offset] = start[count - length + offset] }
      count -= 1
      if length - 1 <= headroom, index < count - index {
        (start - (length - 1)).update(from: start, count: index)
        start -= length - 1
        headroom -= length - 1
        capacity += length - 1
      } else {
        (start + index + length).update(from: start + index + 1, count: count - index - length)
      }
      for offset in 0..<length { start[index + offset] = last[offset] }
    }
  }

  var array: [UInt8] { Array(UnsafeBufferPointer(start: start, count: count)) }

  var string: String { String(decoding: UnsafeBufferPointer(start: start, count: count), as: UTF8.self) }

  func copy(to bytes: inout [UInt8]) {
    bytes.append(contentsOf: UnsafeBufferPointer(start: start, count: count))
  }

  @inline(never)
  private mutating func grow(by more: Int) {
    // The few bytes that follow one large value must not copy it again.
    let size = max((headroom + capacity) * 2, Self.maxHeadroom + count + more + more / 8)
    let larger = UnsafeMutablePointer<UInt8>.allocate(capacity: size) + Self.maxHeadroom
    larger.initialize(from: start, count: count)
    (start - headroom).deallocate()
    (start, headroom, capacity) = (larger, Self.maxHeadroom, size - Self.maxHeadroom)
  }
}

extension UnsafeBufferPointer<UInt8> {
  /// Without a branch for each byte, so that the compiler takes many at a time.
  var isASCII: Bool { reduce(0, |) < 0x80 }
}
