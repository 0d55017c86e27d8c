/// What the archivers' clocks showed along one timeline, near one moment.
///
/// The marks are ordered by revision, and are split into *passes* wherever the time goes back. For example:
///
///     revision   10     11     12   |  13     14     15     16
///     time      0:50   1:00   1:10  | 0:20   0:40   1:00   3:00
///
/// Only the second pass shows 3:00, so that is revision 16. Both show 1:00, and nothing says which clock was right, so
/// that moment has the choices 11 and 15. A clock that jumps over a moment does not show it, so one that is wrong by
/// a day for some seconds leaves the other moments as they are.
struct ClockHistory {
  private struct Sample {
    var time: Moment
    var revision: Int64
    var digest: UInt64?
    /// The last revision of its segment, which orders the marks of one revision.
    var source: Int64
  }

  /// A segment's marks are this near to its own date or to that of the one before it, unless the watch was behind.
  private static let window = Duration.seconds(60)
  /// A clock that was wrong at both ends of a segment may have been right in between. So if the segments with near
  /// dates do not show the moment, this many more are read on each side of the place where the dates pass it.
  private static let neighborCount = 50

  let timeline: Int64
  private let moment: Moment
  private let history: [ArchiveEntry]
  private var samples: [Sample] = []
  /// The ends of the segments that have been read.
  private var ends: [ArchiveEntry: HistoryPoint] = [:]
  private var asked: Set<ArchiveEntry> = []
  private var neighbors: [ArchiveEntry] = []
  /// The segments whose marks are still needed.
  private(set) var wanted: [ArchiveEntry] = []
  /// The wanted segments that could not be read, or whose marks of the moment were left out. Each may hide a pass.
  private(set) var unverified: [ArchiveEntry] = []

  init(_ catalog: ArchiveCatalog, timeline: Int64, around moment: Moment) {
    (self.timeline, self.moment, history) = (timeline, moment, catalog.history(of: timeline))
    let segments = history.filter { $0.kind == .changes }
    want(segments.prefix(1))
    for (index, segment) in segments.enumerated() {
      let pair = segments[index...].prefix(2)
      let isLastBefore =
        segment.time <= moment && !pair.dropFirst().contains { (segment.time...moment).contains($0.time) }
      if isLastBefore || max(segment.time - moment, moment - segment.time) <= Self.window { want(pair) }
      // The segments of two terms may be a little out of order without any wrong clock.
      if isLastBefore, let next = pair.dropFirst().first,
        next.time > moment || segment.time - next.time > Self.window
      {
        neighbors += segments[..<index].suffix(Self.neighborCount)
        neighbors += segments[(index + 2)...].prefix(Self.neighborCount)
      }
    }
  }

  private mutating func want(_ segments: some Sequence<ArchiveEntry>) {
    for segment in segments where asked.insert(segment).inserted { wanted.append(segment) }
  }

  /// `segment` is nil if it cannot be read. The replay reports that, if it needs the segment.
  mutating func record(_ segment: LinkedSegment?, for entry: ArchiveEntry) {
    if let index = wanted.firstIndex(of: entry) { wanted.remove(at: index) }
    if let segment { addMarks(of: segment, for: entry) } else { unverified.append(entry) }
    if wanted.isEmpty, !samples.contains(where: { isShown(by: $0.time) }) { want(neighbors) }
  }

  private mutating func addMarks(of segment: LinkedSegment, for entry: ArchiveEntry) {
    let marks = segment.marks.map {
      Sample(
        time: $0.time, revision: $0.revision, digest: segment.digest(at: $0.revision), source: entry.last)
    }
    // Of two segments with the same revisions, one may be a clone's. Only a digest lets the replay notice that.
    // Segments of 0.4.0 have none at all.
    let needsDigests =
      segment.content.provenance != nil && (segment.end.digest == nil || marks.contains { $0.digest == nil })
      && history.contains {
        $0.kind == .changes && $0 != entry && $0.first <= entry.last && $0.last >= entry.first
      }
    if !needsDigests || segment.end.digest != nil { ends[entry] = segment.end }
    samples += marks.filter { !needsDigests || $0.digest != nil }
    if needsDigests, marks.contains(where: { $0.digest == nil && isShown(by: $0.time) }) {
      unverified.append(entry)
    }
    if let ahead = segment.content.marks.last(where: { $0.time <= moment })?.revision, ahead > entry.last {
      want(history.filter { $0.kind == .changes && ($0.first...$0.last).contains(ahead) })
    }
  }

