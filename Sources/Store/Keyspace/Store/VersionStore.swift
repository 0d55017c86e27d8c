internal import LMDB
internal import StoreAuthorization
internal import Synchronization

#if canImport(Glibc)
  internal import Glibc
#else
  internal import Musl
#endif

/// The versions of all keys: the newest in memory over a checkpoint in LMDB.
///
/// - What is appended goes to the active generation. A checkpoint freezes it, writes it to LMDB in one synced
///   transaction together with the position that it stands for (AppliedIndexAtomic), and lets go of it. So a
///   crash leaves a checkpoint, and applying the log from its `appliedIndex` on leads to the same keyspace.
/// - Reads at a revision see the same wherever the versions lie, and while checkpoints and compaction run.
/// - One thread writes; any thread reads; checkpoints, compaction and snapshots may come from any thread and
///   wait for each other.
///
/// `@unchecked Sendable`: `lock` guards `core` (changed while it is held alone), `maintenance` guards `meta`,
/// `storedSystem`, `begun`, `lastCheckpointVersions`, `scan`, `defragmentation`, `isFullForTrial` and `poison`; the rest is
/// constant or guards itself.
package final class VersionStore: @unchecked Sendable {
  struct Core {
    var environment: Environment
    var databases: Databases
    var active = Generation()
    /// What a checkpoint is writing; never changed again.
    var frozen: Generation?
    var position: StorePosition
    var system: SystemState
    /// Set once a `write` has thrown. `active` may then have changes that `position` does not cover.
    var failedWrite: KeyspaceError?
  }

  private struct Published {
    var position: StorePosition
    var checkpoint: StorePosition
    var activeBytes = 0
    var isActiveDue = false
    var frozenBytes = 0
    var checkpointBytes = 0
    var compactedBefore: Int64
    var system: SystemState
    var checkpointLevel: FeatureLevel
    /// The end of the batch that began the present downgrade, or 0.
    var downgradeIndex: UInt64 = 0

    var storageLevel: FeatureLevel { checkpoint.appliedIndex < downgradeIndex ? .latest : checkpointLevel }
  }

  package let directory: String
  package let options: StoreOptions
  /// Shared by readers for one page of work, held alone for a batch of apply or to swap generations.
  let lock = StoreLock()
  var core: Core
  /// Held alone by whoever writes LMDB or replaces it.
  let maintenance = ReaderWriterLock()
  var meta: MetaRecord
  /// The system state of the last checkpoint.
  var storedSystem: SystemState
  /// A checkpoint under way; between two calls only one that found no space, or that of `beginCheckpoint`.
  var begun: BegunCheckpoint?
  /// How many versions the last checkpoint held, until the next step of compaction.
  var lastCheckpointVersions = 0
  let removedVersions = Atomic(0)
  /// The one under way.
  var scan: ContentScan?
  /// The one under way.
  var defragmentation: Defragmentation?
  /// Held alone for the whole of a defragmentation.
  let defragmenting = ReaderWriterLock()
  let isDefragmentationCancelled = Atomic(false)
  private var isFullForTrial = false
  private(set) var poison: String?
  private let corruption = CorruptionReport()
  private let published: Mutex<Published>
  private let publishedAuthEnabled: Atomic<Bool>
  private let sessions = Mutex<[ReadSession]>([])
  private let maintenanceSteps = Atomic(0)

  private init(directory: String, options: StoreOptions, core: Core, meta: MetaRecord) {
    self.directory = directory
    self.options = options
    self.core = core
    self.meta = meta
    storedSystem = core.system
    publishedAuthEnabled = Atomic(core.system.auth.isEnabled)
    published = Mutex(
      Published(
        position: meta.position, checkpoint: meta.position, compactedBefore: meta.compactedBefore.main,
        system: core.system, checkpointLevel: meta.level))
  }

  /// Opens the store in `directory`, which is made when it is missing. Takes no time that grows with the
  /// data.
  package static func open(
    directory: String, options: StoreOptions = StoreOptions()
  ) throws(StoreError) -> VersionStore {
    try StoreFiles.makeDirectory(directory)
    Defragmentation.removeCopy(in: directory)
    let (core, meta) = try openCore(directory: directory, options: options)
    return VersionStore(directory: directory, options: options, core: core, meta: meta)
  }

  static func openCore(
    directory: String, options: StoreOptions
  ) throws(StoreError) -> (Core, MetaRecord) {
    try storing { () throws(LMDBError) in
      if StoreFiles.size(of: StoreFiles.data(directory)) == nil {
        try FreshStore.make(in: directory, options: options)
      }
      let opened = try openFile(directory: directory, options: options)
      // The process may have died between giving the file its name and making that durable.
      try StoreFiles.sync(directory: directory)
      return opened
    }
  }

  /// Where there is no file, LMDB makes one.
  static func openFile(
    directory: String, options: StoreOptions
  ) throws(LMDBError) -> (Core, MetaRecord) {
    let found = StoreFiles.size(of: StoreFiles.data(directory))
    let size = found ?? 0
    var settings = EnvironmentOptions(
      mapSize: max(options.initialMapSize, size),
      readAhead: options.readAhead ?? (size < StoreFiles.physicalMemory / 2))
    settings.locksInMemory = options.locksInMemory
    let environment = try Environment(path: directory, options: settings)
    if found != nil { try StoreFiles.extend(StoreFiles.data(directory), to: environment.usedSize) }
    let databases = try Databases(environment, creates: found == nil)
    let meta = try environment.write { (transaction) throws(LMDBError) in
      if found != nil { return try MetaRecord.written(transaction.handle, databases.meta) }
      let fresh = MetaRecord()
      try fresh.write(transaction, databases.meta)
      return fresh
    }
    let system = try environment.read { (transaction) throws(LMDBError) in
      try SystemRecord.read(at: meta.level, transaction.handle, databases)
    }
    return (
      Core(environment: environment, databases: databases, position: meta.position, system: system), meta
    )
  }

  // MARK: State

  /// Where the last `write` left the keyspace.
  package var position: StorePosition { published.withLock { $0.position } }
  /// What a crash leaves: the position of the last durable checkpoint.
  package var checkpointPosition: StorePosition { published.withLock { $0.checkpoint } }
  /// The system state that the last `write` left.
  package var system: SystemState { published.withLock { $0.system } }
  package var isAuthEnabled: Bool { publishedAuthEnabled.load(ordering: .acquiring) }
  /// The level of the last durable checkpoint. A downgrade counts only once it is checkpointed itself, because a start
  /// from an older checkpoint of level `.v1` would replay commands that the previous release cannot decode.
  package var storageLevel: FeatureLevel { published.withLock { $0.storageLevel } }
  /// Returns whether the versions that a compaction at `revision` made unreadable are gone from the file.
  package func hasFinishedCompaction(at revision: Int64) -> Bool {
    published.withLock { $0.compactedBefore >= revision }
  }

  /// Whether `compactStep` has work to do.
  package var isCompactionPending: Bool {
    published.withLock { $0.compactedBefore < $0.checkpoint.compactRevision }
  }

  /// The size of the file after the last checkpoint since it was opened. Unlike `sizes`, it waits for no write.
  package var checkpointBytes: Int { published.withLock { $0.checkpointBytes } }
  /// Bytes in memory that no checkpoint holds yet.
  package var deltaBytes: Int { published.withLock { $0.activeBytes + $0.frozenBytes } }
  /// Whether the active generation is due for a checkpoint, or the file has another level's format.
  package var wantsCheckpoint: Bool {
    published.withLock { $0.isActiveDue || $0.system.level != $0.storageLevel }
  }
  /// Whether `deltaLimit` is reached: proposals should wait for a checkpoint.
  package var isDeltaFull: Bool { deltaBytes >= options.deltaLimit }

  /// To be called with `lock` held.
  func publish() {
    let checkpointBytes = core.environment.usedSize
    published.withLock {
      $0.checkpointBytes = checkpointBytes
      $0.position = core.position
      $0.checkpoint = meta.position
      $0.compactedBefore = meta.compactedBefore.main
      $0.activeBytes = core.active.bytes
      $0.isActiveDue = core.active.isDue(limit: options.deltaLimit)
      $0.frozenBytes = core.frozen?.bytes ?? 0
      $0.system = core.system
      $0.checkpointLevel = meta.level
      publishedAuthEnabled.store(core.system.auth.isEnabled, ordering: .releasing)
    }
  }

  // MARK: Read and write

  /// Runs `body` on the keyspace as it is now. Writers wait meanwhile: one page of work only. Not to be
  /// called from within another `read` or `write`. Leases and their keys must be read with `readLeases`.
  package func read<R>(_ body: (StoreReader) throws(KeyspaceError) -> R) throws(KeyspaceError) -> R {
    lock.lockShared()
    defer { lock.unlock() }
    let session = takeSession()
    defer { giveBack(session) }
    return try corruption.watch { () throws(KeyspaceError) in try body(reader(session)) }
  }

  /// Like `read`, but never in the middle of a `write`. Leases have no revisions, which could hide a part of one.
  package func readLeases<R>(_ body: (StoreReader) throws(KeyspaceError) -> R) throws(KeyspaceError) -> R {
    try lock.betweenChanges { () throws(KeyspaceError) in try read(body) }
  }

  /// Runs `body` on the apply thread. Readers wait meanwhile, except while it scans a range, and see nothing of it
  /// until it returns. If it throws, the position stays, no further checkpoint begins, and the caller must stop using
  /// the store.
  package func write<R>(_ body: (inout StoreWriter) throws(KeyspaceError) -> R) throws(KeyspaceError) -> R {
    lock.lockForChange()
    defer { lock.unlockAfterChange() }
    let session = takeSession()
    defer { giveBack(session) }
    var writer = StoreWriter(reader(session), system: core.system, lock: lock, page: options.steps.read)
    do {
      let result = try corruption.watch { () throws(KeyspaceError) in
        defer { writer.excludeReaders() }
        return try body(&writer)
      }
      core.position = writer.position
      if writer.hasSetSystem { core.system = writer.system }
      publishWrite(withSystem: writer.hasSetSystem)
      return result
    } catch {
      core.failedWrite = error
      throw error
    }
  }

  private func reader(_ session: ReadSession) -> StoreReader {
    StoreReader(position: core.position, active: core.active, frozen: core.frozen, session: session)
  }

  private func publishWrite(withSystem: Bool) {
    published.withLock {
      $0.position = core.position
      $0.activeBytes = core.active.bytes
      $0.isActiveDue = core.active.isDue(limit: options.deltaLimit)
      guard withSystem else { return }
      $0.downgradeIndex = core.system.isDowngrading ? core.position.appliedIndex : 0
      $0.system = core.system
      publishedAuthEnabled.store(core.system.auth.isEnabled, ordering: .releasing)
    }
  }

  private func takeSession() -> ReadSession {
    while let session = sessions.withLock({ $0.popLast() }) {
      if session.environment === core.environment { return session }
    }
    return ReadSession(core.environment, core.databases)
  }

  private func giveBack(_ session: ReadSession) {
    session.close()
    sessions.withLock { $0.append(session) }
  }

  func dropSessions() {
    let dropped = sessions.withLock {
      let all = $0
      $0 = []
      return all
    }
    _ = dropped
  }

  // MARK: Maintenance

  /// Counts checkpoints and the steps of compactions, checks and defragmentations.
  package var maintenanceCount: Int { maintenanceSteps.load(ordering: .relaxed) }

  /// Runs `body` alone among those that write LMDB. An error of LMDB's stops the store for good: after a
  /// failed write or sync nobody knows what the disk holds, and trying again would hide it.
  /// `maintenanceCount` stays as it is unless `hasWork`.
  func maintain<R>(hasWork: Bool = true, _ body: () throws(StoreError) -> R) throws(StoreError) -> R {
    maintenance.lockAlone()
    defer { maintenance.unlock() }
    if let poison { throw .poisoned(poison) }
    if hasWork { maintenanceSteps.wrappingAdd(1, ordering: .relaxed) }
    do throws(StoreError) {
      return try body()
    } catch {
      switch error {
      case .snapshot, .noSpace, .defragmentation: throw error
      case .corrupt(let text): corruption.found(text)
      default: break
      }
      poison = error.description
      throw error
    }
  }

  /// Calls `handler`, once, when stored bytes turn out to be damaged (`corrupt`) or cannot be read (`poisoned`), on
  /// the thread that finds it. Once they are damaged nothing is read any more.
  package func onCorruption(_ handler: @escaping @Sendable (StoreError) -> Void) {
    corruption.set(handler)
  }

  /// One write transaction, for use within `maintain`.
  func writing<R>(
    _ body: (borrowing WriteTransaction, Databases) throws(LMDBError) -> R
  ) throws(StoreError) -> R {
    let (environment, databases) = environmentNow()
    do throws(LMDBError) {
      return try environment.write { (transaction) throws(LMDBError) in
        let result = try body(transaction, databases)
        if isFullForTrial { throw LMDBError(code: ENOSPC, operation: "committing to \(directory)") }
        return result
      }
    } catch {
      // What the transaction wrote is not referred to by anything, and a next try writes all of it anew. So it
      // does no harm either when the disk had another reason. (After a failed write of the meta page, which refers
      // to it, LMDB itself refuses to go on.)
      let isFull = { StoreFiles.isFull(self.directory, below: self.options.fullBelow) }
      guard error.isOutOfSpace || error.mayBeOutOfSpace && isFull() else { throw StoreError(error) }
      throw .noSpace(
        """
        no disk space in \(directory) to write the keyspace (errno \(error.code)); free some space on \
        that file system
        """
      )
    }
  }

  /// From now on writes to the file fail as on a full disk, or no longer: for who simulates one.
  package func pretendFull(_ isFull: Bool) {
    maintenance.lockAlone()
    defer { maintenance.unlock() }
    isFullForTrial = isFull
  }

  /// What the last checkpoint that named it stored under `name`.
  package func blob(_ name: String) throws(StoreError) -> [UInt8]? {
    let (environment, databases) = environmentNow()
    return try storing { () throws(LMDBError) in
      try environment.read { (transaction) throws(LMDBError) in
        try BlobRecord.read(name, transaction.handle, databases.meta)
      }
    }
  }

  func environmentNow() -> (Environment, Databases) {
    lock.lockShared()
    defer { lock.unlock() }
    return (core.environment, core.databases)
  }

  /// Bytes of the data file, and how many of them hold something. Both count the Delta as if it had been
  /// checkpointed, so that they follow each write.
  package func sizes() throws(StoreError) -> (file: Int, inUse: Int) {
    let (environment, databases) = environmentNow()
    let inUse = try Self.liveBytes(environment, databases) + deltaBytes
    return (max(StoreFiles.size(of: StoreFiles.data(directory)) ?? 0, inUse), inUse)
  }

  /// The bytes of all pages that hold records.
  static func liveBytes(_ environment: Environment, _ databases: Databases) throws(StoreError) -> Int {
    try storing { () throws(LMDBError) in
      try environment.read { (transaction) throws(LMDBError) in
        try transaction.pages(of: ContentPart.allCases.map { databases[$0] }) * environment.pageSize
      }
    }
  }
}

