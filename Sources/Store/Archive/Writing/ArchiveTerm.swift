internal import BackupFile
internal import DequeModule
internal import EtcdAPI
internal import EtcdClient
internal import FoundationEssentials
internal import Host
internal import Logging
internal import Synchronization
internal import Timing

/// The work of an archiver while it is the active one. Each job has its own task, so that none waits for another.
/// `TermState` and `ChangeRecorder` decide, and this carries it out.
actor ArchiveTerm {
  struct Election {
    var lease: Int64
    var seconds: Int64
    /// The revision of the holder's key.
    var revision: Int64
  }

  static let tick = Duration.milliseconds(100)
  static let maxKnownLeases = 100_000

  nonisolated let lineage: ArchiveLineage
  let archiver: Archiver
  let records: ArchiveRecords
  let spool: SegmentSpool
  let election: Election
  let feed: ChangeFeed
  var state: TermState
  var knownLeases: [Int64: Int64] = [:]
  var hashBudget = HashBudget()
  var isHashing = false
  /// The store's hashes that no segment has yet, each with the session of the watch in which it was taken.
  var hashes: [(hash: SegmentProvenance.StoreHash, session: Int)] = []
  /// The uptime of the pass of retention that follows a verified backup.
  var retentionDue: Duration?
  var verdicts: BackupVerdicts
  private var reported: ArchiveStatus
  private var reportDue = Duration.zero

  var problems: ProblemLog { archiver.problems }
  var policy: ArchivePolicy { state.policy }

  init(
    _ archiver: Archiver, _ records: ArchiveRecords, _ spool: SegmentSpool, lineage: ArchiveLineage,
    election: Election, state: TermState
  ) {
    self.archiver = archiver
    self.records = records
    self.spool = spool
    self.lineage = lineage
    self.election = election
    self.state = state
    reported = state.status
    let interval = state.policy.retentionInterval
    verdicts = BackupVerdicts(backoff: Backoff(initial: interval, maximum: interval * 32))
    feed = ChangeFeed(
      ChangeRecorder(lineage, term: election.revision, policy: state.policy, after: state.start))
  }

  /// Returns when the lease or the timeline has ended.
  func run() async throws {
    await withThrowingTaskGroup(of: Void.self) { group in
      group.addTask {
        await self.records.client.keepAlive(lease: self.election.lease, timeToLive: self.election.seconds)
      }
      group.addTask { try await self.recordMarks() }
      group.addTask { try await self.follow() }
      group.addTask { try await self.cutSegments() }
      group.addTask { try await self.makeBackups() }
      group.addTask { try await self.deleteExpired() }
      group.addTask { try await self.reportRegularly() }
      _ = await group.nextResult()
      group.cancelAll()
    }
    guard state.hasDiverged else { return }
    archiver.logger.warning(
      "the store lacks writes of timeline \(lineage.timeline), as after a rollback or a copy of its disks, so a new timeline begins"
    )
    _ = try await problems.retrying("reach the store") {
      try await records.lineage(abandoning: lineage.timeline)
    }
    _ = try? await records.client.leaseRevoke(election.lease)
  }

  // MARK: - Status

  private func reportRegularly() async throws {
    while true {
      // Segments that are added during the call are not in its result.
      let (known, waiting) = (state.unconfirmed.count, await spool.entries.count)
      state.confirmUploads(known - waiting)
      let hasNews =
        (problems.text, state.status.auth, state.status.verified) != (
          reported.problem, reported.auth, reported.verified
        )
      // New keys need a segment, and a segment needs a write.
      let needsWrite = feed.recorder.withLock { $0.manifest.isPending && $0.buffer.completeCount == 0 }
      if Clocks.uptime >= reportDue || hasNews || needsWrite { await report() }
      try await Task.sleep(for: policy.pace)
    }
  }

  func report() async {
    let status = state.report(problem: problems.text, nonce: .random(in: 1 ... .max), at: Clocks.uptime)
    let revision = try? await records.client.put(
      Data(ArchiveStatus.key.utf8), Data(status.encoded), if: Data(ArchiveRecords.holderKey.utf8),
      isUnchangedSince: election.revision)
    if revision != nil { (reported, reportDue) = (status, Clocks.uptime + policy.reportInterval) }
  }
}
