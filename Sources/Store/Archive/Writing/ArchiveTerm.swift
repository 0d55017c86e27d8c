internal import BackupFile
internal import DequeModule
internal import EtcdAPI
internal import EtcdClient
internal import FoundationEssentials
internal import Host
internal import Logging
internal import ObjectStorage
internal import Synchronization
internal import Timing

/// The work of an archiver while it is the active one. Each job has its own task, so that none waits for another.
actor ArchiveTerm {
  struct Election {
    var lease: Int64
    var seconds: Int64
    /// That of the holder's key.
    var revision: Int64
  }

  static let tick = Duration.milliseconds(100)
  /// Each report is a change, so the archive of an idle store advances this often.
  private static let reportInterval = Duration.seconds(30)
  private static let auditInterval = Duration.seconds(3600)
  private static let maxMarks = 3600
  private static let maxKnownLeases = 100_000

  nonisolated let lineage: ArchiveLineage
  private let archiver: Archiver
  private let records: ArchiveRecords
  private let spool: SegmentSpool
  private let election: Election
  private let feed: ChangeFeed
  private var status: ArchiveStatus
  private var marks: [ChangeSegment.Mark] = []
  private var knownLeases: [Int64: Int64] = [:]
  private var manifest = ManifestTracker()
  /// For each spooled segment, its last revision and the moment up to which it has all writes.
  private var unconfirmed: Deque<(entry: ArchiveEntry, moment: Moment?)> = []
  /// The revisions up to this one are in the spool or in the archive, or else lost.
  private var position: Int64
  /// How often revisions were lost, and how often they had been when the archive was last found complete.
  private var losses: (count: Int, repaired: Int?) = (0, nil)
  /// Set once a full backup is known to be intact, and cleared when the deletion of older ones begins.
  private var isRetentionDue = false
  private var verdicts: BackupVerdicts
  /// The time between passes of retention while the bucket refuses uploads.
  private let retentionInterval: Duration

  private var problems: ProblemLog { archiver.problems }
  private var flushInterval: Duration { .seconds(archiver.settings.flushSeconds) }
  private var pace: Duration { min(flushInterval, .seconds(1)) }

  init(
    _ archiver: Archiver, _ records: ArchiveRecords, _ spool: SegmentSpool, lineage: ArchiveLineage,
    election: Election,
    status: ArchiveStatus, after revision: Int64
  ) {
    self.archiver = archiver
    self.records = records
    self.spool = spool
    self.lineage = lineage
    self.election = election
    self.status = status
    position = revision
    retentionInterval = .seconds(archiver.settings.flushSeconds) * 20
    verdicts = BackupVerdicts(backoff: Backoff(initial: retentionInterval, maximum: retentionInterval * 32))
    feed = ChangeFeed(ChangeBuffer(clusterID: lineage.clusterID, after: revision))
  }

  /// Returns when the lease or the timeline has ended.
  func run() async {
    await withThrowingTaskGroup(of: Void.self) { group in
      group.addTask {
        await self.records.client.keepAlive(lease: self.election.lease, timeToLive: self.election.seconds)
      }
      group.addTask { try await self.recordMarks() }
      group.addTask { try await self.follow() }
      group.addTask { try await self.cutSegments() }
      group.addTask { try await self.makeBackups() }
      group.addTask { try await self.deleteExpired() }
      group.addTask { try await self.report() }
      _ = await group.nextResult()
      group.cancelAll()
    }
  }

  // MARK: - Changes

  private func recordMarks() async throws {
    while true {
      if let response = try? await records.read(ArchiveRecords.holderKey) {
        guard response.header.clusterID == lineage.clusterID, response.kvs.first?.lease == election.lease
        else { return }
        // Rounded up, so that the revision is not from after the mark's time.
        let time = Moment(milliseconds: Moment.now().milliseconds + 1)
        readManifest(after: response.header.revision)
        if marks.count < Self.maxMarks, !manifest.isPending {
          marks.append(.init(time: time, revision: response.header.revision))
        }
      }
      try await Task.sleep(for: pace)
    }
  }

  /// Read after a revision, it has every key with which that is encrypted.
  private func readManifest(after revision: Int64) {
    guard let current = try? archiver.manifest(nil) else { return }
    manifest.observe(current, after: max(revision, election.revision))
  }

  private func follow() async throws {
    var lastFailure = ""
    while true {
      switch try await feed.watch(records.client) {
      case .failed(let reason):
        if reason != lastFailure {
          archiver.logger.info("the watch has ended, and will be resumed: \(reason)")
        }
        lastFailure = reason
        try await Task.sleep(for: Self.tick)
      case .full:
        while feed.buffer.withLock({ $0.completeCount > 0 }) { try await Task.sleep(for: Self.tick / 10) }
      case .lost(let revision):
        while feed.buffer.withLock({ $0.last }) > position { try await Task.sleep(for: Self.tick) }
        archiver.logger.warning(
          "the store no longer has revisions \(position + 1) to \(revision). Unless they are archived, a full backup follows"
        )
        feed.buffer.withLock { $0 = ChangeBuffer(clusterID: lineage.clusterID, after: revision) }
        position = revision
        losses.count += 1
      }
    }
  }

  private func cutSegments() async throws {
    var due = Clocks.uptime
    while true {
      let count = feed.buffer.withLock { $0.completeCount }
      let isDue =
        Clocks.uptime >= due || count >= ChangeBuffer.segmentBytes || manifest.isPending
      guard count > 0, isDue else {
        try await Task.sleep(for: Self.tick)
        continue
      }
      due = Clocks.uptime + flushInterval
      try await cutSegment()
    }
  }

  private func cutSegment() async throws {
    let (revisions, responses, leases) = feed.buffer.withLock { $0.take() }
    let entry = ArchiveEntry(
      kind: .changes, timeline: lineage.timeline, time: Moment(milliseconds: Moment.now().milliseconds + 1),
      first: revisions.lowerBound, last: revisions.upperBound)
    var segment = ChangeSegment(marks: marks, responses: responses)
    marks.removeAll { $0.revision <= entry.last }
    readManifest(after: entry.last)
    segment.manifest = manifest.take(forSegmentFrom: entry.first)
    if knownLeases.count > Self.maxKnownLeases { knownLeases = [:] }
    let found = await records.timesToLive(of: leases.filter { knownLeases[$0, default: 0] == 0 })
    knownLeases.merge(found) { $1 }
    for lease in leases { segment.leases[lease] = knownLeases[lease] }
    try await problems.retrying("save changes") { [segment] in try await spool.add(segment, as: entry) }
    position = entry.last
    unconfirmed.append((entry, segment.marks.last { $0.revision <= entry.last }?.time))
  }

  // MARK: - Full backups

  /// One is due after the interval, after a gap, and after a change of users or roles, which no watch shows.
  private func makeBackups() async throws {
    let interval = Duration.seconds(archiver.settings.intervalSeconds)
    while true {
      let (lossCount, needed, spooled) = (losses.count, position, await spool.entries)
      let sizes = try await problems.retrying("list the archive") {
        try await archiver.archive.objects.list(prefix: "")
      }
      // They may take the space that the next backup needs.
      let abandoned = sizes.keys.filter { Archiver.isAbandonedUpload($0, at: .now()) }
      try? await archiver.delete(abandoned, of: lineage, purpose: "audit")
      let catalog = ArchiveCatalog(sizes: sizes, adding: Array(spooled))
      guard try await problems.retrying("reach the store", { try await continues(catalog) }) else { return }
      let isComplete = catalog.spans.contains { $0.timeline == lineage.timeline && $0.lastRevision >= needed }
      let last = catalog.entries(.backup, of: lineage.timeline).last
      var newest = last?.time ?? Moment(milliseconds: 0)
      // One from the future, after a jump of the clock, must not postpone the next.
      func isDue() -> Bool { max(.now() - newest, newest - .now()) >= interval }
      losses.repaired = isComplete ? lossCount : nil
      var verdict = Archiver.Verdict.intact
      // Its archiver has ended between the upload and the report.
      if let last, last.name != status.verified { verdict = try await verify(last) }
      if verdict != .intact { losses.repaired = nil }
      if await hasNewAuth() || losses.repaired == nil || isDue() { newest = try await makeBackup() }
      losses.repaired = lossCount
      // It is read again, because a server that has returned wrong bytes for a while must not cost a good backup.
      if let last, verdict == .corrupt, try await archiver.verify(last, spool) == .corrupt {
        try? await archiver.archive.objects.delete(last.name)
      }

      let nextAudit = Clocks.uptime + Self.auditInterval
      repeat {
        try await Task.sleep(for: min(flushInterval, .seconds(5)))
        if await hasNewAuth() { break }
      } while losses.count == lossCount && !isDue() && Clocks.uptime < nextAudit
    }
  }

  /// Begins another timeline if the archive is ahead of the store, as after a rollback of all members' disks.
  private func continues(_ catalog: ArchiveCatalog) async throws -> Bool {
    let revision = try await records.read(ArchiveRecords.holderKey).header.revision
    guard catalog.entries.contains(where: { $0.timeline == lineage.timeline && $0.last > revision }) else {
      return true
    }
    archiver.logger.warning("the store has gone back to revision \(revision), so a new timeline begins")
    _ = try await records.lineage(abandoning: lineage.timeline)
    return false
  }

  private func hasNewAuth() async -> Bool {
    (try? await records.authState()).map { $0 != status.auth } ?? false
  }

  private func makeBackup() async throws -> Moment {
    try await problems.retrying("make a full backup", atLeastEvery: .seconds(120)) {
      let auth = try await records.authState()
      let backup = try await archiver.uploadBackup(of: lineage, records.client, freeBytes: spool.freeBytes)
      let verdict = try await verify(backup)
      guard verdict == .intact else {
        try? await archiver.archive.objects.delete(backup.name)
        let fault = verdict == .corrupt ? "has returned other bytes than" : "does not return what"
        throw CommandFailure("\(archiver.archive.url) \(fault) it was sent")
      }
      (status.auth, status.moment) = (auth, backup.time.milliseconds)
      return backup.time
    }
  }

  private func verify(_ backup: ArchiveEntry) async throws -> Archiver.Verdict {
    let verdict = try await archiver.verify(backup, spool)
    guard verdict == .intact else { return verdict }
    verdicts.record(verdict, of: backup.name, at: Clocks.uptime)
    try? await archiver.onBackup(records.client, backup.time)
    (status.verified, isRetentionDue) = (backup.name, true)
    return verdict
  }

  private func deleteExpired() async throws {
    var nextAttempt = Clocks.uptime
    while true {
      try await Task.sleep(for: pace)
      guard let backup = ArchiveEntry(name: status.verified, size: 0) else { continue }
      if exchange(&isRetentionDue, with: false) {
        try await problems.retrying("delete old backups", atLeastEvery: .seconds(600)) {
          try await deleteExpired(upTo: backup, at: backup.time)
        }
      } else if problems.hasUploadRefusal, Clocks.uptime >= nextAttempt {
        // A full bucket takes no new backup until something is deleted.
        try? await deleteExpired(upTo: backup, at: .now())
        nextAttempt = Clocks.uptime + retentionInterval
      }
    }
  }

  /// The oldest backup that stays must be intact, and an earlier term may have left one that is not.
  private func deleteExpired(upTo verified: ArchiveEntry, at now: Moment) async throws {
    let retention = Duration.seconds(archiver.settings.retentionSeconds)
    let catalog = try await ArchiveCatalog(listing: archiver.archive.objects)
    for base in catalog.retentionBases(upTo: verified, retention: retention, at: now) {
      let expired = catalog.expired(before: base, retention: retention, at: now).map(\.name)
      if expired.isEmpty { return }
      if base.name != verified.name {
        if verdicts.shouldVerify(base.name, at: Clocks.uptime) {
          let verdict = try await archiver.verify(base, spool, forRetention: true)
          verdicts.record(verdict, of: base.name, at: Clocks.uptime)
        }
        guard verdicts.isIntact(base.name) else {
          archiver.logger.warning("\(base.name) cannot be restored, so the backup before it stays")
          continue
        }
      }
      try await archiver.delete(expired, of: lineage, purpose: "retention")
      for name in expired { verdicts.remove(name) }
      return
    }
  }

  // MARK: - Status

  private func report() async throws {
    var (reported, due) = (status, Clocks.uptime)
    while true {
      // Segments that are added during the call are not in its result.
      let (known, waiting) = (unconfirmed.count, await spool.entries.count)
      for _ in 0..<max(0, known - waiting) {
        let (entry, moment) = unconfirmed.removeFirst()
        status.revision = entry.last
        if let moment, losses.repaired == losses.count { status.moment = moment.milliseconds }
      }
      status.problem = problems.text
      let hasNews =
        (status.problem, status.auth, status.verified) != (reported.problem, reported.auth, reported.verified)
      // New keys need a segment, and a segment needs a write.
      let needsWrite = manifest.isPending && feed.buffer.withLock { $0.completeCount == 0 }
      if Clocks.uptime >= due || hasNews || needsWrite {
        let sent = status
        let revision = try? await records.client.put(
          Data(ArchiveStatus.key.utf8), Data(sent.encoded), if: Data(ArchiveRecords.holderKey.utf8),
          isUnchangedSince: election.revision)
        if revision != nil {
          (reported, due) = (sent, Clocks.uptime + min(Self.reportInterval, flushInterval * 6))
        }
      }
      try await Task.sleep(for: pace)
    }
  }
}
