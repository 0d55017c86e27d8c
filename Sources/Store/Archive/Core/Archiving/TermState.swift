internal import BackupFile

/// The decisions of the active archiver: whether the store still has its timeline's history, when a full backup is due,
/// when retention may run, and what it reports to its successor.
///
/// For example, the status in the store says that revision 100 is uploaded, and the archive ends at 130. The audit asks
/// whether the store's history has the digest of that end. After a takeover it has, and the timeline goes on. After a
/// rollback to revision 110 it has not, even if clients have written up to 500 since, and a new timeline begins.
///
/// Invariants: `status.revision <= position`. Until an audit has passed, `status.revision` stays, so that a successor
/// repeats the audit, and nothing is deleted.
struct TermState {
  enum Phase {
    /// The archive may have objects of this timeline that are of another history.
    case unaudited
    /// Those up to `through` have been compared with the store. `due` is the uptime of the next audit.
    case audited(through: Int64, due: Duration)
    /// The store has left the timeline, so the term ends.
    case diverged
  }

  /// What the term knew before a listing or a snapshot, during which it goes on.
  struct Baseline {
    fileprivate var position: Int64
    fileprivate var uploaded: Int64
    fileprivate var demands: Int
  }

  /// The result of one linearizable read of the archivers' keys.
  struct Observation {
    var revision: Int64
    /// Whether the holder's key has this term's lease.
    var isHolder: Bool
    var lineage: ArchiveLineage?
  }

  private static let maxComparisons = 8

  let policy: ArchivePolicy
  /// The term's watch begins after it.
  let start: HistoryPoint
  private(set) var phase = Phase.unaudited
  private(set) var status: ArchiveStatus
  /// The revisions up to this one are in the spool or in the archive, or else lost.
  private(set) var position: Int64
  /// For each spooled segment, its end and the moment up to which it has all writes.
  private(set) var unconfirmed: [(end: HistoryPoint, moment: Moment?)] = []
  /// The segments that the watch vouches for.
  private var own: Set<ArchiveEntry>
  private var ages: ArchiveAges
  /// How often a full backup has become necessary in this term.
  private var demands = 0
  private var snapshotRevision: Int64 = 0

  /// `spooled` is the last segment of this timeline that waits on the archiver's disk.
  init(
    timeline: Int64, term: Int64, policy: ArchivePolicy, reported: ArchiveStatus?, spooled: LinkedSegment?,
    at now: Duration
  ) {
    var status = ArchiveStatus()
    (status.timeline, status.revision) = (timeline, term - 1)
    if let reported, reported.timeline == timeline { status = reported }
    var start = HistoryPoint(revision: status.revision, anchor: status.anchor, digest: status.digest)
    own = []
    if let spooled, spooled.entry.last > start.revision { (start, own) = (spooled.end, [spooled.entry]) }
    (self.policy, self.status, self.start, position) = (policy, status, start, start.revision)
    ages = ArchiveAges(parsing: status.ages, at: now)
    if start.digest == nil { demandBackup() }
  }

  var baseline: Baseline { Baseline(position: position, uploaded: status.revision, demands: demands) }
  var hasDiverged: Bool { if case .diverged = phase { true } else { false } }
  private var verified: ArchiveEntry? { ArchiveEntry(name: status.verified, size: 0) }

  // MARK: - Changes

  mutating func recordSpooled(_ cut: ChangeRecorder.Cut) {
    precondition(cut.entry.first == position + 1, "a segment does not follow the one before it")
    position = cut.entry.last
    own.insert(cut.entry)
    unconfirmed.append((cut.end, cut.marks.last?.time))
  }

  /// Records that the first `count` of the unconfirmed segments are in the archive.
  mutating func confirmUploads(_ count: Int) {
    guard case .audited = phase, count > 0 else { return }
    for (end, moment) in unconfirmed.prefix(count) {
      (status.revision, status.anchor, status.digest) = (end.revision, end.anchor, end.digest ?? 0)
      if let moment, !status.auth.isEmpty { status.moment = moment.milliseconds }
    }
    unconfirmed.removeFirst(count)
    assert(status.revision <= position, "more is uploaded than was cut")
  }

  mutating func recordLoss(through revision: Int64) {
    precondition(revision >= position, "the position goes back")
    position = revision
    demandBackup()
  }

  /// The next watch verifies the history only up to `revision`, so nothing vouches for a snapshot beyond that.
  mutating func recordDisconnection(at revision: Int64) {
    if exchange(&snapshotRevision, with: 0) > revision { demandBackup() }
  }

  mutating func recordDivergence() { phase = .diverged }

  /// Returns whether the term goes on. `watched` is the revision that the watch had reached before the read.
  mutating func observe(_ store: Observation, after watched: Int64) -> Bool {
    // A predecessor that was paused may be the only one to notice two histories, and then abandons the timeline.
    let isAbandoned = store.lineage.map { $0.timeline != status.timeline } ?? false
    if store.revision < watched || (store.isHolder && isAbandoned) { recordDivergence() }
    return store.isHolder && !hasDiverged
  }

