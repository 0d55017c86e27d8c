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

  let timelines: [Int64]
  let branches: [BranchRecord]
  private let histories: [Int64: [ArchiveEntry]]

  init(_ entries: [ArchiveEntry], branches: [BranchRecord] = []) {
    histories = Dictionary(grouping: Set(entries), by: \.timeline).mapValues { $0.sorted() }
    timelines = histories.keys.sorted()
    self.branches = branches.sorted {
      ($0.timeline, $0.earlier, $0.revision) < ($1.timeline, $1.earlier, $1.revision)
    }
  }

  init(sizes: [String: Int], adding others: [ArchiveEntry] = []) {
    self.init(
      sizes.compactMap { ArchiveEntry(name: $0, size: $1) } + others,
      branches: sizes.keys.compactMap { BranchRecord(name: $0) })
  }

  /// Returns the objects of a timeline in the order of their last revisions.
  func history(of timeline: Int64) -> [ArchiveEntry] { histories[timeline] ?? [] }

  /// Returns them in the order of their first revisions.
  func entries(_ kind: ArchiveEntry.Kind, of timeline: Int64) -> [ArchiveEntry] {
    history(of: timeline).filter { $0.kind == kind }.sorted { $0.first < $1.first }
  }

  func branch(_ timeline: Int64, after earlier: Int64) -> BranchRecord? {
    branches.first { $0.timeline == timeline && $0.earlier == earlier }
  }

  package var spans: [Span] { timelines.flatMap(spans(of:)) }

  func spans(of timeline: Int64) -> [Span] {
    var spans: [Span] = []
    let segments = entries(.changes, of: timeline)
    for backup in entries(.backup, of: timeline) {
      if var span = spans.last, backup.last <= span.lastRevision {
        span.backups.append(backup.name)
        if backup.last == span.lastRevision { span.to = max(span.to, backup.time) }
        spans[spans.count - 1] = span
        continue
      }
      var span = Span(
        timeline: timeline, from: backup.time, to: backup.time, lastRevision: backup.last,
        backups: [backup.name])
      for segment in segments where segment.last > span.lastRevision {
        guard segment.first <= span.lastRevision + 1 else { break }
        (span.lastRevision, span.to) = (segment.last, segment.time)
      }
      spans.append(span)
    }
    return spans
  }
}
