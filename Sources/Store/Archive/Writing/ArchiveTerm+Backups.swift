internal import BackupFile
internal import DequeModule
internal import FoundationEssentials
internal import Host
internal import ObjectStorage
internal import Snapshots
internal import Synchronization
internal import Timing

extension ArchiveTerm {
  private var comparison: HistoryComparison {
    HistoryComparison(archiver: archiver, records: records, spool: spool, lineage: lineage)
  }

  // MARK: - Audits

  /// A short audit before the term's first segment. Listing a week's objects would delay that, so it lists only those
  /// whose date begins like that of the last report, which are at most 10^7 ms, or three hours, of them.
  func hasForeignEnd() async -> Bool {
    let prefix = "\(lineage.timeline)-\(String(state.status.moment).dropLast(7))"
    let (findings, continuation) = AsyncStream.makeStream(of: HistoryMatch.self)
    // It is not a child task, because a mount that hangs would not let that end.
    let search = Task {
      defer { continuation.finish() }
      let catalog = ArchiveCatalog(sizes: try await archiver.archive.objects.list(prefix: prefix))
      for entry in state.foreignEnds(in: catalog) where entry.kind == .changes {
        continuation.yield(try await comparison.match(entry))
      }
    }
    defer { search.cancel() }
    let result = try? await withTimeout(.seconds(15), throwing: CancellationError()) {
      await findings.contains(.different)
    }
    return result == true
  }

  private func audit() async throws -> ArchiveCatalog {
    let (baseline, spooled) = (state.baseline, await spool.entries)
    let sizes = try await problems.retrying("list the archive") {
      try await archiver.archive.objects.list(prefix: "")
    }
    let catalog = ArchiveCatalog(sizes: sizes, adding: Array(spooled))
    var matches: [HistoryMatch] = []
    for entry in state.foreignEnds(in: catalog) {
      matches.append(
        try await problems.retrying("compare the archive with the store") {
          try await comparison.match(entry)
        })
    }
    state.audit(catalog, listedAfter: baseline, matches: matches, at: Clocks.uptime)
    guard !state.hasDiverged else { return catalog }
    // Abandoned uploads may take the space that the next backup needs.
    let others = catalog.timelines.filter { $0 != lineage.timeline }
    let abandoned = sizes.keys.filter { Archiver.isAbandonedUpload($0, sparing: others, at: .now()) }
    try? await archiver.delete(abandoned, of: lineage, purpose: "audit")
    for record in state.missingBranches(in: catalog) {
      try await problems.retrying("begin a timeline") { try await archiver.upload(record, of: lineage) }
    }
    return catalog
  }

  // MARK: - Full backups

  /// Returns when the store has another history.
  func makeBackups() async throws {
    while !state.hasDiverged {
      let last = try await audit().entries(.backup, of: lineage.timeline).last
      guard !state.hasDiverged else { return }
      var verdict = Archiver.Verdict.intact
      // The last backup is unverified if its archiver ended between the upload and the report.
      if let last, last.name != state.status.verified { verdict = try await verify(last) }
      if verdict != .intact { state.demandBackup() }
      var auth = try? await records.authState()
      if state.isBackupDue(auth: auth, at: .now()) {
        try await problems.retrying("make a full backup", atLeastEvery: .seconds(120)) {
          try await makeBackup()
        }
      }
      guard !state.hasDiverged else { return }
      // It is read again, because a server that has returned wrong bytes for a while must not cost a good backup.
      if let last, verdict == .corrupt, try await archiver.verify(last, spool) == .corrupt {
        try? await archiver.archive.objects.delete(last.name)
      }
      repeat {
        try await Task.sleep(for: min(policy.flush, .seconds(5)))
        auth = try? await records.authState()
      } while !state.isAuditDue(auth: auth, at: Clocks.uptime)
    }
  }

  private func makeBackup() async throws {
    let (baseline, auth) = (state.baseline, try await records.authState())
    guard let backup = try await uploadSnapshot() else { return state.recordDivergence() }
    let verdict = try await verify(backup)
    guard verdict == .intact else {
      try? await archiver.archive.objects.delete(backup.name)
      let fault = verdict == .corrupt ? "has returned other bytes than" : "does not return what"
      throw CommandFailure("\(archiver.archive.url) \(fault) it was sent")
    }
    state.recordBackup(backup, begunAfter: baseline, auth: auth)
  }

  /// Returns nil if the snapshot may be of another history than the timeline.
  private func uploadSnapshot() async throws -> ArchiveEntry? {
    defer { try? FileManager.default.removeItem(atPath: archiver.scratch) }
    try await archiver.prepareBackup(of: lineage, records.client, freeBytes: spool.freeBytes)
    // With a recent anchor, no compaction has removed the history from which a restore takes the snapshot's digest.
    await report()
    let snapshot = try await SnapshotSave.run(to: archiver.scratch + "/snapshot", from: archiver.store)
    state.recordSnapshot(at: snapshot.revision)
    let entry = ArchiveEntry(
      kind: .backup, timeline: lineage.timeline, time: feed.recorder.withLock { $0.date(at: .now()) },
      first: snapshot.revision, last: snapshot.revision)
    guard try await records.lineage() == lineage, try await comparison.match(feed.end) != .different else {
      return nil
    }
    return try await archiver.upload(snapshot: snapshot.file, as: entry)
  }

  private func verify(_ backup: ArchiveEntry) async throws -> Archiver.Verdict {
    let verdict = try await archiver.verify(backup, spool)
    guard verdict == .intact else { return verdict }
    verdicts.record(verdict, of: backup.name, at: Clocks.uptime)
    try? await archiver.onBackup(records.client, backup.time)
    state.recordVerified(backup, at: Clocks.uptime)
    // The next report comes within a second, and should name the new backup before the old ones go.
    retentionDue = retentionDue ?? Clocks.uptime + .seconds(1)
    return verdict
  }
}
