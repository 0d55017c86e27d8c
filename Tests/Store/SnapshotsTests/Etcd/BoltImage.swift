import Bytes

@testable import Snapshots

/// Builds bbolt files with pages of 512 bytes, including ones that bbolt would never write.
struct BoltImage {
  typealias Entries = [(key: [UInt8], value: [UInt8])]

  static let pageSize = 512
  private var pages: [UInt8] = []

  /// The header of each bucket, which has its root page or its content. It starts with those of an empty etcd.
  var buckets = Dictionary(
    uniqueKeysWithValues: ["auth", "authRoles", "authUsers", "key", "lease", "meta"].map { ($0, inline([])) })

  var nextPage: UInt64 { UInt64(2 + pages.count / Self.pageSize) }

  static func inline(_ entries: Entries) -> [UInt8] {
    header(root: 0) + leaf(entries)
  }

  static func header(root: UInt64) -> [UInt8] {
    var writer = ByteWriter()
    writer.fixed(root)
    writer.fixed(UInt64(0))
    return writer.bytes
  }

  static func leaf(_ entries: Entries, flags: UInt32 = 0) -> [UInt8] {
    var writer = node(type: 2, count: entries.count)
    var distance = 16 * entries.count
    for (key, value) in entries {
      for number in [Int(flags), distance, key.count, value.count] { writer.fixed(UInt32(number)) }
      distance += key.count + value.count - 16
    }
    for (key, value) in entries { writer.raw(key + value) }
    return writer.bytes
  }

  static func branch(_ children: [UInt64]) -> [UInt8] {
    var writer = node(type: 1, count: children.count)
    for child in children {
      writer.fixed(UInt64(0))
      writer.fixed(child)
    }
    return writer.bytes
  }

  private static func node(type: UInt16, count: Int) -> ByteWriter {
    var writer = ByteWriter()
    writer.fixed(UInt64(0))
    writer.fixed(type)
    writer.fixed(UInt16(count))
    writer.fixed(UInt32(0))
    return writer
  }

  /// Returns the number of the node's first page.
  mutating func add(_ node: [UInt8]) -> UInt64 {
    let number = nextPage
    var writer = ByteWriter()
    writer.raw(Self.padded(node))
    writer.overwrite(number, at: 0)
    writer.overwrite(UInt32(writer.count / Self.pageSize - 1), at: 12)
    pages += writer.bytes
    return number
  }

  var bytes: [UInt8] {
    var image = self
    let entries = buckets.sorted { $0.key < $1.key }.map { (Array($0.key.utf8), $0.value) }
    let root = image.add(Self.leaf(entries, flags: 1))
    // The older meta page has no root, so a reader that takes it fails.
    return image.meta(root: 0, transaction: 1) + image.meta(root: root, transaction: 2) + image.pages
  }

  private func meta(root: UInt64, transaction: UInt64) -> [UInt8] {
    var writer = Self.node(type: 4, count: 0)
    for number in [0xED0C_DAED, 2, Self.pageSize, 0] { writer.fixed(UInt32(number)) }
    for number in [root, 0, .max, nextPage, transaction] { writer.fixed(number) }
    writer.fixed(BoltMeta.checksum(writer.bytes[16...]))
    return Self.padded(writer.bytes)
  }

  private static func padded(_ bytes: [UInt8]) -> [UInt8] {
    bytes + Array(repeating: 0, count: (pageSize - bytes.count % pageSize) % pageSize)
  }
}
