import BackupFile
import Bytes

@testable import Archive

/// Carries out the decisions of the core, as `Archiver` and `ArchiveTerm` do. Each method is a step of one of their tasks.
final class SimulatedArchiver {
  private final class Term {
    var state: TermState
    var recorder: ChangeRecorder
    let lease: UInt64
    /// The next revision of the open watch.
    var watch: Int64?
    var lost: Int64?
    var mayCut = false
    var lastCut: Duration?
    var lastMark: (time: Moment, offset: Int64)?
    var backup: (entry: ArchiveEntry, baseline: TermState.Baseline, unsent: SimulatedBucket.Snapshot?)?
    var isRetentionDue = false
    var reportDue = Duration.zero

    var timeline: Int64 { state.status.timeline }

    init(_ state: TermState, _ recorder: ChangeRecorder, lease: UInt64) {
      (self.state, self.recorder, self.lease) = (state, recorder, lease)
    }
  }

  private unowned let world: ArchiveSimulation
  private unowned let cluster: SimulatedCluster
  private var term: Term?
  private var spool: [LinkedSegment] = []
  private var boot: Int64
  var pausedUntil: Int64 = 0
  var watchStalledUntil: Int64 = 0
  /// By how many milliseconds the wall clock is wrong, and until when.
  var clockError: (offset: Int64, until: Int64) = (0, 0)

  var isActive: Bool { term != nil }
  private var uptime: Duration { .milliseconds(world.now - boot) }

  init(of cluster: SimulatedCluster, in world: ArchiveSimulation) {
    (self.cluster, self.world, boot) = (cluster, world, world.now)
  }

  /// Whether the segment with this revision, which was committed by `time`, waits for its upload or is not overdue.
  func isAboutToUpload(_ revision: Int64, committedBy time: Int64) -> Bool {
    let isInTime = .milliseconds(world.now - max(time, watchStalledUntil)) <= cluster.policy.flush * 3
    return spool.first?.entry.first == revision || (isInTime && term?.state.position == revision - 1)
  }

  func crash(losingDisk: Bool) {
    (term, boot) = (nil, world.now)
    if losingDisk { spool = [] }
  }

  func disconnect() {
    guard let term else { return }
    term.watch = nil
    term.recorder.disconnect()
    term.state.recordDisconnection(at: term.recorder.buffer.end.revision)
  }

  /// One second. Tasks are skipped at random, so that they interleave in many ways.
  func step() throws {
    guard world.now >= pausedUntil else { return }
    if term == nil { try campaign() }
    for task in [follow, mark, cut, backUp, deleteExpired, reportIfDue] where world.random.chance(0.85) {
      guard let term else { break }
      try task(term)
      guard term.state.hasDiverged else { continue }
      world.reached.insert(.divergence)
      self.term = nil
      _ = try lineage(abandoning: term.timeline)
    }
    while let segment = spool.first, world.takesUploads {
      world.bucket.add(segment)
      // If the response is lost, the upload is repeated.
      if world.responds { spool.removeFirst() }
    }
  }

  private func readClocks() -> ClockReading {
    world.now += 2
    let wall = Moment(milliseconds: world.now + (world.now < clockError.until ? clockError.offset : 0))
    world.truth.readings.append((wall, world.now, cluster))
    return ClockReading(wall: wall, uptime: uptime)
  }

  private func lineage(abandoning abandoned: Int64? = nil) throws -> ArchiveLineage {
    let (known, clusterID) = (cluster.store.lineage, cluster.store.clusterID)
    if let known, known.clusterID == clusterID, known.timeline != abandoned { return known }
    let lineage = (known ?? ArchiveLineage(origin: "origin", clusterID: clusterID, timeline: 0))
      .branched(clusterID: clusterID, at: readClocks().wall, random: UInt16(world.random.below(1 << 16)))
    cluster.store.lineage = lineage
    world.truth.keep[lineage.timeline] = cluster.policy.keep
    try cluster.put([ArchiveLineage.key], lineage.encoded)
    return lineage
  }

