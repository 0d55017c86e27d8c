internal import Host

/// Turns `--to`, `--timeline` and `--revision` into one place in the history, or refuses them with the choices.
///
/// The caller reads the `wanted` segments and records them until none is left, and then asks for the goal.
struct GoalSearch {
  private let catalog: ArchiveCatalog
  private let moment: Moment?
  private let timeline: Int64?
  private let revision: Int64?
  private let firstBackup: ArchiveEntry
  private var clocks: [ClockHistory] = []
  /// The readable objects whose `restoreFlags` were given, as a refusal advises.
  private var named: [ArchiveEntry] = []

  init(_ catalog: ArchiveCatalog, to moment: Moment?, timeline: Int64? = nil, revision: Int64? = nil)
    throws(CommandFailure)
  {
    (self.catalog, self.moment, self.timeline, self.revision) = (catalog, moment, timeline, revision)
    let oldest = (timeline.map { [$0] } ?? catalog.timelines).compactMap {
      catalog.entries(.backup, of: $0).first
    }
    guard let first = oldest.min(by: { $0.time < $1.time }) else {
      throw CommandFailure("there is no backup\(timeline.map { " of timeline \($0)" } ?? "") at this URL")
    }
    firstBackup = first
    if let moment {
      clocks = oldest.map { ClockHistory(catalog, timeline: $0.timeline, around: moment) }
      named = oldest.flatMap { catalog.history(of: $0.timeline) }
        .filter { $0.time == moment && $0.last == revision }
    } else if revision != nil {
      throw CommandFailure(
        "--revision chooses among the states of one moment, so it needs --to", status: .usage)
    }
  }

  var wanted: [ArchiveEntry] { clocks.flatMap(\.wanted) }

  mutating func record(_ segment: LinkedSegment?, for entry: ArchiveEntry) {
    if segment == nil { named.removeAll { $0 == entry } }
    for index in clocks.indices where clocks[index].timeline == entry.timeline {
      clocks[index].record(segment, for: entry)
    }
  }

  func goal() throws(CommandFailure) -> RestoreGoal {
    guard let moment else {
      if let timeline { return try goal(on: timeline, at: nil, passingOver: []) }
      return try goal(on: catalog.latestTimeline(), at: nil, passingOver: catalog.timelines)
    }
    if let entry = named.first,
      let clock = clocks.first(where: { clock in named.allSatisfy { $0.timeline == clock.timeline } })
    {
      var target = clock.target(atEndOf: entry)
      target.isFinal = true
      return try goal(on: entry.timeline, at: target, passingOver: [])
    }
    let begun = clocks.map { (clock: $0, targets: $0.targets) }.filter { !$0.targets.isEmpty }
    let running = begun.filter(\.clock.reachesMoment).map(\.clock.timeline)
    let rivals = catalog.withoutCopies(running)
    guard rivals.count <= 1 else {
      throw catalog.choice(among: rivals, because: "several timelines ran side by side at \(moment)")
    }
    // If no timeline was running at the moment, the replay of the last one before it reports where that one
    // ends.
    let candidates = begun.filter { rivals.isEmpty || rivals == [$0.clock.timeline] }
    guard let (clock, targets) = candidates.max(by: { $0.targets[0].moment < $1.targets[0].moment }) else {
      throw tooEarly(firstBackup)
    }
    let originals = catalog.originals(of: clock.timeline, at: moment)
    guard timeline != nil || originals.isEmpty else {
      throw catalog.choice(
        among: originals + [clock.timeline],
        because: "only timeline \(clock.timeline) has \(moment), and it may be a temporary copy")
    }
    let chosen = targets.filter { $0.revision == revision ?? $0.revision }
    guard chosen.count == 1 else {
      let reason =
        revision.map { "revision \($0) is not a state of \(moment)" }
        ?? "\(moment) is ambiguous, because an archiver's clock was set back, or an archiver was behind"
      let lines = targets.map { "\n  --revision \($0.revision)   when the clock showed \($0.moment)" }
      throw CommandFailure(
        "\(reason). Add one of these, of which the first is the earliest:\(lines.joined())")
    }
    var found = try goal(on: clock.timeline, at: chosen.first, passingOver: running)
    // A refusal would also block the usual remedy for a corrupt segment, which is to restore the moment before it.
    for entry in clock.unverified where revision == nil {
      found.warnings.append(
        "\(entry.name) cannot be read or verified. If an archiver's clock was set back, it may hold another state of \(moment). "
          + "Check that revision \(chosen[0].revision) has the data that you expect.")
    }
    return found
  }

  private func goal(on timeline: Int64, at target: RestoreGoal.Target?, passingOver others: [Int64])
    throws(CommandFailure) -> RestoreGoal
  {
    let backups = catalog.entries(.backup, of: timeline)
    var goal = RestoreGoal(
      timeline: timeline, target: target,
      bases: backups.filter { $0.last <= target?.revision ?? .max }.reversed())
    if let backup = target?.backup { goal.bases = [backup] }
    guard !goal.bases.isEmpty else { throw tooEarly(backups.first ?? firstBackup) }
    goal.warnings = others.filter { catalog.fate(of: timeline, after: $0) == .outlasted }.map {
      "timeline \($0) counts as a temporary copy, because timeline \(timeline) went on after it. For that one, pass --timeline."
    }
    for other in others where catalog.fate(of: other, after: timeline) == .superseded {
      goal.warnings.append(
        "timeline \(other) grew briefly after timeline \(timeline) had begun. For that one, pass --timeline.")
    }
    guard let target else { return goal }
    if target.requested - target.moment > ChangeSegment.Mark.reach {
      goal.warnings.append(
        "no archiver has recorded \(target.requested). This is the state of \(target.moment).")
    }
    if target.followsClockStep {
      goal.warnings.append(
        "an archiver's clock was set back before revision \(target.revision). The moment counts by its new time."
      )
    }
    return goal
  }

  private func tooEarly(_ first: ArchiveEntry) -> CommandFailure {
    CommandFailure(
      "no backup is that old. The first moment that can be restored is \(first.time) (--revision \(first.last))."
    )
  }
}

extension ArchiveEntry {
  /// The flags that lead to exactly its end. The date alone may stand for a later state, or for several.
  var restoreFlags: String { "--to \(time) --revision \(last)" }
}
