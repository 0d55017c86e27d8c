internal import Failpoints
internal import LMDB
internal import Primitives
internal import Synchronization

#if canImport(Glibc)
  internal import Glibc
#else
  internal import Musl
#endif

extension VersionStore {
  /// Syncing this often keeps unwritten pages from piling up ahead of the log's syncs.
  private static let stepsPerSync = 4

  /// Replaces the file by a copy without free pages. Reads, writes, checkpoints and compaction go on
  /// meanwhile. A crash leaves the old file or the new one, and both hold the same checkpoint.
  ///
  /// `pause` runs between two steps, with no lock held. Its default lets a waiting checkpoint go first.
  package func defragment(pause: () -> Void = { VersionStore.pauseBriefly() }) throws(StoreError) {
    defragmenting.lockAlone()
    defer { defragmenting.unlock() }
    defer { endDefragmentation() }
    try beginDefragmentation()
    var hasMore = true
    while hasMore {
      hasMore = try continueDefragmentation()
      pause()
    }
    try finishDefragmentation()
  }

  package static func pauseBriefly() {
    usleep(1000)
  }

  /// Ends the running defragmentation after its current step, and refuses later ones. For shutdown.
  package func cancelDefragmentation() {
    isDefragmentationCancelled.store(true, ordering: .relaxed)
  }

  package func hasFreeSpace(_ bytes: Int) -> Bool { !StoreFiles.isFull(directory, below: bytes) }

  // MARK: The steps of `defragment`, which the simulator takes one at a time

  package func beginDefragmentation() throws(StoreError) {
    let (environment, databases) = environmentNow()
    let needed = try Self.liveBytes(environment, databases)
    guard !StoreFiles.isFull(directory, below: needed + needed / 8) else {
      throw .defragmentation("\(directory) needs \(needed + needed / 8) bytes of free space for the copy")
    }
    let copy = try copying { () throws(LMDBError) in
      try Defragmentation(
        in: directory, pieceBytes: options.pieceBytes, stepRecords: options.steps.defragmentationRecords)
    }
    try maintain { defragmentation = copy }
  }

  /// Copies some records, and returns whether there are more.
  package func continueDefragmentation() throws(StoreError) -> Bool {
    let copy = try maintain { () throws(StoreError) in
      try stepDefragmentation()
      return defragmentation
    }
    guard let copy else { preconditionFailure("a step succeeded without a copy") }
    if copy.stepCount % Self.stepsPerSync == 0 || copy.hasReachedEnd {
      try copying { () throws(LMDBError) in try copy.sync() }
    }
    return !copy.hasReachedEnd
  }

  package func finishDefragmentation() throws(StoreError) {
    let replaced = try maintain { () throws(StoreError) in try replaceFile() }
    // Closing the old file frees its blocks, which can take seconds, so no lock is held for it.
    withExtendedLifetime(replaced) {}
  }

  /// Removes what is left of the copy, after a success or a failure.
  package func endDefragmentation() {
    maintenance.lockAlone()
    let abandoned = defragmentation.take()
    maintenance.unlock()
    _ = abandoned
    Defragmentation.removeCopy(in: directory)
  }

  /// For use within `maintain`.
  private func stepDefragmentation() throws(StoreError) {
    guard !isDefragmentationCancelled.load(ordering: .relaxed) else {
      throw .defragmentation("the member is stopping")
    }
    guard let defragmentation else {
      throw .defragmentation("a snapshot from the leader replaced the keyspace; try again")
    }
    let (environment, databases) = environmentNow()
    try copying { () throws(LMDBError) in
      try environment.read { (transaction) throws(LMDBError) in
        try defragmentation.step(from: transaction.handle, databases)
      }
    }
  }

  /// Returns the environment of the old file. For use within `maintain`.
  private func replaceFile() throws(StoreError) -> Environment {
    try stepDefragmentation()
    try copying { () throws(LMDBError) in try defragmentation?.finish(meta) }
    // This closes the copy: LMDB forbids opening a file twice in one process.
    defragmentation = nil
    Failpoints.reach(.defragmentBeforeRename)
    let copy = StoreFiles.data(Defragmentation.copyDirectory(in: directory))
    guard rename(copy, StoreFiles.data(directory)) == 0 else {
      throw .defragmentation("moving \(copy) into \(directory): \(errnoText(errno))")
    }
    Failpoints.reach(.defragmentRenamed)
    // The table of readers belongs to the old file, which serves reads until the new one is open.
    unlink(StoreFiles.lock(directory))
    let (opened, copied) = try VersionStore.openCore(directory: directory, options: options)
    lock.lockForChange()
    defer { lock.unlockAfterChange() }
    // The sums differ if orphaned chunks were left out, and a check that is under way may have counted those.
    if exchange(&meta, with: copied) != copied { scan = nil }
    let replaced = core.environment
    core.environment = opened.environment
    core.databases = opened.databases
    dropSessions()
    return replaced
  }

  /// A failure to make the copy must not stop the store. The periodic check judges whether the original is
  /// corrupt.
  private func copying<R>(_ body: () throws(LMDBError) -> R) throws(StoreError) -> R {
    do throws(LMDBError) { return try body() } catch { throw .defragmentation(error.description) }
  }
}
