internal import Bytes

/// The keys or the values of one generation. Short ones are packed into blocks, so that none costs an allocation,
/// a header and a reference count of its own. A long one stays where it arrived, and readers share it.
///
/// That keeps the rest of its array alive, which may hold commands that have failed. So a long value is copied after
/// all while such bytes exceed an eighth of the long values.
struct ByteArena: ~Copyable {
  struct Location {
    /// An index of `shared` for a long value, and otherwise of `blocks`.
    fileprivate var block: Int32
    fileprivate var offset: Int32
    var count: Int32
  }

  private static let blockBytes = 64 << 10
  static let maxPackedBytes = 1 << 10

  /// Short values are added to the last.
  private var blocks = UniqueBuffer<UniqueBuffer<UInt8>>()
  private var shared: ContiguousArray<SharedBytes> = []
  private var sharedBytes = 0
  /// At least the size of the arrays that `shared` keeps in memory.
  private(set) var retainedBytes = 0

  /// The memory that the short values take.
  var packedBytes: Int { blocks.count * Self.blockBytes }

  @inline(__always)
  mutating func add(_ value: SharedBytes) -> Location {
    value.count > Self.maxPackedBytes ? share(value) : value.withUnsafeBytes { add(copying: $0) }
  }

  mutating func add(copying value: UnsafeRawBufferPointer) -> Location {
    if value.isEmpty { return Location(block: 0, offset: 0, count: 0) }
    if value.count > Self.maxPackedBytes { return share(SharedBytes([UInt8](value))) }
    if blocks.isEmpty || blocks[blocks.count - 1].count + value.count > Self.blockBytes {
      blocks.append(UniqueBuffer(capacity: Self.blockBytes))
    }
    let open = blocks.count - 1
    let location = Location(block: Int32(open), offset: Int32(blocks[open].count), count: Int32(value.count))
    blocks[open].append(copying: value)
    return location
  }

  private mutating func share(_ value: SharedBytes) -> Location {
    var value = value
    if shared.last?.sharesStorage(with: value) != true {
      if retainedBytes - sharedBytes > sharedBytes / 8 { value = SharedBytes(value.array) }
      retainedBytes += value.retainedBytes
    }
    shared.append(value)
    sharedBytes += value.count
    return Location(block: Int32(shared.count - 1), offset: 0, count: Int32(value.count))
  }

  /// The pointer is valid only within `body`.
  @inline(__always)
  func withBytes<R>(_ location: Location, _ body: (UnsafeRawBufferPointer) -> R) -> R {
    if location.count > Self.maxPackedBytes { return shared[Int(location.block)].withUnsafeBytes(body) }
    if location.count == 0 { return body(UnsafeRawBufferPointer(start: nil, count: 0)) }
    let range = Int(location.offset)..<Int(location.offset + location.count)
    return blocks[Int(location.block)].withBytes(in: range, body)
  }

  /// A short value is copied, because its block ends with the generation.
  func value(_ location: Location) -> SharedBytes {
    if location.count > Self.maxPackedBytes { return shared[Int(location.block)] }
    return SharedBytes(withBytes(location) { [UInt8]($0) })
  }
}
