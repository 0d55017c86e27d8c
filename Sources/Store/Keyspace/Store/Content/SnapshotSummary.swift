internal import LMDB

/// What a snapshot file contains.
package struct SnapshotSummary: Hashable, Sendable {
  package var revision: Int64
  /// -1 if the history was never compacted.
  package var compactRevision: Int64
  /// The keys that exist at `revision`.
  package var keys: Int64
  package var leases: Int64

  package init(revision: Int64, compactRevision: Int64, keys: Int64, leases: Int64) {
    self.revision = revision
    self.compactRevision = compactRevision
    self.keys = keys
    self.leases = leases
  }

  /// The file is mapped anew after this much work, since the pages of a map stay resident.
  private static let scanStepsPerMap = 64
  private static let keysPerMap = 1 << 16

  /// Verifies all records of the file, and does not modify it. LMDB trusts its pages, so a corrupt file can
  /// crash the process.
  package init(verifying path: String) throws(StoreError) {
    do throws(LMDBError) {
      let meta = try Self.read(path) { (handle, databases) throws(LMDBError) in
        try MetaRecord.written(handle, databases.meta)
      }
      var scan = ContentScan()
      while !scan.isDone {
        try Self.read(path) { (handle, databases) throws(LMDBError) in
          for _ in 0..<Self.scanStepsPerMap { try scan.step(handle, databases, expecting: meta.content) }
        }
      }
      try Self.read(path) { (handle, databases) throws(LMDBError) in
        _ = try SystemRecord.read(at: meta.level, handle, databases)
      }
      self.init(
        revision: meta.position.revision, compactRevision: meta.position.compactRevision,
        keys: try Self.countKeys(path), leases: Int64(clamping: meta.content[.leases].count))
    } catch {
      throw StoreError(error)
    }
  }

  private static func countKeys(_ path: String) throws(LMDBError) -> Int64 {
    var count: Int64 = 0
    var key: [UInt8] = []
    var hasMore = true
    while hasMore {
      try read(path) { (handle, databases) throws(LMDBError) in
        let cursor = try IndexCursor(handle, databases)
        if key.isEmpty { KeyEncoding.encode([], into: &key) }
        hasMore = try cursor.seek(past: key)
        for _ in 0..<keysPerMap {
          guard hasMore else { return }
          // A key's newest version comes first.
          if try !cursor.record().isDeletion { count += 1 }
          cursor.copyEncoded(&key)
          repeat { hasMore = try cursor.next() } while hasMore && cursor.isAt(key)
        }
      }
    }
    return count
  }

  private static func read<R>(
    _ path: String, _ body: (TransactionHandle, Databases) throws(LMDBError) -> R
  ) throws(LMDBError) -> R {
    try Environment(readingFile: path).read { (transaction) throws(LMDBError) in
      try body(transaction.handle, try Databases(transaction))
    }
  }
}
