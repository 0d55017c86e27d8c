/// What an archiver may delete. No wall clock has a part in it: revisions give the order, and `ArchiveAges` the ages.
///
/// Invariant: every moment of the last `--keep` stays restorable, for each timeline by its own `--keep`.
struct RetentionPlan {
  let catalog: ArchiveCatalog
  let ages: ArchiveAges
  /// The archiver's last backup that was read back.
  let verified: ArchiveEntry
  let keep: Duration
  let now: Duration

  /// Returns the backups that are old enough to be the oldest one, the newest first. The verified one is among them
  /// only if space is short, because a restore could then not fall back on another.
  func bases(isSpaceShort: Bool) -> [ArchiveEntry] {
    catalog.entries(.backup, of: verified.timeline).reversed().filter {
      ($0.last < verified.last || (isSpaceShort && $0.name == verified.name))
        && ages.age(of: $0, at: now) >= keep
    }
  }

  /// Returns the names of what is not needed if `base`, one of `bases`, is intact.
  func expired(before base: ArchiveEntry) -> [String] {
    precondition(ages.age(of: base, at: now) >= keep && base.last <= verified.last, "the base is too young")
    return Self.deletionOrder(catalog.history(of: base.timeline).filter { $0.last < base.last })
  }

  /// The other timelines that have not grown for the time of `keep`. One that went on after the archiver's own had
  /// begun is never among them, because the archiver may then be that of its copy.
  var endedTimelines: [Int64] {
    catalog.timelines.filter {
      $0 != verified.timeline && catalog.fate(of: $0, after: verified.timeline)?.wentOn != true
        && silence(of: $0) >= keep
    }
  }

  /// Returns the names of all objects of one of `endedTimelines`, or none if its last segment asks for more time.
  func expired(timeline: Int64, provenance: SegmentProvenance?) -> [String] {
    precondition(timeline != verified.timeline, "an archiver deletes its own timeline")
    guard silence(of: timeline) >= .seconds(provenance?.keepSeconds ?? ArchivePolicy.defaultKeepSeconds)
    else {
      return []
    }
    let records = catalog.branches.filter { $0.timeline == timeline || $0.earlier == timeline }
    return Self.deletionOrder(catalog.history(of: timeline)) + records.map(\.name)
  }

  private func silence(of timeline: Int64) -> Duration {
    catalog.history(of: timeline).last.map { ages.age(of: $0, at: now) } ?? .zero
  }

  /// Backups come first, so that an interrupted deletion leaves none without its changes.
  private static func deletionOrder(_ entries: [ArchiveEntry]) -> [String] {
    (entries.filter { $0.kind == .backup } + entries.filter { $0.kind == .changes }).map(\.name)
  }
}
