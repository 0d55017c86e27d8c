internal import EtcdAPI
internal import FoundationEssentials
internal import Host
internal import Logging
internal import Synchronization

extension ArchiveTerm {
  /// A segment waits this long for the store's hashes. Later ones go into the next.
  private static let hashWait = Duration.milliseconds(300)

  private var session: Int? { feed.recorder.withLock { $0.session } }

  /// Returns when another archiver is elected or has abandoned the timeline, or the store has gone back.
  func recordMarks() async throws {
    while true {
      let (started, session, known) = (Clocks.uptime, session, feed.end.revision)
      if let (clusterID, store) = try? await records.observation(for: election.lease) {
        let (now, revision) = (ClockReading.now(), store.revision)
        guard clusterID == lineage.clusterID, state.observe(store, after: known) else { return }
        readManifest(after: revision)
        feed.recorder.withLock { if $0.session == session { $0.mark(revision, readFrom: started, to: now) } }
      }
      try await Task.sleep(for: policy.pace)
    }
  }

  private func readManifest(after revision: Int64) {
    guard let current = try? archiver.manifest(nil) else { return }
    feed.recorder.withLock { $0.observe(manifest: current, after: revision) }
  }

  /// Returns when the store has another history.
  func follow() async throws {
    var lastFailure = ""
    while true {
      switch try await feed.watch(records.client) {
      case .failed(let reason):
        state.recordDisconnection(at: feed.end.revision)
        if reason != lastFailure {
          archiver.logger.info("the watch has ended, and will be resumed: \(reason)")
        }
        lastFailure = reason
        try await Task.sleep(for: Self.tick)
      case .full:
        while feed.recorder.withLock({ $0.buffer.completeCount > 0 }) {
          try await Task.sleep(for: Self.tick / 10)
        }
      case .diverged:
        return state.recordDivergence()
      case .lost(let revision):
        while feed.end.revision > state.position { try await Task.sleep(for: Self.tick) }
        archiver.logger.warning(
          "the store no longer has the history that leads on from revision \(state.position), so a full backup follows"
        )
        feed.recorder.withLock { $0.skip(through: revision) }
        state.recordLoss(through: revision)
        // A successor must know of the demand for a backup before there is a segment from after the loss.
        await report()
      }
    }
  }

  /// Returns if the archive has another history, to which nothing may be added.
  func cutSegments() async throws {
    if await hasForeignEnd() { return state.recordDivergence() }
    while !state.hasDiverged {
      if feed.recorder.withLock({ $0.isCutDue(at: Clocks.uptime) }) {
        try await cutSegment()
      } else {
        try await Task.sleep(for: Self.tick)
      }
    }
  }

  private func cutSegment() async throws {
    let session = session
    var cut = feed.recorder.withLock { $0.cut(at: .now()) }
    readManifest(after: cut.entry.last)
    feed.recorder.withLock { $0.attachManifest(to: &cut) }
    if let session {
      let found = try await hashes(for: cut, in: session)
      cut.segment.provenance?.hashes = found
    }
    if knownLeases.count > Self.maxKnownLeases { knownLeases = [:] }
    let found = await records.timesToLive(of: cut.leases.filter { knownLeases[$0, default: 0] == 0 })
    knownLeases.merge(found) { $1 }
    for lease in cut.leases { cut.segment.leases[lease] = knownLeases[lease] }
    try await problems.retrying("save changes") { [cut] in try await spool.add(cut.segment, as: cut.entry) }
    state.recordSpooled(cut)
  }

  // MARK: - The store's hashes

  private func hashes(for cut: ChangeRecorder.Cut, in session: Int) async throws -> [SegmentProvenance
    .StoreHash]
  {
    if !isHashing, hashBudget.allowsHash(at: Clocks.uptime) {
      isHashing = true
      Task { [revisions = HashBudget.revisions(of: cut)] in await takeHashes(at: revisions, in: session) }
      let deadline = Clocks.uptime + Self.hashWait
      while isHashing, Clocks.uptime < deadline { try await Task.sleep(for: Self.tick / 10) }
    }
    return exchange(&hashes, with: []).filter { $0.session == session }.map(\.hash)
  }

  private func takeHashes(at revisions: [Int64], in session: Int) async {
    defer { isHashing = false }
    for revision in revisions where hashBudget.allowsHash(at: Clocks.uptime) {
      let started = Clocks.uptime
      let hash = try? await records.hash(at: revision)
      guard self.session == session else { return }
      hashBudget.recordHash(from: started, to: Clocks.uptime)
      if let hash { hashes.append((hash, session)) }
    }
  }
}