  // MARK: - Audits

  /// Returns the objects to compare with the store's history: the last of each chain that another archiver has written.
  func foreignEnds(in catalog: ArchiveCatalog) -> [ArchiveEntry] {
    // The watch verifies the history up to the reported revision, unless the report has no digest.
    var floor = status.anchor > 0 ? status.revision : 0
    if case .audited(let through, _) = phase { floor = through }
    let recent = catalog.history(of: status.timeline).filter { $0.last > floor }
    let foreign = recent.filter { $0.kind == .changes && !own.contains($0) }
    // The spool's last segment was written by an earlier term, so it stands for those before it.
    let continued = Set((foreign + own.filter { $0.last == start.revision }).map { $0.first - 1 })
    let covered = max(foreign.last?.last ?? 0, snapshotRevision)
    let backups = recent.filter { $0.kind == .backup && $0.last > covered && $0.name != status.verified }
    return (foreign.filter { !continued.contains($0.last) } + backups).suffix(Self.maxComparisons)
  }

  /// `catalog` includes the spool, and `matches` are the results for its `foreignEnds`.
  mutating func audit(
    _ catalog: ArchiveCatalog, listedAfter baseline: Baseline, matches: [HistoryMatch], at now: Duration
  ) {
    guard !hasDiverged, !matches.contains(.different) else { return recordDivergence() }
    phase = .audited(through: baseline.uploaded, due: now + ArchivePolicy.auditInterval)
    own = own.filter { $0.last > baseline.uploaded }
    ages.observe(catalog, own: status.timeline, at: now)
    let isComplete = catalog.spans(of: status.timeline).contains { $0.lastRevision >= baseline.position }
    if !isComplete || matches.contains(.unknown) { demandBackup() }
  }

  /// Returns what a new timeline must record before its first full backup.
  func missingBranches(in catalog: ArchiveCatalog) -> [BranchRecord] {
    let timeline = status.timeline
    guard verified == nil, catalog.entries(.backup, of: timeline).isEmpty else { return [] }
    return catalog.timelines.compactMap { other in
      guard other != timeline, catalog.branch(timeline, after: other) == nil,
        catalog.branch(other, after: timeline) == nil, let end = catalog.history(of: other).last
      else { return nil }
      return BranchRecord(timeline: timeline, earlier: other, revision: end.last)
    }
  }

  /// An audit precedes each full backup. `auth` is the store's state of users and roles, if that is known.
  func isAuditDue(auth: String?, at now: Duration) -> Bool {
    guard case .audited(_, let due) = phase else { return true }
    return now >= due || needsBackup(auth: auth, at: now)
  }

  // MARK: - Full backups

  /// The wall clock can only bring a backup forward, as after days on which no archiver counted the time.
  func isBackupDue(auth: String?, at now: ClockReading) -> Bool {
    needsBackup(auth: auth, at: now.uptime) || verified.map { now.wall - $0.time >= policy.every } == true
  }

  /// One is needed after the interval, after a gap, and after a change of users or roles, which no watch shows.
  private func needsBackup(auth: String?, at now: Duration) -> Bool {
    guard let verified, !status.auth.isEmpty, auth ?? status.auth == status.auth else { return true }
    return ages.age(of: verified, at: now) >= policy.every
  }

  /// The demand is in the status, so that it outlasts the term.
  mutating func demandBackup() { (status.auth, demands) = ("", demands + 1) }

  mutating func recordSnapshot(at revision: Int64) { snapshotRevision = revision }

  /// Records a backup that was read back, which an earlier term may have made.
  mutating func recordVerified(_ backup: ArchiveEntry, at now: Duration) {
    precondition(
      backup.kind == .backup && backup.timeline == status.timeline, "it is not a backup of this term")
    status.verified = backup.name
    ages.record(backup.last, of: backup.timeline, at: now)
  }

  /// Records a verified backup of this term. It meets only the demands from before its snapshot.
  mutating func recordBackup(_ backup: ArchiveEntry, begunAfter baseline: Baseline, auth: String) {
    precondition(backup.name == status.verified, "the backup was not read back")
    status.moment = backup.time.milliseconds
    if baseline.demands == demands { status.auth = auth }
  }

  // MARK: - Retention and reports

  /// Returns nil unless the timeline is this store's, and has a verified backup in this archive.
  mutating func retention(of catalog: ArchiveCatalog, at now: Duration) -> RetentionPlan? {
    guard case .audited = phase, let verified, catalog.history(of: status.timeline).contains(verified) else {
      return nil
    }
    ages.observe(catalog, own: status.timeline, at: now)
    return RetentionPlan(catalog: catalog, ages: ages, verified: verified, keep: policy.keep, now: now)
  }

  /// The random `nonce` makes the report an anchor of the history.
  func report(problem: String, nonce: UInt64, at now: Duration) -> ArchiveStatus {
    var report = status
    (report.problem, report.nonce, report.ages) = (problem, nonce, ages.encoded(at: now))
    return report
  }
}
