/// An array with one owner, so that using it, or one that it holds, touches no reference count. Every index is checked.
///
/// It stands in for `UniqueArray` of swift-collections, whose module Swift 6.3.1 cannot compile for ThreadSanitizer.
///
/// Invariant: exactly the first `count` elements of `storage` are initialized.
struct UniqueBuffer<Element: ~Copyable>: ~Copyable {
  private var storage: UnsafeMutablePointer<Element>
  private(set) var capacity: Int
  private(set) var count = 0

  /// The elements stay where they are until there are more than `capacity`.
  init(capacity: Int = 4) {
    precondition(capacity > 0, "a buffer needs room for an element")
    storage = .allocate(capacity: capacity)
    self.capacity = capacity
  }

  deinit {
    storage.deinitialize(count: count)
    storage.deallocate()
  }

  var isEmpty: Bool { count == 0 }
  var indices: Range<Int> { 0..<count }

  subscript(index: Int) -> Element {
    @inline(__always) _read {
      precondition(index >= 0 && index < count, "an index outside of the buffer")
      yield storage[index]
    }
    @inline(__always) _modify {
      precondition(index >= 0 && index < count, "an index outside of the buffer")
      yield &storage[index]
    }
  }

  @inline(__always)
  mutating func append(_ element: consuming Element) {
    if count == capacity { grow() }
    (storage + count).initialize(to: element)
    count += 1
  }

  mutating func insert(_ element: consuming Element, at index: Int) {
    precondition(index >= 0 && index <= count, "an index outside of the buffer")
    if count == capacity { grow() }
    (storage + index + 1).moveInitialize(from: storage + index, count: count - index)
    (storage + index).initialize(to: element)
    count += 1
  }

  mutating func removeLast(_ removed: Int) {
    precondition(removed >= 0 && removed <= count, "the buffer has fewer elements")
    count -= removed
    (storage + count).deinitialize(count: removed)
  }

  private mutating func grow() {
    let grown = UnsafeMutablePointer<Element>.allocate(capacity: 2 * capacity)
    grown.moveInitialize(from: storage, count: count)
    storage.deallocate()
    (storage, capacity) = (grown, 2 * capacity)
  }
}

extension UniqueBuffer {
  init(repeating element: Element, count: Int) {
    self.init(capacity: count)
    storage.initialize(repeating: element, count: count)
    self.count = count
  }
}

extension UniqueBuffer<UInt8> {
  /// The bytes must fit in `capacity`.
  mutating func append(copying bytes: UnsafeRawBufferPointer) {
    precondition(bytes.count <= capacity - count, "the bytes do not fit in the buffer")
    UnsafeMutableRawBufferPointer(start: storage + count, count: bytes.count).copyMemory(from: bytes)
    count += bytes.count
  }

  /// The pointer is valid only within `body`.
  @inline(__always)
  func withBytes<R>(in range: Range<Int>, _ body: (UnsafeRawBufferPointer) -> R) -> R {
    precondition(range.lowerBound >= 0 && range.upperBound <= count, "a range outside of the buffer")
    return body(UnsafeRawBufferPointer(start: storage + range.lowerBound, count: range.count))
  }
}
