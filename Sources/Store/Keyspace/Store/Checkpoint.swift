internal import Failpoints
internal import LMDB
internal import PlantedBugs
internal import Synchronization

extension VersionStore {
  /// Makes everything applied until now durable, with `blobs` (those not named keep what they were) in the
  /// same transaction; they are asked for once it is settled what the checkpoint holds, so they are never older.
  /// Returns the position that a crash will now leave. Readers and the apply thread wait only while generations
  /// are swapped.
  package func checkpoint(blobs: (() -> [String: [UInt8]])? = nil) throws(StoreError) -> StorePosition {
    try maintain { () throws(StoreError) in
      // One that found no space is brought to its end as it was begun.
      if let begun { try write(begun) }
      try freeze(blobs)
      Failpoints.reach(.checkpointFrozen)
      guard let begun else { return meta.position }
      try write(begun)
      return begun.position
    }
  }

  /// Freezes the active generation, which the next call of `checkpoint` writes first.
  package func beginCheckpoint(blobs: @escaping () -> [String: [UInt8]]) throws(StoreError) {
    try maintain { () throws(StoreError) in if begun == nil { try freeze(blobs) } }
  }

  /// After `noSpace` the same generation stays frozen, for the next try.
  private func write(_ checkpoint: BegunCheckpoint) throws(StoreError) {
    let position = checkpoint.position
    var next = meta
    next.position = position
    var system = checkpoint.system
    if Planted.has(.checkpointForgetsAuth), system.level > .v1 { system.auth = storedSystem.auth }
    next.level = system.level
    if Planted.has(.appliedIndexAhead), position.appliedIndex > 3 { next.position.appliedIndex += 1 }
    let dropped = CheckpointWriting.superseded(
      in: checkpoint.frozen.log, compactRevision: position.compactRevision)
    let tally = try writing { (transaction, databases) throws(LMDBError) in
      let tally = ContentTally(meta.content, scan: scan, defragmentation: defragmentation)
      try CheckpointWriting.write(checkpoint.frozen, without: dropped, transaction, databases, tally, pacer)
      for (name, bytes) in checkpoint.blobs {
        try BlobRecord.write(name, bytes, transaction, databases, tally)
      }
      if system != storedSystem { try SystemRecord.write(system, transaction, databases, tally) }
      next.content = tally.checksums
      try next.write(transaction, databases.meta)
      if let code = Failpoints.failure(at: .checkpointBeforeCommit) {
        throw LMDBError(code: code, operation: "committing to \(directory)")
      }
      return tally
    }
    Failpoints.reach(.checkpointCommitted)
    storedSystem = system
    lastCheckpointVersions = checkpoint.frozen.log.count
    removedVersions.wrappingAdd(dropped.count { $0 }, ordering: .relaxed)
    thaw(next)
    scan = tally.scan
    begun = nil
    // Releasing a generation takes milliseconds, which is why it ends with the caller's and not under the lock.
    withExtendedLifetime(checkpoint) {}
  }

  func freeze(_ blobs: (() -> [String: [UInt8]])?) throws(StoreError) {
    lock.lockForChange()
    defer { lock.unlockAfterChange() }
    if let failure = core.failedWrite { throw .poisoned("\(failure)") }
    precondition(core.frozen == nil, "a checkpoint started before the previous one finished")
    if core.active.isEmpty, core.position == meta.position, core.system == storedSystem, blobs == nil {
      return
    }
    begun = BegunCheckpoint(
      frozen: core.active, position: core.position, system: core.system, blobs: blobs?() ?? [:])
    core.frozen = core.active
    core.active = Generation()
    publish()
  }

  private func thaw(_ next: MetaRecord) {
    lock.lockForChange()
    defer { lock.unlockAfterChange() }
    meta = next
    core.frozen = nil
    publish()
  }
}

/// A checkpoint whose generation is frozen and not yet durable.
struct BegunCheckpoint {
  let frozen: Generation
  let position: StorePosition
  let system: SystemState
  let blobs: [String: [UInt8]]
}

/// Writes a frozen generation; may run twice when the map has to grow in between.
private enum CheckpointWriting {
  static func write(
    _ generation: Generation, without dropped: [Bool], _ transaction: borrowing WriteTransaction,
    _ databases: Databases, _ tally: ContentTally, _ pacer: WritePacer
  ) throws(LMDBError) {
    try writeRevisions(generation, dropped, transaction, databases, tally, pacer)
    try writeIndex(generation, dropped, transaction, databases, tally, pacer)
    for (id, change) in generation.leases.sorted(by: { $0.key < $1.key }) {
      switch change {
      case .set(let lease): try LeaseRecord.write(lease, transaction, databases, tally)
      case .removed: try LeaseRecord.remove(id, transaction, databases, tally)
      }
    }
    for (id, changes) in generation.attachments {
      for revision in changes.removed { try LeaseRecord.detach(id, revision, transaction, databases, tally) }
      for revision in changes.added.keys {
        try LeaseRecord.attach(id, revision, transaction, databases, tally)
      }
    }
  }

  /// Versions that a compaction has already made unreadable: they need never reach the disk. A deletion
  /// always does, for the versions on the disk that it hides.
  static func superseded(in log: borrowing VersionLog, compactRevision: Int64) -> [Bool] {
    guard !log.isEmpty, log.revision(0).main <= compactRevision else { return [] }
    var dropped = [Bool](repeating: false, count: log.count)
    for index in 0..<log.count where log.revision(index).main <= compactRevision {
      let previous = Int(log[index].previous)
      guard previous >= 0, !log[previous].isDeletion else { continue }
      // A watch from the compact revision gets every change of that revision.
      dropped[previous] = log.revision(previous).main < compactRevision
    }
    return dropped
  }

  private static func writeRevisions(
    _ generation: Generation, _ dropped: [Bool], _ transaction: borrowing WriteTransaction,
    _ databases: Databases, _ tally: ContentTally, _ pacer: WritePacer
  ) throws(LMDBError) {
    var cursor = try transaction.cursor(databases.revisions)
    for index in 0..<generation.log.count where dropped.isEmpty || !dropped[index] {
      try RevisionRecord.write(generation.log[index], of: generation, with: &cursor, tally)
      try pacer.pace(tally, transaction)
    }
  }

  private static func writeIndex(
    _ generation: Generation, _ dropped: [Bool], _ transaction: borrowing WriteTransaction,
    _ databases: Databases, _ tally: ContentTally, _ pacer: WritePacer
  ) throws(LMDBError) {
    var writer = try IndexWriter(transaction, databases, tally)
    let order = generation.indexOrder().filter { dropped.isEmpty || !dropped[Int($0)] }
    var versions: [DeltaVersion] = []
    var (encoded, encodedKey) = ([UInt8](), Int32(-1))
    for start in stride(from: 0, to: order.count, by: 64) {
      // In a loop that does nothing else, the processor waits for many of these reads at once.
      versions.removeAll(keepingCapacity: true)
      for index in order[start...].prefix(64) { versions.append(generation.log[Int(index)]) }
      for version in versions {
        if exchange(&encodedKey, with: version.key) != version.key {
          generation.tree.table.withKey(Int(version.key)) { KeyEncoding.encode($0, into: &encoded) }
        }
        try writer.put(encoded, IndexRecord(version), transaction)
        try pacer.pace(tally, transaction)
      }
    }
  }
}
