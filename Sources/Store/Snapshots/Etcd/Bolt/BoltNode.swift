internal import Bytes

/// A node of one of bbolt's B+ trees: a page with its overflow pages, or the content of an inline bucket.
enum BoltNode {
  struct Entry {
    var key: ArraySlice<UInt8>
    var value: ArraySlice<UInt8>
    /// Whether the value describes a nested bucket.
    var isBucket: Bool
  }

  /// The header is the page's number (8 bytes), its type (2), its elements (2) and its overflow pages (4).
  static let headerSize = 16
  private static let elementSize = 16

  case branch(children: [UInt64])
  case leaf([Entry])

  init(_ bytes: [UInt8]) throws(ByteReaderError) {
    var reader = ByteReader(bytes)
    _ = try reader.fixed(UInt64.self)
    let type = try reader.fixed(UInt16.self)
    let count = Int(try reader.fixed(UInt16.self))
    _ = try reader.fixed(UInt32.self)
    switch type {
    case 1:
      guard count > 0 else { throw .invalid("a branch has no children") }
      self = .branch(children: try Self.children(count, from: &reader))
    case 2: self = .leaf(try Self.entries(count, from: &reader, in: bytes))
    default: throw .invalid("unexpected page type \(type)")
    }
  }

  /// A full walk does not need the keys of a branch.
  private static func children(_ count: Int, from reader: inout ByteReader) throws(ByteReaderError)
    -> [UInt64]
  {
    var children: [UInt64] = []
    for _ in 0..<count {
      _ = try reader.fixed(UInt64.self)
      children.append(try reader.fixed())
    }
    return children
  }

  private static func entries(
    _ count: Int, from reader: inout ByteReader, in bytes: [UInt8]
  ) throws(ByteReaderError) -> [Entry] {
    var entries: [Entry] = []
    // Entries must not overlap, or a small file could expand without bound.
    var firstFree = headerSize + count * elementSize
    for _ in 0..<count {
      let element = reader.offset
      let flags = try reader.fixed(UInt32.self)
      let keyStart = element + Int(try reader.fixed(UInt32.self))
      let valueStart = keyStart + Int(try reader.fixed(UInt32.self))
      let end = valueStart + Int(try reader.fixed(UInt32.self))
      guard keyStart >= firstFree, end <= bytes.count else {
        throw .invalid("an entry overlaps another or the end of its page")
      }
      firstFree = end
      entries.append(
        Entry(key: bytes[keyStart..<valueStart], value: bytes[valueStart..<end], isBucket: flags & 1 != 0))
    }
    return entries
  }
}