  private func campaign() throws {
    guard cluster.store.holder?.expiry ?? 0 <= world.now else { return }
    let (lineage, lease) = (try lineage(), world.random.next())
    cluster.store.holder = (lease, world.now + 4000)
    try cluster.put([ArchiveRecords.holderKey], [])
    let state = TermState(
      timeline: lineage.timeline, term: cluster.store.revision, policy: cluster.policy,
      reported: cluster.store.status.map(ArchiveStatus.init(parsing:)),
      spooled: spool.filter { $0.entry.timeline == lineage.timeline }.max { $0.entry < $1.entry }, at: uptime)
    let recorder = ChangeRecorder(
      lineage, term: cluster.store.revision, policy: cluster.policy, after: state.start)
    term = Term(state, recorder, lease: lease)
  }

  // MARK: - Changes

  private func follow(_ term: Term) throws {
    if cluster.store.holder?.lease == term.lease { cluster.store.holder?.expiry = world.now + 4000 }
    if let revision = term.lost {
      guard term.recorder.buffer.completeCount == 0 else { return }
      term.recorder.skip(through: revision)
      term.state.recordLoss(through: revision)
      term.lost = nil
      try report(term)
    }
    guard world.now >= watchStalledUntil else { return }
    do {
      let first = try term.watch ?? term.recorder.resume()
      term.watch = max(first, cluster.store.revision + 1)
      for response in cluster.store.responses(
        from: first, through: cluster.store.revision, isSplit: world.random.chance(0.2))
      {
        if let ending = response.withUnsafeBytes({ term.recorder.receive($0) }) { throw ending }
        if world.strikes(.brokenWatch, 0.03) { return disconnect() }
      }
    } catch ChangeBuffer.Ending.diverged {
      term.state.recordDivergence()
    } catch ChangeBuffer.Ending.lost(let revision) {
      world.reached.insert(.lostHistory)
      term.recorder.disconnect()
      (term.watch, term.lost) = (nil, revision)
    }
  }

  private func mark(_ term: Term) throws {
    let store = TermState.Observation(
      revision: cluster.store.revision, isHolder: cluster.store.holder?.lease == term.lease,
      lineage: cluster.store.lineage)
    guard term.state.observe(store, after: term.recorder.buffer.end.revision) else { return self.term = nil }
    let (started, now) = (uptime, readClocks())
    term.recorder.mark(store.revision, readFrom: started, to: now)
    guard term.recorder.session != nil else { return }
    // If a step back leaves two marks in order, the clock counts as having shown its old time too.
    let offset = now.wall.milliseconds - world.now
    if let last = exchange(&term.lastMark, with: (now.wall, offset)), offset < last.offset,
      now.wall >= last.time
    {
      world.truth.readings.append((Moment(milliseconds: world.now + last.offset), world.now, cluster))
    }
  }

  private func cut(_ term: Term) throws {
    if !exchange(&term.mayCut, with: true), world.responds {
      for entry in term.state.foreignEnds(in: world.bucket.catalog()) where entry.kind == .changes {
        if try cluster.store.match(world.bucket.end(of: entry)) == .different {
          return term.state.recordDivergence()
        }
      }
    }
    guard term.recorder.isCutDue(at: uptime) else { return }
    if let last = exchange(&term.lastCut, with: uptime) {
      try check(uptime - last >= cluster.policy.flush, "a small segment is cut before the flush interval")
    }
    var cut = term.recorder.cut(at: readClocks())
    if term.recorder.session != nil, world.random.chance(world.hashRate) {
      let hashes = HashBudget.revisions(of: cut).compactMap(cluster.store.hash)
      cut.segment.provenance?.hashes = hashes
    }
    let segment = try LinkedSegment(cut.segment, as: cut.entry)
    try check(segment.end == cut.end, "a reader computes another digest for \(cut.entry.name)")
    world.truth.recordCreation(of: cut.entry, at: world.now)
    spool.append(segment)
    term.state.recordSpooled(cut)
  }

