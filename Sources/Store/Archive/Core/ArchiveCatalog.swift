internal import Host

/// What an archive holds, by the names of its objects. Segments may overlap, as after a change of archiver.
package struct ArchiveCatalog: Sendable {
  /// A full backup and the changes that follow it without a gap. The property names are keys of `--output json`.
  package struct Span: Encodable, Equatable, Sendable {
    package var timeline: Int64
    package var from: Moment
    package var to: Moment
    package var lastRevision: Int64
    package var backups: [String]
  }

  /// In the order of their first revisions.
  let entries: [ArchiveEntry]

  init(_ entries: [ArchiveEntry]) {
    self.entries = entries.sorted { ($0.timeline, $0.first, $0.time) < ($1.timeline, $1.first, $1.time) }
  }

  init(sizes: [String: Int], adding others: [ArchiveEntry] = []) {
    self.init(sizes.compactMap { ArchiveEntry(name: $0, size: $1) } + others)
  }

  func entries(_ kind: ArchiveEntry.Kind, of timeline: Int64) -> [ArchiveEntry] {
    entries.filter { $0.kind == kind && $0.timeline == timeline }
  }

  package var spans: [Span] {
    var spans: [Span] = []
    for backup in entries where backup.kind == .backup {
      if var span = spans.last, span.timeline == backup.timeline, backup.last <= span.lastRevision {
        span.backups.append(backup.name)
        span.to = max(span.to, backup.time)
        spans[spans.count - 1] = span
        continue
      }
      var span = Span(
        timeline: backup.timeline, from: backup.time, to: backup.time, lastRevision: backup.last,
        backups: [backup.name])
      for segment in entries(.changes, of: backup.timeline) where segment.last > span.lastRevision {
        guard segment.first <= span.lastRevision + 1 else { break }
        (span.lastRevision, span.to) = (segment.last, max(span.to, segment.time))
      }
      spans.append(span)
    }
    return spans
  }

  /// Returns the full backups from which a restore can start, the best one first. There is at least one.
  func bases(for moment: Moment?, timeline wanted: Int64?) throws(CommandFailure) -> [ArchiveEntry] {
    let backups = entries.filter { $0.kind == .backup && $0.timeline == wanted ?? $0.timeline }
    guard let oldest = backups.map(\.time).min() else {
      throw CommandFailure("there is no backup\(wanted.map { " of timeline \($0)" } ?? "") at this URL")
    }
    let early = backups.filter { $0.time <= moment ?? $0.time }
    guard let timeline = early.last?.timeline else {
      throw CommandFailure("no backup is that old. The first moment that can be restored is \(oldest).")
    }
    if wanted == nil, moment == nil, let newest = entries.last?.timeline, newest > timeline {
      throw CommandFailure(
        "the newest timeline, \(newest), has no full backup. For the one before it, pass --timeline \(timeline)."
      )
    }
    // A timeline's number is the time of its start.
    if wanted == nil,
      let other = entries.last(where: { $0.timeline < timeline && $0.time.milliseconds > timeline })
    {
      throw CommandFailure(
        "timeline \(other.timeline) went on after timeline \(timeline) had begun, as when a cluster runs beside its "
          + "restored copy. Choose one with --timeline.")
    }
    return early.filter { $0.timeline == timeline }.reversed()
  }

  /// Returns the backups from which every moment of the `retention` before `now` can be restored, the newest first.
  /// None follows `verified`.
  func retentionBases(upTo verified: ArchiveEntry, retention: Duration, at now: Moment) -> [ArchiveEntry] {
    let backups = entries(.backup, of: verified.timeline)
    guard let index = backups.firstIndex(where: { $0.name == verified.name }) else { return [] }
    return backups[...index].filter { now - $0.time >= retention }.reversed()
  }

  /// Returns what is not needed if `base`, one of `retentionBases`, is intact. Backups come first, so that an
  /// interrupted deletion leaves none without its changes.
  func expired(before base: ArchiveEntry, retention: Duration, at now: Moment) -> [ArchiveEntry] {
    func isOld(_ entry: ArchiveEntry) -> Bool { now - entry.time >= retention }
    let live = Set(entries.filter { !isOld($0) }.map(\.timeline))
    let expired = entries.filter {
      guard $0.timeline == base.timeline else {
        return $0.timeline < base.timeline && !live.contains($0.timeline)
      }
      return $0.last <= base.last && $0.time < base.time
    }
    return expired.filter { $0.kind == .backup } + expired.filter { $0.kind == .changes }
  }
}
