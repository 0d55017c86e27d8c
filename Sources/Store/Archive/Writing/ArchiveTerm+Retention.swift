internal import BackupFile
internal import Host
internal import Logging

extension ArchiveTerm {
  func deleteExpired() async throws {
    var nextAttempt = Clocks.uptime
    while true {
      try await Task.sleep(for: policy.pace)
      if let due = retentionDue, Clocks.uptime >= due {
        retentionDue = nil
        try await problems.retrying("delete old backups", atLeastEvery: .seconds(600)) {
          try await applyRetention()
        }
      } else if problems.hasUploadRefusal, Clocks.uptime >= nextAttempt {
        // A full bucket takes no new backup until something is deleted.
        try? await applyRetention()
        nextAttempt = Clocks.uptime + policy.retentionInterval
      }
    }
  }

  private func applyRetention() async throws {
    let catalog = try await ArchiveCatalog(listing: archiver.archive.objects)
    guard let plan = state.retention(of: catalog, at: Clocks.uptime) else { return }
    try await shortenTimeline(plan)
    for timeline in plan.endedTimelines {
      var provenance: SegmentProvenance?
      if let last = catalog.history(of: timeline).last(where: { $0.kind == .changes }) {
        do { provenance = try await archiver.archive.segment(last).content.provenance } catch let problem
          as BackupProblem
        {
          archiver.logger.warning("\(last.name) \(problem)")
        }
      }
      try await archiver.delete(
        plan.expired(timeline: timeline, provenance: provenance), of: lineage, purpose: "retention")
    }
  }

  /// The oldest backup that stays must be intact, and an earlier term may have left one that is not.
  private func shortenTimeline(_ plan: RetentionPlan) async throws {
    for base in plan.bases(isSpaceShort: problems.hasUploadRefusal) {
      let expired = plan.expired(before: base)
      if expired.isEmpty { return }
      if base != plan.verified {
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
}
