internal import EtcdAPI
internal import FoundationEssentials
internal import Host
internal import Logging
internal import ObjectStorage
internal import Timing

/// Asks the store whether its history has what the archive has.
struct HistoryComparison: Sendable {
  let archiver: Archiver
  let records: ArchiveRecords
  let spool: SegmentSpool
  let lineage: ArchiveLineage

  /// Throws if the store or the archive cannot be reached.
  func match(_ entry: ArchiveEntry) async throws -> HistoryMatch {
    var point = HistoryPoint(revision: entry.last)
    do { point = try await end(of: entry) } catch {
      // One bad object must not hold up the full backup that makes it needless.
      _ = try await archiver.archive.objects.list(prefix: entry.name)
      archiver.logger.warning("cannot compare the store with an object: \(entry.name) \(error)")
    }
    return try await match(point)
  }

  func match(_ point: HistoryPoint) async throws -> HistoryMatch {
    let header = try await records.read(ArchiveRecords.holderKey).header
    guard header.clusterID == lineage.clusterID, header.revision >= point.revision else { return .different }
    guard point.digest != nil else { return .unknown }
    let feed = ChangeFeed(ChangeRecorder(lineage, term: 0, policy: archiver.settings.policy, after: point))
    let ending = try await withTimeout(.seconds(60), throwing: CommandFailure("the store's watch is silent"))
    {
      try await feed.watch(records.client, onlyVerifies: true)
    }
    switch ending {
    case .full: return .same
    case .diverged: return .different
    case .lost: return .unknown
    case .failed(let reason): throw CommandFailure("the store has ended a watch: \(reason)")
    }
  }

  private func end(of entry: ArchiveEntry) async throws -> HistoryPoint {
    guard entry.kind == .backup else {
      if let spooled = await spool.segment(entry) { return spooled.end }
      return try await archiver.archive.segment(entry).end
    }
    try archiver.createScratch(
      archiver.scratch, for: 2 * min(entry.size, 1 << 50), freeBytes: spool.freeBytes)
    defer { try? FileManager.default.removeItem(atPath: archiver.scratch) }
    _ = try await archiver.archive.unpack(entry, in: archiver.scratch)
    return try await BlockingThread.run { try ChangeReplay(directory: archiver.scratch).historyPoint() }
  }
}
