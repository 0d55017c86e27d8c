internal import Bytes

/// One of the two pages at the start of a bbolt file, which commits overwrite in turns.
struct BoltMeta {
  /// The bytes of the page that are in use.
  static let size = 80
  private static let magic: [UInt8] = [0xED, 0xDA, 0x0C, 0xED]

  let pageSize: Int
  let root: UInt64
  /// The number of pages in use. The file may be longer.
  let pageCount: UInt64
  let transaction: UInt64

  static func hasMagic(_ page: [UInt8]) -> Bool {
    page.dropFirst(BoltNode.headerSize).starts(with: magic)
  }

  init(_ page: [UInt8]) throws {
    guard page.count == Self.size, Self.hasMagic(page) else {
      throw EtcdSnapshotError("a meta page lacks bbolt's magic number")
    }
    var reader = ByteReader(page, from: BoltNode.headerSize + Self.magic.count)
    let version = try reader.fixed(UInt32.self)
    pageSize = Int(try reader.fixed(UInt32.self))
    _ = try reader.raw(4)  // flags
    root = try reader.fixed()
    _ = try reader.raw(16)  // the root bucket's sequence and the free list
    pageCount = try reader.fixed()
    transaction = try reader.fixed()
    let covered = page[BoltNode.headerSize..<reader.offset]
    guard try reader.fixed(UInt64.self) == Self.checksum(covered) else {
      throw EtcdSnapshotError("checksum mismatch in a meta page")
    }
    guard version == 2 else { throw EtcdSnapshotError("unsupported bbolt format version \(version)") }
    guard (512...1 << 20).contains(pageSize), pageSize.nonzeroBitCount == 1 else {
      throw EtcdSnapshotError("invalid page size \(pageSize)")
    }
  }

  static func checksum(_ bytes: ArraySlice<UInt8>) -> UInt64 {
    FNV1a.hash64(bytes)
  }
}
