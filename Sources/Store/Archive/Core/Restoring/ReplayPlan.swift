internal import Host

/// Chooses the segments that lead from a full backup to a goal, how much of each applies, and what checks the result.
///
/// For example, from a backup at revision 10 to revision 25, it reads the segment 5–20, compares the digests at 10, and
/// applies 11–20. It does the same with 21–30 up to 25, and ends with the store's last hash up to that revision.
///
/// Invariant: the keyspace is at `revision` of one history. Where digests cannot show that two pieces fit, as after a
/// compaction, a later hash of the store must. Only what follows a segment of release 0.4.0 is exempt.
struct ReplayPlan {
  enum Step {
    /// The next of `segments`. `record` must follow.
    case read(ArchiveEntry)
    case apply(LinkedSegment, through: Int64, compactingTo: Int64)
    /// The keyspace must have this hash, if there is one. If the goal was not reached, `refusal` follows that check,
    /// because its advice holds only for a keyspace that passes.
    case finish(SegmentProvenance.StoreHash?, refusal: CommandFailure?)
  }

  /// History is kept for the next hash, as the store kept it, but no more than this if none comes.
  private static let maxUnhashedBytes = 2 << 30

  /// All segments that the plan may read, in that order.
  let segments: [ArchiveEntry]
  private let base: ArchiveEntry
  private let target: RestoreGoal.Target?
  private let history: [ArchiveEntry]
  private(set) var readCount = 0
  private var candidates: [LinkedSegment] = []
  private var rejections: [(entry: ArchiveEntry, cause: String)] = []
  private var digest: UInt64?
  private var compactRevision: Int64
  private var hash: SegmentProvenance.StoreHash?
  private var unhashedBytes = 0
  /// The last place at which two pieces were joined without digests, and `passed` at the first that no hash covers.
  private var unproven: (revision: Int64, passed: ArchiveEntry)?
  private var hasOldSegments = false
  /// The term of the first segment that was applied.
  private var firstTerm: Int64?
  /// Whether an earlier term has another history than the backup, which may then be a clone's. If the plan fails, one
  /// from the backup before may succeed.
  private(set) var isBaseSuspect = false
  /// The last object that was applied completely.
  private var passed: ArchiveEntry
  private(set) var revision: Int64
  /// The last time at which the store is known to have had no later revision.
  private(set) var moment: Moment

  /// `digest` and `compactRevision` are those of the backup's keyspace.
  init(
    _ catalog: ArchiveCatalog, to goal: RestoreGoal, from base: ArchiveEntry, digest: UInt64?,
    compactRevision: Int64
  ) {
    precondition(goal.bases.contains(base), "the backup does not precede the goal")
    (self.base, target, history) = (base, goal.target, catalog.history(of: base.timeline))
    segments = catalog.entries(.changes, of: base.timeline).filter {
      $0.last > base.last && $0.first - 1 <= goal.target?.revision ?? .max
    }
    (self.digest, self.compactRevision) = (digest, compactRevision)
    (revision, moment, passed) = (base.last, base.time, base)
  }

  /// The last object so far at whose end a restore can stop.
  var lastGood: ArchiveEntry { doubt?.passed ?? passed }

  mutating func record(_ result: Result<LinkedSegment, CommandFailure>) {
    switch result {
    case .success(let segment):
      precondition(segment.entry == segments[readCount], "another segment was read than was asked for")
      candidates.append(segment)
    case .failure(let failure): rejections.append((segments[readCount], failure.description))
    }
    readCount += 1
  }

  mutating func next() -> Step {
    let hasArrived = revision == target?.revision
    dropUnfitCandidates()
    if hasArrived, target?.isFinal == true || !candidates.isEmpty { return finish() }
    if readCount < segments.count, segments[readCount].first <= revision + 1 {
      return .read(segments[readCount])
    }
    if let segment = bestCandidate { return advance(with: segment) }

    let later = history.filter { $0.last > revision }
    let gap = later.map { $0.kind == .backup ? $0.last : $0.first - 1 }.min().map {
      "the archive has a gap: revisions \(revision + 1) to \($0) are missing."
    }
    let end = target.map { "the archive ends before \($0.requested)." }
    guard let cause = rejections.last?.cause ?? gap ?? end else { return finish() }
    return refuse(cause, lastGood: lastGood)
  }

