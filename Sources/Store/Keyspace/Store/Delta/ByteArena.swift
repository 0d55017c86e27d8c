/// The keys or the values of one generation. Short ones are packed into blocks, so that none costs an allocation,
/// a header and a reference count of its own. A long one is its own block, which readers share without copying it.
struct ByteArena {
  struct Location {
    fileprivate var block: Int32
    fileprivate var offset: Int32
    var count: Int32
  }

  private static let blockBytes = 64 << 10
  private static let maxPackedBytes = 1 << 10

  /// The first one is empty, and holds the empty values.
  private(set) var blocks: ContiguousArray<[UInt8]> = [[]]
  /// The block that short values are added to, and the room that is left in it.
  private var open = 0
  private var room = 0

  mutating func add(_ value: [UInt8]) -> Location {
    if value.isEmpty { return Location(block: 0, offset: 0, count: 0) }
    if value.count > Self.maxPackedBytes {
      blocks.append(value)
      return Location(block: Int32(blocks.count - 1), offset: 0, count: Int32(value.count))
    }
    if value.count > room {
      open = blocks.count
      // The array's header comes out of the same allocation.
      room = Self.blockBytes - 64
      blocks.append([])
      blocks[open].reserveCapacity(room)
    }
    let location = Location(block: Int32(open), offset: Int32(blocks[open].count), count: Int32(value.count))
    blocks[open].append(contentsOf: value)
    room -= value.count
    return location
  }

  /// The pointer is valid only within `body`.
  func withBytes<R>(_ location: Location, _ body: (UnsafeRawBufferPointer) -> R) -> R {
    blocks[Int(location.block)].withUnsafeBytes {
      body(UnsafeRawBufferPointer(rebasing: $0[Int(location.offset)..<Int(location.offset + location.count)]))
    }
  }

  func value(_ location: Location) -> [UInt8] {
    if location.count > Self.maxPackedBytes { return blocks[Int(location.block)] }
    return withBytes(location) { [UInt8]($0) }
  }
}
