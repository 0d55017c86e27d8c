internal import Failpoints
internal import LMDB
internal import Synchronization

extension VersionStore {
  /// Bounds the keys that one transaction of `compactStep` holds in memory when it keeps pace.
  private static let largestPacedStep = 1 << 16

  /// How many versions compactions have removed since the store was opened.
  package var compactedVersions: Int { removedVersions.load(ordering: .relaxed) }

  /// Removes from the disk a part of what the last durable compaction made unreadable: `maxRevisions` versions'
  /// worth, or more as described below. Each of its transactions records the progress that it has made. Returns
  /// whether more is left.
  ///
  /// A version at r is no longer needed once its key has a newer one at or before the compact revision. So
  /// the walk over the history from where it stopped last has only to look, for each version, at what came
  /// before it under the same key: its work grows with the new versions, not with the keyspace. A deletion
  /// goes with what it hid, but for one at the compact revision itself, which a watch from there may still
  /// ask for.
  ///
  /// A backlog is taken in larger steps, up to 32 times `maxRevisions`: more versions then share a page that is
  /// written.
  ///
  /// Under full load there is time for only one step between two checkpoints. With `keepsPace`, the first step
  /// after a checkpoint takes at least twice as many versions as that wrote, so that a backlog shrinks. It may
  /// need several transactions for that.
  package func compactStep(maxRevisions: Int, keepsPace: Bool = false) throws(StoreError) -> Bool {
    let written = try maintain(hasWork: false) { exchange(&lastCheckpointVersions, with: 0) }
    var owed = keepsPace ? 2 * written : 0
    repeat {
      let pace = min(owed, Self.largestPacedStep)
      guard try compactOnce(maxRevisions: maxRevisions, pace: pace) else { return false }
      owed -= pace
    } while owed > 0
    return true
  }

  private func compactOnce(maxRevisions: Int, pace: Int) throws(StoreError) -> Bool {
    try maintain(hasWork: isCompactionPending) { () throws(StoreError) in
      let target = meta.position.compactRevision
      guard meta.compactedBefore.main < target else { return false }
      let start = meta
      let (result, tally) = try writing { (transaction, databases) throws(LMDBError) in
        let tally = ContentTally(start.content, scan: scan, defragmentation: defragmentation)
        let least = max(maxRevisions, 1)
        let share = Int(clamping: (target - start.compactedBefore.main) / 8)
        let result = try CompactionStep.run(
          start, maxRevisions: max(least, min(share, least * 32), pace), transaction, databases, tally, pacer)
        return (result, tally)
      }
      Failpoints.reach(.compactionCommitted)
      scan = tally.scan
      lock.lockForChange()
      defer { lock.unlockAfterChange() }
      meta = result.meta
      removedVersions.wrappingAdd(result.removed, ordering: .relaxed)
      publish()
      return meta.compactedBefore.main < target
    }
  }
}

private enum CompactionStep {
  private struct Candidate {
    var revision: Revision
    /// As the index has it.
    var key: [UInt8]
    var isDeletion: Bool
  }

  static func run(
    _ start: MetaRecord, maxRevisions: Int, _ transaction: borrowing WriteTransaction, _ databases: Databases,
    _ tally: ContentTally, _ pacer: WritePacer
  ) throws(LMDBError) -> (meta: MetaRecord, removed: Int) {
    let target = start.position.compactRevision
    let (candidates, next) = try gather(
      from: start.compactedBefore, through: target, maxRevisions, transaction.handle, databases)
    var writer = try IndexWriter(transaction, databases, tally)
    var removed: [Revision] = []
    for candidate in newest(candidates) {
      for revision in try obsolete(candidate, target: target, transaction.handle, databases) {
        try writer.remove(candidate.key, revision, transaction)
        removed.append(revision)
      }
      try pacer.pace(tally, transaction)
    }
    // In the order of the history, so that no page is changed again after it was written.
    for revision in removed.sorted() {
      try RevisionRecord.delete(revision, in: transaction, databases, tally)
      try pacer.pace(tally, transaction)
    }
    var result = start
    result.compactedBefore = next
    result.content = tally.checksums
    try result.write(transaction, databases.meta)
    Failpoints.reach(.compactionBeforeCommit)
    return (result, removed.count)
  }

  /// The versions to look at, and where the next step goes on: at the compact revision itself when this one
  /// ends the walk, since a deletion there stays until the next compaction.
  private static func gather(
    from: Revision, through target: Int64, _ maxRevisions: Int, _ handle: TransactionHandle,
    _ databases: Databases
  ) throws(LMDBError) -> ([Candidate], next: Revision) {
    var candidates: [Candidate] = []
    var cursor = try Cursor(handle, databases.revisions)
    var start: [UInt8] = []
    RevisionRecord.key(from, chunk: 0, into: &start)
    var found = try withBytes(start) { (start) throws(LMDBError) in try cursor.seek(start) }
    while found {
      let (revision, chunk) = try RevisionRecord.place(cursor.key)
      if revision.main > target { break }
      if chunk == 0 {
        // A walk that has reached the compact revision counts as finished, so no step may end within it.
        if candidates.count >= maxRevisions, revision.main < target { return (candidates, revision) }
        let first = try RecordChecksum.verified(key: cursor.key, record: cursor.value, "a version")
        let info = try RevisionRecord.decode(revision, first: first, wants: [.key], handle, databases).info
        var key: [UInt8] = []
        KeyEncoding.encode(info.key, into: &key)
        candidates.append(Candidate(revision: revision, key: key, isDeletion: info.isDeletion))
      }
      found = try cursor.next()
    }
    return (candidates, Revision(main: target))
  }

  /// One of each key, the newest, which all that came before it go with; in the order of the index, so that a
  /// page of it is changed once.
  private static func newest(_ candidates: [Candidate]) -> [Candidate] {
    let sorted = candidates.sorted { left, right in
      left.key == right.key ? left.revision < right.revision : left.key.lexicographicallyPrecedes(right.key)
    }
    return sorted.indices.lazy.filter { $0 + 1 == sorted.count || sorted[$0 + 1].key != sorted[$0].key }
      .map { sorted[$0] }
  }

  /// Returns the versions of its key that `candidate` makes unreadable.
  private static func obsolete(
    _ candidate: Candidate, target: Int64, _ handle: TransactionHandle, _ databases: Databases
  ) throws(LMDBError) -> [Revision] {
    // A txn can delete a key and put it. A watch from the compact revision gets both changes.
    let bound = min(candidate.revision, Revision(main: target))
    var obsolete = try versions(before: bound, of: candidate.key, handle, databases)
    if candidate.isDeletion, candidate.revision.main < target { obsolete.append(candidate.revision) }
    return obsolete
  }

  private static func versions(
    before revision: Revision, of encoded: [UInt8], _ handle: TransactionHandle, _ databases: Databases
  ) throws(LMDBError) -> [Revision] {
    let cursor = try IndexCursor(handle, databases)
    var result: [Revision] = []
    try cursor.seek(encoded, at: revision.predecessor)
    while cursor.isAt(encoded) {
      result.append(cursor.revision)
      try cursor.next()
    }
    return result
  }
}