  // MARK: - Full backups and retention

  private func backUp(_ term: Term) throws {
    guard let (entry, baseline, unsent) = term.backup else { return try audit(term) }
    if let unsent {
      guard world.takesUploads else { return term.backup = nil }
      world.bucket.add(world.strikes(.corruption, 0.15) ? nil : unsent, as: entry)
      term.backup?.unsent = nil
    } else if world.responds {
      term.backup = nil
      guard verify(entry, term) else { return world.bucket.delete(entry) }
      term.state.recordBackup(entry, begunAfter: baseline, auth: "auth")
    }
  }

  private func verify(_ backup: ArchiveEntry, _ term: Term) -> Bool {
    guard world.bucket.snapshots[backup] != nil else { return false }
    term.state.recordVerified(backup, at: uptime)
    (term.isRetentionDue, term.reportDue) = (true, .zero)
    return true
  }

  private func audit(_ term: Term) throws {
    guard world.random.chance(0.4), term.state.isAuditDue(auth: "auth", at: uptime), world.responds else {
      return
    }
    let catalog = world.bucket.catalog(adding: spool.map(\.entry))
    let matches = try term.state.foreignEnds(in: catalog).map { entry in
      try cluster.store.match(spool.first { $0.entry == entry }?.end ?? world.bucket.end(of: entry))
    }
    term.state.audit(catalog, listedAfter: term.state.baseline, matches: matches, at: uptime)
    guard !term.state.hasDiverged, world.takesUploads else { return }
    world.bucket.branches += term.state.missingBranches(in: catalog)
    if let last = catalog.entries(.backup, of: term.timeline).last, last.name != term.state.status.verified,
      !verify(last, term)
    {
      term.state.demandBackup()
    }
    guard term.state.isBackupDue(auth: "auth", at: readClocks()) else { return }
    try report(term)
    try cluster.writeAsClients()
    let entry = ArchiveEntry(
      kind: .backup, timeline: term.timeline, time: term.recorder.date(at: readClocks()),
      first: cluster.store.revision, last: cluster.store.revision)
    term.backup = (entry, term.state.baseline, cluster.store.snapshot)
    term.state.recordSnapshot(at: entry.last)
    guard try lineage().timeline == term.timeline,
      try cluster.store.match(term.recorder.buffer.end) != .different
    else {
      return term.state.recordDivergence()
    }
    world.truth.recordCreation(of: entry, at: world.now)
  }

  private func deleteExpired(_ term: Term) throws {
    guard term.isRetentionDue || (world.isFull && world.random.chance(0.1)), world.responds else { return }
    term.isRetentionDue = false
    guard let plan = term.state.retention(of: world.bucket.catalog(), at: uptime) else { return }
    let base = plan.bases(isSpaceShort: world.isFull).first { world.bucket.snapshots[$0] != nil }
    var names = base.map(plan.expired(before:)) ?? []
    for timeline in plan.endedTimelines {
      let last = plan.catalog.history(of: timeline).last { $0.kind == .changes }
      names += plan.expired(
        timeline: timeline, provenance: last.flatMap { world.bucket.segments[$0]?.content.provenance })
    }
    try world.delete(world.responds ? names[...] : names.prefix(names.count / 2), for: term.timeline)
  }

  // MARK: - Status

  private func reportIfDue(_ term: Term) throws {
    term.state.confirmUploads(term.state.unconfirmed.count - spool.count)
    if uptime >= term.reportDue { try report(term) }
  }

  private func report(_ term: Term) throws {
    guard cluster.store.holder?.lease == term.lease else { return }
    let status = term.state.report(problem: "", nonce: world.random.next(), at: uptime).encoded
    (cluster.store.status, term.reportDue) = (status, uptime + cluster.policy.reportInterval)
    try cluster.put([ArchiveStatus.key], status)
  }
}
