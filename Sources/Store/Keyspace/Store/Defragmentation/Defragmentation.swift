internal import LMDB

#if canImport(Glibc)
  internal import Glibc
#else
  internal import Musl
#endif

/// A densely packed copy of a keyspace's file, built in steps while checkpoints and compaction go on.
///
/// Each step appends the next records in key order. Write transactions report the keys that they change, and
/// the next step copies those again if it had passed them. No read transaction outlives a step, so the
/// original does not grow meanwhile. The store's `maintenance` lock keeps steps and write transactions apart.
///
/// Invariant: apart from `changedKeys`, the copy has exactly the original's records up to `lastKey` of
/// `part`, except for the chunks in `orphans`.
final class Defragmentation {
  private static let stepBytes = 4 << 20

  private let copy: Environment
  private let databases: Databases
  private let pacer: WritePacer
  private let stepRecords: Int
  private(set) var stepCount = 0
  private var checksums = ContentChecksums()
  /// The chunks that were left out because their version is gone. Releases before 0.3.0 leave the short end of a
  /// version behind when they compact it, and that may be part of a secret.
  private var orphans = ContentChecksums()
  /// The part that is being copied, or nil after the last one.
  private var part: ContentPart? = .index
  private var lastKey: [UInt8]?
  private var changedKeys: [(part: ContentPart, key: [UInt8])] = []

  static func copyDirectory(in directory: String) -> String { directory + "/defragmented" }

  /// Removes what a defragmentation has left in a keyspace's directory.
  static func removeCopy(in directory: String) {
    let path = copyDirectory(in: directory)
    unlink(StoreFiles.data(path))
    unlink(StoreFiles.lock(path))
    rmdir(path)
  }

  /// Creates an empty copy in the keyspace's directory.
  init(in directory: String, pieceBytes: Int, stepRecords: Int) throws(LMDBError) {
    self.stepRecords = stepRecords
    // Checkpoints wait for each step.
    pacer = WritePacer(pieceBytes: pieceBytes) { true }
    let path = Self.copyDirectory(in: directory)
    guard mkdir(path, 0o700) == 0 else {
      throw LMDBError(code: errno, operation: "creating directory \(path)")
    }
    var options = EnvironmentOptions(mapSize: 16 << 20)
    options.syncsCommits = false
    copy = try Environment(path: path, options: options)
    databases = try Databases(copy, creates: true)
  }

  /// Whether every record has been copied once.
  var hasReachedEnd: Bool { part == nil }

  /// Notes a change to the original. One that is rolled back later does no harm.
  func recordChanged(_ key: UnsafeRawBufferPointer, in changed: ContentPart) {
    if hasPassed(key, in: changed) { changedKeys.append((changed, [UInt8](key))) }
  }

  private func hasPassed(_ key: UnsafeRawBufferPointer, in changed: ContentPart) -> Bool {
    guard let part else { return true }
    guard changed == part else { return changed.rawValue < part.rawValue }
    return lastKey?.withUnsafeBytes { !ContentScan.precedes($0, key) } ?? false
  }

  /// Copies the records that have changed, and the next few that have not been copied yet.
  func step(from original: TransactionHandle, _ source: Databases) throws(LMDBError) {
    // The body runs again if the map has to grow, so it changes no property.
    (checksums, orphans, part, lastKey) = try copy.write { (transaction) throws(LMDBError) in
      let tally = ContentTally(checksums, scan: nil)
      for (part, key) in changedKeys {
        let record = try withBytes(key) { (key) throws(LMDBError) in
          try original.get(key, from: source[part]).map { [UInt8]($0) }
        }
        if let record {
          try tally.put(key, record, into: part, transaction, databases)
        } else {
          try tally.remove(key, from: part, transaction, databases)
        }
      }
      guard let part else { return (tally.checksums, orphans, nil, nil) }
      var cursor = try Cursor(original, source[part])
      var orphans = self.orphans
      let last = try append(part, from: &cursor, transaction, tally) { (key, record) throws(LMDBError) in
        // The position shares its database with the blobs, and is written last.
        if part == .blobs { return BlobRecord.isBlob(key) }
        guard part == .revisions, try RevisionRecord.isOrphan(key, original, source) else { return true }
        orphans.add(ContentChecksums.hash(of: record), to: part)
        return false
      }
      return (tally.checksums, orphans, last == nil ? ContentPart(rawValue: part.rawValue + 1) : part, last)
    }
    changedKeys = []
    stepCount += 1
  }

  /// Returns the last key that was appended, or nil at the end of the part.
  private func append(
    _ part: ContentPart, from source: inout Cursor, _ transaction: borrowing WriteTransaction,
    _ tally: ContentTally, keeps: (UnsafeRawBufferPointer, UnsafeRawBufferPointer) throws(LMDBError) -> Bool
  ) throws(LMDBError) -> [UInt8]? {
    var found: Bool
    if let lastKey {
      found = try withBytes(lastKey) { (key) throws(LMDBError) in try source.seek(key) }
      if found, source.key.elementsEqual(lastKey) { found = try source.next() }
    } else {
      found = try source.first()
    }
    var target = try transaction.cursor(databases[part])
    var (records, bytes) = (0, 0)
    while found {
      let (key, record) = (source.key, source.value)
      if try keeps(key, record) {
        try target.put(key, record, appending: true)
        tally.appended(record, under: key, to: part)
        try pacer.pace(tally, transaction)
      }
      records += 1
      bytes += key.count + record.count
      if records >= stepRecords || bytes >= Self.stepBytes { return [UInt8](key) }
      found = try source.next()
    }
    return nil
  }

  func sync() throws(LMDBError) {
    try copy.sync()
  }

  /// Makes the copy a durable keyspace at `meta`. It must directly follow a step that left nothing to copy.
  func finish(_ meta: MetaRecord) throws(LMDBError) {
    var meta = meta
    meta.content[.revisions].count &-= orphans[.revisions].count
    meta.content[.revisions].checksum &-= orphans[.revisions].checksum
    guard checksums == meta.content else {
      throw .corrupt("the copied records do not match the keyspace's checksums")
    }
    try copy.write { (transaction) throws(LMDBError) in try meta.write(transaction, databases.meta) }
    try copy.sync()
  }
}
