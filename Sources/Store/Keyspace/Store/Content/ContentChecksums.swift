internal import Bytes
internal import Glibc
internal import LMDB

/// The kinds of records in a keyspace's file, in the order in which a scan takes them. Only the position, which
/// holds the sums over all others, is none of them.
enum ContentPart: Int, CaseIterable, Sendable {
  case index, branches, revisions, leases, leaseKeys, blobs

  var name: String {
    switch self {
    case .index: "the index"
    case .branches: "the index branch table"
    case .revisions: "the history"
    case .leases: "the lease table"
    case .leaseKeys: "the lease key table"
    case .blobs: "the membership and system state"
    }
  }
}

extension ContentPart {
  var recordName: StaticString {
    switch self {
    case .index: "an index entry"
    case .branches: "an index branch"
    case .revisions: "a version"
    case .leases: "a lease"
    case .leaseKeys: "a lease key"
    case .blobs: "a blob"
    }
  }
}

extension Databases {
  subscript(_ part: ContentPart) -> Database {
    switch part {
    case .index: index
    case .branches: branches
    case .revisions: revisions
    case .leases: leases
    case .leaseKeys: leaseKeys
    case .blobs: meta
    }
  }
}

/// How many records of each kind there are, and the sum of their hashes modulo 2^64: whatever the order, so that
/// each write can keep it up to date by what it adds and takes away.
///
/// LMDB's pages have no checksums. A record's own tells of its bytes, but not of one that is missing, or back from
/// the past, because a page that leads to it has changed: that is what these sums are for. A record's hash is
/// mixed from its CRC32C, which covers its key too, and its length; chance passes for the right sum once in 2^64.
struct ContentChecksums: Equatable, Sendable {
  struct Part: Equatable, Sendable {
    var count: UInt64 = 0
    var checksum: UInt64 = 0
  }

  private(set) var parts = [Part](repeating: Part(), count: ContentPart.allCases.count)

  subscript(_ part: ContentPart) -> Part {
    get { parts[part.rawValue] }
    set { parts[part.rawValue] = newValue }
  }

  static func hash(of record: UnsafeRawBufferPointer) -> UInt64 {
    let size = RecordChecksum.size
    let crc =
      record.count < size
      ? 0 : UInt32(littleEndian: record.loadUnaligned(fromByteOffset: record.count - size, as: UInt32.self))
    return SplitMix64.mixed(UInt64(crc) | UInt64(truncatingIfNeeded: record.count) << 32)
  }

  mutating func add(_ hash: UInt64, to part: ContentPart) {
    parts[part.rawValue].count &+= 1
    parts[part.rawValue].checksum &+= hash
  }

  mutating func remove(_ hash: UInt64, from part: ContentPart) {
    parts[part.rawValue].count &-= 1
    parts[part.rawValue].checksum &-= hash
  }
}

/// Keeps the sums while one write transaction is at work, and with them those of a scan's part that the
/// transaction changes behind the scan's back. All records but the position are written and deleted through it.
///
/// A class, so that those who write in turns share it; it lives as long as one run of a transaction's body.
final class ContentTally {
  private(set) var checksums: ContentChecksums
  private(set) var scan: ContentScan?
  private let defragmentation: Defragmentation?
  /// An estimate of the pages that were changed since `WritePacer` last reset it, for records in key order.
  var changedBytes = 0
  private var lastPage: UInt = 0
  /// What LMDB chooses for a new file. A file from another machine may differ, which only skews the estimate.
  private let pageBytes = min(Int(getpagesize()), 32 << 10)

  init(_ checksums: ContentChecksums, scan: ContentScan?, defragmentation: Defragmentation? = nil) {
    self.defragmentation = defragmentation
    self.checksums = checksums
    self.scan = scan
  }

  /// A record that was appended to its database.
  func appended(_ record: UnsafeRawBufferPointer, under key: UnsafeRawBufferPointer, to part: ContentPart) {
    // A record of more than half a page gets pages of its own.
    changedBytes += record.count > pageBytes / 2 ? max(record.count, pageBytes) : key.count + record.count
    added(record, under: key, to: part)
  }

  /// Counts the page that `bytes` lie in, unless the last change was there too.
  private func changedPage(of bytes: UnsafeRawBufferPointer) {
    let page = UInt(bitPattern: bytes.baseAddress) >> pageBytes.trailingZeroBitCount
    if exchange(&lastPage, with: page) != page { changedBytes += pageBytes }
  }

  /// A record that was not there before.
  func added(_ record: UnsafeRawBufferPointer, under key: UnsafeRawBufferPointer, to part: ContentPart) {
    let hash = ContentChecksums.hash(of: record)
    checksums.add(hash, to: part)
    if scan?.hasPassed(key, in: part) == true { scan?.checksums.add(hash, to: part) }
    defragmentation?.recordChanged(key, in: part)
  }

  func removed(_ record: UnsafeRawBufferPointer, under key: UnsafeRawBufferPointer, from part: ContentPart) {
    let hash = ContentChecksums.hash(of: record)
    checksums.remove(hash, from: part)
    if scan?.hasPassed(key, in: part) == true { scan?.checksums.remove(hash, from: part) }
    defragmentation?.recordChanged(key, in: part)
  }

  /// Of a record that must be new.
  func insert(
    _ key: UnsafeRawBufferPointer, _ record: UnsafeRawBufferPointer, into part: ContentPart,
    with cursor: inout Cursor
  ) throws(LMDBError) {
    guard try cursor.insert(key, record) else {
      throw .corrupt("\(part.name) already contains a record that should be new")
    }
    changedPage(of: cursor.key)
    added(record, under: key, to: part)
  }

  /// Of a record that may be there.
  func put(
    _ key: [UInt8], _ record: [UInt8], into part: ContentPart, _ transaction: borrowing WriteTransaction,
    _ databases: Databases
  ) throws(LMDBError) {
    try withBytes(key, record) { (key, record) throws(LMDBError) in
      if let old = try transaction.get(key, from: databases[part]) {
        removed(old, under: key, from: part)
      }
      try transaction.put(key, record, in: databases[part])
      added(record, under: key, to: part)
    }
  }

  /// Of a record that may be there. Returns its length, if it was.
  @discardableResult
  func remove(
    _ key: [UInt8], from part: ContentPart, _ transaction: borrowing WriteTransaction, _ databases: Databases
  ) throws(LMDBError) -> Int? {
    try withBytes(key) { (key) throws(LMDBError) -> Int? in
      guard let old = try transaction.get(key, from: databases[part]) else { return nil }
      // Pages that a record has to itself are freed without being written.
      if old.count <= pageBytes / 2 { changedPage(of: old) }
      removed(old, under: key, from: part)
      try transaction.delete(key, from: databases[part])
      return old.count
    }
  }
}