  /// Returns the error for a keyspace that does not have the hash of `finish`.
  func mismatch(with hash: SegmentProvenance.StoreHash) -> CommandFailure {
    CommandFailure(
      "the restored data differs from the store's own hash of revision \(hash.revision), so it is not used.\n"
        + "Try an earlier moment. The full backup alone is \(base.restoreFlags)\(nextBackupLine)")
  }

  private mutating func dropUnfitCandidates() {
    rejections.removeAll { [revision] in $0.entry.last <= revision }
    for segment in exchange(&candidates, with: []) where segment.entry.last > revision {
      if match(segment) == .different {
        if segment.term < firstTerm ?? .max { isBaseSuspect = true }
        let cause =
          "is of another history than revision \(revision), as after a rollback of the store's disks."
        rejections.append((segment.entry, "\(segment.entry.name) \(cause)"))
      } else {
        candidates.append(segment)
      }
    }
  }

  private func match(_ segment: LinkedSegment) -> HistoryMatch {
    HistoryMatch(segment.digest(at: revision), digest)
  }

  /// If histories fork, the earliest term counts, because a clone's archiver is elected after the original's. Of the
  /// segments that agree with that one, the shortest is taken, so that no manifest is passed over.
  private var bestCandidate: LinkedSegment? {
    let linked = candidates.filter { match($0) == .same }
    let usable = linked.isEmpty ? candidates : linked
    guard let senior = usable.min(by: { $0.term < $1.term }) else { return nil }
    return usable.filter {
      $0.entry.last <= senior.entry.last
        && HistoryMatch($0.end.digest, senior.digest(at: $0.entry.last)) != .different
    }.min { $0.entry < $1.entry }
  }

  private mutating func advance(with segment: LinkedSegment) -> Step {
    let last = min(segment.entry.last, target?.revision ?? .max)
    assert(last > revision && segment.entry.first <= revision + 1, "the segment lacks the next revision")
    if match(segment) == .unknown { unproven = (revision, lastGood) }
    (revision, digest) = (last, segment.digest(at: last))
    firstTerm = firstTerm ?? segment.term
    if last == segment.entry.last { passed = segment.entry }
    moment = segment.marks.last { $0.revision > base.last && $0.revision <= last }?.time ?? moment

    let provenance = segment.content.provenance
    hasOldSegments = hasOldSegments || provenance == nil
    unhashedBytes += segment.content.responses.count
    for found in provenance?.hashes ?? [] where found.revision > hash?.revision ?? base.last {
      guard found.revision <= last, found.compactRevision >= compactRevision,
        found.compactRevision <= found.revision
      else { continue }
      (hash, compactRevision, unhashedBytes) = (found, found.compactRevision, 0)
    }
    if provenance == nil || unhashedBytes > Self.maxUnhashedBytes { (hash, compactRevision) = (nil, last) }
    if hasOldSegments { unproven = nil }
    return .apply(segment, through: last, compactingTo: compactRevision)
  }

  /// The unproven join, unless the hash covers it.
  private var doubt: (revision: Int64, passed: ArchiveEntry)? {
    unproven.flatMap { $0.revision < hash?.revision ?? 0 ? nil : $0 }
  }

  private mutating func finish() -> Step {
    if let doubt {
      return refuse(
        "nothing shows that the changes after revision \(doubt.revision) continue those before it.",
        lastGood: doubt.passed)
    }
    guard HistoryMatch(target?.digest, digest) != .different else {
      return refuse("two stores have written revision \(revision) of this timeline.", lastGood: base)
    }
    moment = target?.moment ?? moment
    return .finish(hash, refusal: nil)
  }

  private func refuse(_ cause: String, lastGood: ArchiveEntry) -> Step {
    let refusal = CommandFailure(
      "\(cause)\nThe last moment before that which can be restored: \(lastGood.restoreFlags)\(nextBackupLine)"
    )
    return .finish(hash, refusal: refusal)
  }

  private var nextBackupLine: String {
    let later = history.first { $0.kind == .backup && $0.last > revision }
    return later.map { "\nThe next full backup is from \($0.time) (--revision \($0.last))." } ?? ""
  }
}
