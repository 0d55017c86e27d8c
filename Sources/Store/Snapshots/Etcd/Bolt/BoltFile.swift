internal import Bytes

/// A read-only view of a bbolt file that was written on a little-endian machine.
///
/// Nothing in the file is trusted. A walk reads each page at most once and holds one node for each level of the
/// tree, so its time is linear in the size of the file. The file is not mapped, so an I/O error is only an error.
struct BoltFile {
  /// Returns exactly `count` bytes, which lie within the file.
  typealias Read = (_ offset: Int, _ count: Int) throws -> [UInt8]
  typealias Visitor = (_ key: ArraySlice<UInt8>, _ value: ArraySlice<UInt8>) throws -> Void

  /// A branch has at least two children, so no real tree is this deep.
  private static let maxDepth = 48
  /// bbolt does not split a node of up to four values, however large they are.
  private static let maxNodeBytes = 512 << 20

  private struct Walk {
    var isVisited: [Bool]
    var lastKey: ArraySlice<UInt8>?
  }

  private let read: Read
  private let pageSize: Int
  private let pageCount: Int
  private let root: UInt64

  /// Unlike bbolt, it does not fall back on the older meta page if one is invalid: that would silently lose writes.
  init(size: Int, read: @escaping Read) throws {
    let first = try BoltMeta(read(0, min(size, BoltMeta.size)))
    guard size >= 2 * first.pageSize else { throw EtcdSnapshotError("it is truncated to \(size) bytes") }
    let second = try BoltMeta(read(first.pageSize, BoltMeta.size))
    guard second.pageSize == first.pageSize else { throw EtcdSnapshotError("its meta pages disagree") }
    let meta = second.transaction > first.transaction ? second : first
    guard meta.pageCount <= UInt64(size / meta.pageSize) else {
      throw EtcdSnapshotError("it is truncated to \(size / meta.pageSize) of \(meta.pageCount) pages")
    }
    self.read = read
    pageSize = meta.pageSize
    pageCount = Int(meta.pageCount)
    root = meta.root
  }

  /// Visits the entries of a top-level bucket in key order. Returns false if there is no such bucket.
  @discardableResult
  func forEach(in bucket: String, _ visit: Visitor) throws -> Bool {
    var state = Walk(isVisited: Array(repeating: false, count: pageCount))
    var header: [UInt8]?
    try walk(node(root, &state), depth: 0, &state) { entry in
      guard entry.isBucket else { throw EtcdSnapshotError("the root bucket holds a plain value") }
      if entry.key.elementsEqual(bucket.utf8) { header = Array(entry.value) }
    }
    guard let header else { return false }
    state.lastKey = nil
    try walk(rootNode(header, of: bucket, &state), depth: 0, &state) { entry in
      guard !entry.isBucket else { throw EtcdSnapshotError("bucket \(bucket) holds another bucket") }
      try visit(entry.key, entry.value)
    }
    return true
  }

  /// A bucket's header is its root page and a sequence number. A small bucket has no page, and follows inline.
  private func rootNode(_ header: [UInt8], of bucket: String, _ state: inout Walk) throws -> BoltNode {
    var reader = ByteReader(header)
    let page: UInt64
    do throws(ByteReaderError) {
      page = try reader.fixed()
      _ = try reader.fixed(UInt64.self)
      if page == 0 { return try BoltNode(reader.rest()) }
    } catch {
      throw EtcdSnapshotError("bucket \(bucket) is corrupt: \(error.reason)")
    }
    return try node(page, &state)
  }

  private func walk(
    _ node: BoltNode, depth: Int, _ state: inout Walk, _ visit: (BoltNode.Entry) throws -> Void
  ) throws {
    switch node {
    case .branch(let children):
      guard depth < Self.maxDepth else { throw EtcdSnapshotError("a tree is more than \(depth) levels deep") }
      for child in children { try walk(self.node(child, &state), depth: depth + 1, &state, visit) }
    case .leaf(let entries):
      for entry in entries {
        guard state.lastKey?.lexicographicallyPrecedes(entry.key) ?? true else {
          throw EtcdSnapshotError("the keys of a bucket are out of order")
        }
        state.lastKey = entry.key
        try visit(entry)
      }
    }
  }

  private func node(_ number: UInt64, _ state: inout Walk) throws -> BoltNode {
    guard number >= 2, number < pageCount else { throw EtcdSnapshotError("page \(number) is out of range") }
    let first = Int(number)
    var bytes = try read(first * pageSize, pageSize)
    var header = ByteReader(bytes)
    let (stated, _, overflow) = (
      try header.fixed(UInt64.self), try header.fixed(UInt32.self), Int(try header.fixed(UInt32.self))
    )
    guard stated == number, overflow < pageCount - first, overflow < Self.maxNodeBytes / pageSize else {
      throw EtcdSnapshotError("page \(number) has an invalid header")
    }
    for page in first...first + overflow {
      guard !state.isVisited[page] else { throw EtcdSnapshotError("page \(page) is referenced twice") }
      state.isVisited[page] = true
    }
    if overflow > 0 { bytes += try read((first + 1) * pageSize, overflow * pageSize) }
    do throws(ByteReaderError) {
      return try BoltNode(bytes)
    } catch {
      throw EtcdSnapshotError("page \(number) is corrupt: \(error.reason)")
    }
  }
}

extension ByteReaderError {
  fileprivate var reason: String {
    if case .invalid(let reason) = self { reason } else { "it ends too early" }
  }
}