/// Whether stored bytes were found damaged: then there may be no other answer.
private final class CorruptionReport: Sendable {
  private let isFound = Atomic(false)
  private let text = Mutex("")
  private let handler = Mutex<(@Sendable (StoreError) -> Void)?>(nil)

  func set(_ new: @escaping @Sendable (StoreError) -> Void) {
    handler.withLock { $0 = new }
    if isFound.load(ordering: .sequentiallyConsistent) { tell(.corrupt(text.withLock { $0 })) }
  }

  func watch<R>(_ body: () throws(KeyspaceError) -> R) throws(KeyspaceError) -> R {
    if isFound.load(ordering: .relaxed) { throw .corrupt(text.withLock { $0 }) }
    do throws(KeyspaceError) {
      return try body()
    } catch {
      switch error {
      case .corrupt(let text): found(text)
      case .unreadable(let text): tell(.poisoned(text))
      default: break
      }
      throw error
    }
  }

  func found(_ what: String) {
    text.withLock { if $0.isEmpty { $0 = what } }
    isFound.store(true, ordering: .sequentiallyConsistent)
    tell(.corrupt(what))
  }

  private func tell(_ error: StoreError) {
    let handler = handler.withLock { handler in
      defer { handler = nil }
      return handler
    }
    handler?(error)
  }
}

/// Turns LMDB's errors into the store's.
func storing<R>(_ body: () throws(LMDBError) -> R) throws(StoreError) -> R {
  do throws(LMDBError) { return try body() } catch { throw StoreError(error) }
}

extension StoreError {
  init(_ error: LMDBError) {
    if error.isCorruption {
      self = .corrupt(error.description)
    } else if error.isIncompatible {
      self = .format(error.description)
    } else {
      self = .storage(error)
    }
  }
}