  /// Whether the timeline may have been running at the moment, if it has a target.
  var reachesMoment: Bool {
    history.suffix(2).contains { $0.time >= moment } || samples.contains { isShown(by: $0.time) }
  }

  private func isShown(by time: Moment) -> Bool {
    time <= moment && moment - time <= ChangeSegment.Mark.reach
  }

  private var passes: [[Sample]] {
    var passes: [[Sample]] = []
    for sample in samples.sorted(by: { ($0.revision, $0.source) < ($1.revision, $1.source) }) {
      if passes.last?.last.map({ sample.time < $0.time }) ?? true { passes.append([]) }
      passes[passes.count - 1].append(sample)
    }
    return passes
  }

  /// The states for which the moment may stand, in the order of the history. Empty if the timeline begins after it.
  var targets: [RestoreGoal.Target] {
    precondition(wanted.isEmpty, "some marks have not been read")
    let passes = passes
    let readings = passes.map { $0.last { $0.time <= moment } }
    guard let nearest = readings.compactMap({ $0?.time }).max() else {
      let first = target(from: nil, before: passes.first?.first, isInLastPass: true)
      return first.map { [$0] } ?? []
    }
    let showing = passes.indices.filter {
      readings[$0].map { $0.time == nearest || isShown(by: $0.time) } ?? false
    }
    var targets: [RestoreGoal.Target] = []
    var followsStep = false
    for (index, pass) in passes.enumerated() where index <= showing.last ?? 0 {
      // An earlier pass that was beyond the moment says that all later writes are too. It is overruled only if it was
      // far beyond, and a later one shows the moment.
      let next = pass.first { $0.time > moment }
      let contradicts = next.map { !isShown(by: nearest) || $0.time - moment <= Self.window } ?? false
      let following = passes.dropFirst(index + 1).first?.first
      if showing.contains(index) || contradicts,
        var target = target(
          from: readings[index] ?? next, before: next ?? following, isInLastPass: following == nil)
      {
        target.followsClockStep = followsStep
        targets = targets.filter { $0.revision != target.revision } + [target]
      }
      followsStep = followsStep || pass.contains { moment - $0.time <= Self.window }
    }
    return targets
  }

  /// The state after the last revision of an object that is dated no later than the moment.
  ///
  /// A segment that no mark or backup dates is chosen only if the user names it by its date and revision. The restore
  /// then repeats that date, and decides nothing by it.
  func target(atEndOf entry: ArchiveEntry) -> RestoreGoal.Target {
    RestoreGoal.Target(
      requested: moment, revision: entry.last, digest: ends[entry]?.digest,
      moment: entry.kind == .backup ? entry.time : lastTime(notBeyond: entry.last) ?? entry.time,
      backup: entry.kind == .backup ? entry : nil)
  }

  /// The last time up to the moment at which the store had no later revision. A segment's date does not say that,
  /// because the watch may have been behind.
  private func lastTime(notBeyond revision: Int64) -> Moment? {
    samples.filter { $0.time <= moment && $0.revision <= revision }.map(\.time).max()
      ?? history.last { $0.kind == .backup && $0.time <= moment && $0.last <= revision }?.time
  }

  /// An object's date also says that its revisions were committed by then, which may lead beyond the last mark.
  /// That holds only in the last pass, because an object is named after its writes, perhaps by the next pass's clock.
  private func target(from reading: Sample?, before next: Sample?, isInLastPass: Bool) -> RestoreGoal.Target?
  {
    let earlier = history.filter { $0.last <= next?.revision ?? .max }
    let objects = earlier.filter { $0.kind == .backup || ends[$0] != nil }
    let dated = objects.last {
      isInLastPass && $0.time <= moment && $0.time >= reading?.time ?? $0.time
        && $0.last > reading?.revision ?? 0 && lastTime(notBeyond: $0.last) != nil
    }
    let marked = reading.map {
      RestoreGoal.Target(requested: moment, revision: $0.revision, digest: $0.digest, moment: $0.time)
    }
    guard var target = dated.map(target(atEndOf:)) ?? marked else { return nil }
    target.isFinal = earlier.contains {
      $0.last == target.revision && $0.time >= moment && $0.time - moment <= Self.window
    }
    return target
  }
}
