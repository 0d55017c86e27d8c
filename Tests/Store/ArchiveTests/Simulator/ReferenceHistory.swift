@testable import Archive

struct Violation: Error, CustomStringConvertible {
  var description: String
}

func check(_ condition: Bool, _ message: @autoclosure () -> String) throws {
  guard condition else { throw Violation(description: message()) }
}

/// What has really happened in a simulation, by the true time in milliseconds. Restores and deletions are held against it.
struct ReferenceHistory {
  /// Every reading of an archiver's wall clock.
  var readings: [(shown: Moment, time: Int64, cluster: SimulatedCluster)] = []
  /// The `--keep` of each timeline's cluster.
  var keep: [Int64: Duration] = [:]
  /// For each state, the first and the last time at which a store had it.
  private(set) var periods: [UInt64: ClosedRange<Int64>] = [:]
  private(set) var created: [ArchiveEntry: Int64] = [:]

  mutating func record(_ state: UInt64, at now: Int64) {
    periods[state] = (periods[state]?.lowerBound ?? now)...now
  }

  mutating func recordCreation(of entry: ArchiveEntry, at now: Int64) { created[entry] = now }

  func checkRestore(_ restored: SimulatedBucket.Restored, to target: Moment?, from bucket: SimulatedBucket)
    throws
  {
    guard let period = periods[restored.state] else {
      throw Violation(description: "no store had \(restored)")
    }
    guard let target else { return }
    try check(restored.moment <= target, "it reports a later moment: \(restored)")
    // The moment counts by the archivers' clocks, also where they were wrong. A name may ignore a step for a while.
    let times =
      readings.filter { (restored.moment...target).contains($0.shown) }.map(\.time)
      + created.filter { (restored.moment...target).contains($0.key.time) }.values
    try check(times.contains { $0 >= period.lowerBound }, "it has writes from after its moment: \(restored)")
    try check(
      times.contains { $0 <= period.upperBound }, "it lacks writes from before its moment: \(restored)")

    // If the archive has a mark of that moment by a right clock, no wrong clock may have any effect.
    let near = readings.filter {
      $0.shown.milliseconds == $0.time && (0...3000).contains(target.milliseconds - $0.time)
    }
    // A clone marks the same timeline. If a right clock dates the restore, only that store's marks can be better.
    // Nor can a clone's marks overrule the original's, whose history counts also by a wrong clock.
    let dating =
      near.first { $0.shown == restored.moment }
      ?? readings.first { $0.cluster.isOriginal && $0.shown == restored.moment }
    let source = dating?.cluster
    let right = Set(near.filter { source == nil || $0.cluster === source }.map(\.shown))
    let wrong = readings.filter { $0.shown.milliseconds != $0.time && right.contains($0.shown) }.map(\.shown)
    let marks = bucket.segments.values.filter { $0.entry.timeline == restored.goal.timeline }.flatMap(\.marks)
    guard let mark = marks.map(\.time).filter({ right.contains($0) && !wrong.contains($0) }).max() else {
      return
    }
    try check(
      period.overlaps(mark.milliseconds...target.milliseconds)
        || Self.isHandedOverInOrder(after: mark, to: restored, in: bucket),
      "a wrong clock has led to \(restored) of \(period)")
  }

  /// Whether `time` is the last mark of its term, and all marks from there to the restored one are later. A successor
  /// whose clock is behind by less than the takeover took then writes what a right clock would after a faster takeover.
  private static func isHandedOverInOrder(
    after time: Moment, to restored: SimulatedBucket.Restored, in bucket: SimulatedBucket
  ) -> Bool {
    let segments = bucket.segments.values.filter { $0.entry.timeline == restored.goal.timeline }
    guard let term = segments.filter({ $0.marks.contains { $0.time == time } }).map(\.term).min(),
      segments.filter({ $0.term == term }).max(by: { $0.entry < $1.entry })?.marks.last?.time == time
    else { return false }
    let later: [Moment] = segments.filter { $0.term > term }.flatMap(\.marks)
      .filter { $0.revision <= restored.revision }.map(\.time)
    return later.contains(restored.moment) && later.allSatisfy { $0 >= time }
  }

  func checkRestore(_ restored: SimulatedBucket.Restored, toEndOf entry: ArchiveEntry) throws {
    let isInTime = periods[restored.state]?.lowerBound ?? .max <= created[entry] ?? 0
    try check(
      restored.revision == entry.last && restored.moment <= entry.time && isInTime,
      "the end of \(entry.name) is restored as \(restored)")
  }

  /// The entry may go if an intact later backup is older than `--keep`, or the end of its whole timeline is.
  func checkDeletion(of entry: ArchiveEntry, for timeline: Int64, from bucket: SimulatedBucket, at now: Int64)
    throws
  {
    func isOld(_ other: ArchiveEntry) -> Bool {
      guard other.timeline == entry.timeline, let time = created[other], let keep = keep[entry.timeline]
      else { return false }
      return .milliseconds(now - time) >= keep
    }
    let isExpired =
      entry.timeline == timeline
      ? bucket.snapshots.keys.contains { $0.last > entry.last && isOld($0) }
      : created.keys.contains { $0.last >= entry.last && isOld($0) }
    try check(isExpired, "timeline \(timeline) deletes \(entry.name), which --keep promises")
  }
}
