internal import Host

/// Chooses the segments that lead from a full backup to a moment, and how much of each applies.
///
/// Invariant: no revision is applied that may have been committed after the target.
struct ReplayPlan {
  /// Nil for the latest moment.
  private let target: Moment?
  private let backups: [ArchiveEntry]
  private var remaining: ArraySlice<ArchiveEntry>
  /// Those that have the next revision.
  private var candidates: [ArchiveEntry] = []
  /// Why the last one of those could not be used.
  private var rejection: String?
  private var hasArrived: Bool
  /// The time of the last object that was applied completely.
  private var passed: Moment
  private(set) var revision: Int64
  /// The last time at which the store is known to have had no later revision.
  private(set) var moment: Moment

  init(_ catalog: ArchiveCatalog, from base: ArchiveEntry, to target: Moment?) {
    self.target = target
    backups = catalog.entries(.backup, of: base.timeline)
    remaining = catalog.entries(.changes, of: base.timeline)[...]
    (revision, moment, passed, hasArrived) = (base.last, base.time, base.time, base.time == target)
  }

  /// Returns nil at the target. Throws if that cannot be reached. `accept` or `reject` must follow a segment.
  mutating func next() throws(CommandFailure) -> ArchiveEntry? {
    guard !hasArrived else { return nil }
    while let segment = remaining.first, segment.first <= revision + 1 {
      candidates.append(remaining.removeFirst())
    }
    // Of two archivers, the earlier has the marks from when the writes happened.
    candidates = candidates.filter { $0.last > revision }.sorted { $0.time > $1.time }
    if let segment = candidates.popLast() { return segment }

    let later = backups.first { $0.last > revision }
    let gapEnd = [remaining.first.map { $0.first - 1 }, later?.last].compactMap { $0 }.min()
    let gap = gapEnd.map { "the archive has a gap: revisions \(revision + 1) to \($0) are missing." }
    guard let cause = rejection ?? gap ?? target.map({ "the archive ends before \($0)." }) else { return nil }
    throw CommandFailure(
      "\(cause)\nThe last moment before that which can be restored: --to \(passed)"
        + (later.map { "\nThe next full backup is from \($0.time)." } ?? ""))
  }

  mutating func reject(because cause: String) { rejection = cause }

  /// Advances `revision` to the last one of the segment that applies.
  mutating func accept(_ segment: ArchiveEntry, marks: [ChangeSegment.Mark]) {
    var (limit, marks) = (segment.last, marks)
    if let target, segment.time > target {
      marks.removeAll { $0.time > target }
      limit = marks.map(\.revision).max() ?? revision
      hasArrived = limit <= segment.last
    } else {
      (passed, hasArrived) = (max(passed, segment.time), segment.time == target)
    }
    revision = max(revision, min(limit, segment.last))
    for mark in marks where mark.revision <= revision { moment = max(moment, mark.time) }
    rejection = nil
  }
}
