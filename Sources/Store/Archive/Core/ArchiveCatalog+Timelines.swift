internal import Host

extension ArchiveCatalog {
  /// What became of a timeline after a later one had begun.
  enum Fate {
    /// It has not grown since, as after a restore or a rollback.
    case ended
    /// It grew only briefly, as when another master uploads its spool late, and the later one has run long since.
    case superseded
    /// Both have grown, as when a cluster runs beside its restored copy.
    case ranBeside
    /// It went on well past the end of the later one, which was therefore a temporary copy.
    case outlasted

    var wentOn: Bool { self != .ended }
    var isReplaced: Bool { self == .ended || self == .superseded }
  }

  /// A running archiver writes an object at least this often: after a report and the longest flush interval.
  static let longestPause = Duration.seconds(90)
  /// How long a timeline must run alone to supersede one that grew briefly after its start.
  private static let supersedingTime = Duration.seconds(3600)

  /// Returns nil unless `later` began after `timeline`.
  func fate(of timeline: Int64, after later: Int64) -> Fate? {
    let rest: [ArchiveEntry]
    if let record = branch(later, after: timeline) {
      rest = history(of: timeline).filter { $0.last > record.revision }
    } else if later > timeline, branch(timeline, after: later) == nil {
      // Release 0.4.0 wrote no records, but a timeline's number is the time of its start.
      rest = history(of: timeline).filter { $0.time.milliseconds > later }
    } else {
      return nil
    }
    guard let end = rest.last else { return .ended }
    let other = history(of: later)
    // Two clusters' clocks may differ, so the time for which each has run must say the same as the dates.
    let overrun = Self.runningTime(rest)
    let leadByDate: Duration = end.time - (other.last ?? end).time
    let leadByRunning: Duration = overrun - Self.runningTime(other)
    if min(leadByDate, leadByRunning) > Self.longestPause { return .outlasted }
    let lag = Duration.zero - max(leadByDate, leadByRunning)
    return overrun <= Self.longestPause && lag >= Self.supersedingTime ? .superseded : .ranBeside
  }

  /// Leaves out outages and large steps of the clock.
  private static func runningTime(_ entries: [ArchiveEntry]) -> Duration {
    zip(entries.dropFirst(), entries).map { $0.time - $1.time }
      .filter { max($0, .zero - $0) <= longestPause }.reduce(.zero, +)
  }

  /// Returns the timeline that has the cluster's latest state, and throws if that is open to doubt.
  func latestTimeline() throws(CommandFailure) -> Int64 {
    let open = withoutCopies(timelines).filter { timeline in
      !timelines.contains { fate(of: timeline, after: $0)?.isReplaced == true }
    }
    guard open.count == 1, let latest = open.first else {
      throw choice(among: open.isEmpty ? timelines : open, because: "several timelines ran side by side")
    }
    guard history(of: latest).contains(where: { $0.kind == .backup }) else {
      throw choice(among: timelines, because: "the newest timeline, \(latest), has no full backup")
    }
    return latest
  }

  /// Returns the revision that a restore of the latest moment reaches, if the objects are intact.
  package func latestRevision() throws -> Int64 {
    guard !timelines.isEmpty else { throw CommandFailure("it has no full backup") }
    return try spans(of: latestTimeline()).map(\.lastRevision).max() ?? 0
  }

  func withoutCopies(_ candidates: [Int64]) -> [Int64] {
    candidates.filter { timeline in !candidates.contains { fate(of: $0, after: timeline) == .outlasted } }
  }

  /// Returns the earlier timelines of which this one may have been a mere copy at the moment, even if retention has
  /// since deleted that moment from them.
  func originals(of timeline: Int64, at moment: Moment) -> [Int64] {
    timelines.filter { earlier in
      guard let outcome = fate(of: earlier, after: timeline), let end = history(of: earlier).last else {
        return false
      }
      return outcome == .outlasted || (outcome.wentOn && end.time >= moment)
    }
  }

  func choice(among candidates: [Int64], because reason: String) -> CommandFailure {
    let lines = candidates.flatMap(spans(of:)).map {
      "\n  --timeline \($0.timeline)   from \($0.from) to \($0.to), up to revision \($0.lastRevision)"
    }
    return CommandFailure("\(reason). Choose one:\(lines.joined())")
  }
}
