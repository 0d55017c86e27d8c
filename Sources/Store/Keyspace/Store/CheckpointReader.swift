internal import LMDB

/// Reads the file without the store's lock. A reader that holds the lock while it waits for the disk, or for a
/// processor, holds up the applier, and behind the applier every other reader.
///
/// It decides nothing: whatever it does not find, or cannot read, is left to a read under the lock. Made for one
/// reading on one thread.
final class CheckpointReader {
  private let session: ReadSession
  /// The file has the versions up to this position, unless they were compacted.
  private let position: StorePosition

  init(_ store: VersionStore) {
    // In this order, because a file that replaces another is never older.
    position = store.checkpointPosition
    let (environment, databases) = store.environmentNow()
    session = ReadSession(environment, databases)
  }

  /// A version never changes, so its value is the same in every state of the file that has it.
  func value(of version: VersionInfo) -> [UInt8]? {
    guard version.revision.main <= position.revision else { return nil }
    // An open transaction keeps the map from growing, so none may be open while this thread waits for the store.
    defer { session.close() }
    return try? RevisionRecord.value(of: version, session.handle(), session.databases)
  }

  /// Brings what the first page of `query` needs into the page cache.
  func prefetch(_ query: RangeQuery) {
    defer { session.close() }
    let reader = StoreReader(position: position, active: .empty, frozen: nil, session: session)
    let wantsValues = !query.keysOnly && !query.countOnly
    var rest = PageBudget.page
    // A scan looks at one key more than its limit.
    if query.limit > 0, query.limit < rest.keys { rest.keys = Int(query.limit) + 1 }
    let revision = query.revision > 0 ? query.revision : position.revision
    _ = try? reader.visit(query.range, at: revision, maxScanned: rest.scanned) { version in
      if wantsValues {
        try? RevisionRecord.prefetch(version, session)
        rest.bytes -= version.valueLength
      }
      rest.keys -= 1
      return rest.keys > 0 && rest.bytes > 0
    }
  }
}

extension Generation {
  /// Nothing is ever appended to it.
  fileprivate static let empty = Generation()
}

extension VersionStore {
  /// Waits until the first page of each query can be read without the disk. Others are not held up meanwhile.
  package func prefetch(_ queries: [RangeQuery]) {
    let reader = CheckpointReader(self)
    for query in queries { reader.prefetch(query) }
  }

  /// Reads the piece of the file at `offset` into the page cache, and returns the offset of the next. Returns nil
  /// after the last, and for a file that is too large to stay there.
  package func preload(from offset: Int) -> Int? {
    let count = 4 << 20
    guard environmentNow().0.readsAhead,
      StoreFiles.cache(StoreFiles.data(directory), from: offset, count: count)
    else { return nil }
    return offset + count
  }

  /// Returns whether the newest version of `key` is in the Delta, so that reading it cannot wait for the disk.
  package func isInDelta(_ key: [UInt8]) -> Bool {
    lock.lockShared()
    defer { lock.unlock() }
    return core.active.contains(key) || core.frozen?.contains(key) == true
  }
}
