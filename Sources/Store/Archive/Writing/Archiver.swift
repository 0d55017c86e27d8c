internal import BackupFile
internal import DequeModule
internal import EtcdAPI
package import EtcdClient
internal import FoundationEssentials
internal import Glibc
internal import Host
package import Logging
internal import ObjectStorage
internal import PKI

/// Keeps an archive of a store. It is a client in a process of its own, so nothing that it waits for holds up a member.
///
/// Of several archivers, the one with a lease is active. That only saves work: objects are never changed, and a
/// restore accepts overlaps. It may be killed at any time.
package struct Archiver: Sendable {
  /// The manifest of a store without Kubernetes.
  package static let emptyManifest = Array("{}".utf8)
  private static let leaseSeconds: Int64 = 4
  /// Standbys look for it in the status.
  private static let uploadGoal = "upload changes"

  /// Returns what a restore needs besides the store, dated with the argument. It is called without one every second.
  package var manifest: @Sendable (Moment?) throws -> [UInt8] = { _ in emptyManifest }
  /// Is called with the time of each full backup, once that is verified.
  package var onBackup: @Sendable (EtcdClient, Moment) async throws -> Void = { _, _ in }
  /// Is called when this archiver has the lease. If it throws, the term does not begin.
  package var onElection: @Sendable (EtcdClient) async throws -> Void = { _ in }

  let settings: ArchiveSettings
  let archive: ArchiveStore
  let store: StoreAccess
  let directory: String
  let logger: Logger
  let problems: ProblemLog

  /// The caller holds the lock of `directory`, which is for temporary files and for changes that wait.
  package init(_ settings: ArchiveSettings, store: StoreAccess, directory: String, logger: Logger) throws {
    self.settings = settings
    self.store = store
    self.directory = directory
    self.logger = logger
    archive = try ArchiveStore(settings)
    problems = ProblemLog(logger: logger)
  }

  /// Throws unless the URL can be reached, and is unused or belongs to this cluster and this passphrase.
  package func claim(_ client: EtcdClient) async throws {
    try await archive.claim(for: ArchiveRecords(client).lineage().origin, through: directory + "/identity")
  }

  /// Runs until the task is cancelled.
  package func run() async throws {
    Signals.ignoreBrokenPipes()
    var options = store.options
    options.strategy = .sticky
    let records = ArchiveRecords(
      try await EtcdClient.make(endpoints: store.endpoints, options: options), policy: settings.policy)
    defer { Task { await records.client.shutdown() } }
    for path in [scratch, retentionScratch] { try? FileManager.default.removeItem(atPath: path) }
    let origin = try await problems.retrying("reach the store") { try await records.lineage().origin }
    let spool = try SegmentSpool(
      directory: directory + "/spool-" + Hex.encode(origin.utf8.prefix(8)), key: archive.key)
    try await withThrowingDiscardingTaskGroup { group in
      group.addTask { try await upload(spool, origin: origin) }
      group.addTask {
        while true {
          try await Task.sleep(for: .seconds(5))
          try? await replaceFailingArchiver(records, spool, origin: origin)
        }
      }
      while true {
        let term = try await problems.retrying("reach the store") { try await campaign(records, spool) }
        guard let term else {
          // The next campaign reports a failure.
          try? await records.waitForVacancy()
          try Task.checkCancellation()
          continue
        }
        guard term.lineage.origin == origin else {
          throw CommandFailure(
            "the store now has the data of another cluster, or has lost \(ArchiveLineage.key)")
        }
        logger.notice(
          "archiving", metadata: ["url": "\(archive.url)", "timeline": "\(term.lineage.timeline)"])
        try await term.run()
        logger.notice("standing by")
      }
    }
  }

  var scratch: String { directory + "/full-backup.tmp" }
  var retentionScratch: String { directory + "/old-backup.tmp" }

  /// Returns nil if another archiver is active.
  private func campaign(_ records: ArchiveRecords, _ spool: SegmentSpool) async throws -> ArchiveTerm? {
    let key = Data(ArchiveRecords.holderKey.utf8)
    guard try await records.client.get(key) == nil else { return nil }
    // An archiver whose uploads fail campaigns late, so that one that can upload wins.
    if problems.text.contains(Self.uploadGoal) { try await Task.sleep(for: .seconds(2)) }
    let lineage = try await records.lineage()
    let previous = try await records.status()
    let lease = try await records.client.leaseGrant(timeToLive: Self.leaseSeconds)
    guard
      let elected = try await records.client.put(key, Data(), lease: lease.id, if: key, isUnchangedSince: 0)
    else { return nil }
    try await onElection(records.client)
    var spooled: LinkedSegment?
    if let last = await spool.entries.filter({ $0.timeline == lineage.timeline }).max() {
      spooled = await spool.segment(last)
    }
    let state = TermState(
      timeline: lineage.timeline, term: elected, policy: settings.policy, reported: previous,
      spooled: spooled,
      at: Clocks.uptime)
    return ArchiveTerm(
      self, records, spool, lineage: lineage,
      election: .init(lease: lease.id, seconds: lease.ttl, revision: elected), state: state)
  }

  /// Ends the term of an archiver that cannot upload, if this one can reach the archive. One whose own changes wait
  /// does not, so a full bucket causes no endless elections.
  private func replaceFailingArchiver(_ records: ArchiveRecords, _ spool: SegmentSpool, origin: String)
    async throws
  {
    func failingLease() async throws -> Int64? {
      guard await spool.entries.isEmpty, try await records.status()?.problem.contains(Self.uploadGoal) == true
      else { return nil }
      return try await records.read(ArchiveRecords.holderKey).kvs.first?.lease
    }
    try await records.wait(for: ArchiveStatus.key) {
      ArchiveStatus(parsing: Array($0?.value ?? Data())).problem.contains(Self.uploadGoal)
    }
    guard let lease = try await failingLease() else { return }
    try await archive.claim(for: origin, through: directory + "/standby-identity")
    // If the outage affected all archivers, this pause lets the active one recover.
    try await Task.sleep(for: .seconds(10))
    guard try await failingLease() == lease else { return }
    logger.notice("the active archiver cannot upload, so another takes over")
    _ = try await records.client.leaseRevoke(lease)
  }

  /// A standby does this too, because it may hold changes that the store no longer has.
  private func upload(_ spool: SegmentSpool, origin: String) async throws {
    var isClaimed = false
    while let entry = await spool.first() {
      var readsLeft = 0
      try await problems.retrying(Self.uploadGoal) {
        // Whoever has deleted the file has made a gap, which the next audit of the archive finds.
        guard access(spool.path(of: entry), F_OK) == 0 else { return }
        if !isClaimed { try await archive.claim(for: origin, through: directory + "/identity") }
        isClaimed = true
        if readsLeft == 0 {
          try await archive.objects.upload(file: spool.path(of: entry), as: entry.name)
          readsLeft = Self.maxReadFailures
        }
        do { try await archive.objects.verify(entry.name, against: spool.path(of: entry)) } catch {
          readsLeft = error is ObjectMismatch ? 0 : readsLeft - 1
          throw error
        }
      }
      await spool.removeFirst()
    }
  }
}
