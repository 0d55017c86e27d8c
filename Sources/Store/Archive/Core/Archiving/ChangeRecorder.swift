/// Decides what goes into each segment: the watch's events, the marks that date them, the manifest and the provenance.
///
/// Invariant: all that a segment has is of the history of its events. So a mark or a hash counts only while the watch
/// follows the store, and the marks that were ahead of a watch are dropped with its connection.
struct ChangeRecorder: Sendable {
  /// A segment that still lacks what only the store can tell: its hashes, and the leases' times to live.
  struct Cut: Sendable {
    var entry: ArchiveEntry
    var segment: ChangeSegment
    var leases: Set<Int64>
    var end: HistoryPoint

    var marks: [ChangeSegment.Mark] { segment.marks.filter { $0.revision <= end.revision } }
  }

  private static let maxMarks = 3600
  /// Marks are about this far apart, so a smaller step is within their precision.
  private static let smallestStep = Duration.seconds(1)

  private let timeline: Int64
  private let term: Int64
  private let policy: ArchivePolicy
  private var marks: [ChangeSegment.Mark] = []
  private var lastMarked: ClockReading?
  private var nextCut = Duration.zero
  private(set) var buffer: ChangeBuffer
  private(set) var manifest = ManifestTracker()
  private var disconnections = 0

  /// `term` is the revision of the archiver's election.
  init(_ lineage: ArchiveLineage, term: Int64, policy: ArchivePolicy, after point: HistoryPoint) {
    (timeline, self.term, self.policy) = (lineage.timeline, term, policy)
    buffer = ChangeBuffer(clusterID: lineage.clusterID, after: point)
  }

  // MARK: - The watch

  /// A response of the store is of the buffer's history if this was the same, and not nil, before and after the call.
  var session: Int? { buffer.state == .following || buffer.state == .paused ? disconnections : nil }

  mutating func resume() throws(ChangeBuffer.Ending) -> Int64 { try buffer.resume() }

  mutating func receive(_ message: UnsafeRawBufferPointer) -> ChangeBuffer.Ending? { buffer.receive(message) }

  mutating func disconnect() {
    buffer.disconnect()
    disconnections += 1
    marks.removeAll { [end = buffer.end] in $0.revision > end.revision }
  }

  /// Goes on after revisions that are lost. All before them must have been cut.
  mutating func skip(through revision: Int64) {
    precondition(buffer.completeCount == 0 && revision >= buffer.end.revision, "changes would be dropped")
    buffer = ChangeBuffer(clusterID: buffer.clusterID, after: HistoryPoint(revision: revision))
    marks = []
  }

  // MARK: - Marks

  /// The manifest was read after `revision`, so it has every key with which that is encrypted.
  mutating func observe(manifest current: [UInt8], after revision: Int64) {
    manifest.observe(current, after: max(revision, term))
  }

  /// Records a linearizable read that began at the uptime `started`. A slow one, as of a process that was paused,
  /// would put a late time on an old revision, which a restore takes for a step of the clock.
  mutating func mark(_ revision: Int64, readFrom started: Duration, to now: ClockReading) {
    guard session != nil, !manifest.isPending, marks.count < Self.maxMarks,
      now.uptime - started < ChangeSegment.Mark.reach
    else { return }
    // A step back that is shorter than the time since the last mark would leave the times in order. A mark by the
    // old clock makes it visible: 0:10, 0:13 and 0:11 in place of 0:10 and 0:11.
    if let lastMarked, now.wall >= lastMarked.wall, date(at: now) - now.wall >= Self.smallestStep {
      marks.append(.init(time: date(at: now), revision: revision))
    }
    marks.append(.init(time: now.wall, revision: revision))
    lastMarked = now
  }

  /// Returns the time for the name of an object. A step back that no mark has recorded yet does not count, because a
  /// restore could not see it.
  func date(at now: ClockReading) -> Moment { max(now.wall, lastMarked?.wall(at: now.uptime) ?? now.wall) }

  // MARK: - Segments

  func isCutDue(at uptime: Duration) -> Bool {
    buffer.completeCount > 0
      && (uptime >= nextCut || buffer.completeCount >= ChangeBuffer.segmentBytes || manifest.isPending)
  }

  /// `attachManifest` must follow.
  mutating func cut(at now: ClockReading) -> Cut {
    let (start, end) = (buffer.start, buffer.end)
    let (responses, leases) = buffer.take()
    var segment = ChangeSegment(marks: marks, responses: responses)
    segment.provenance = SegmentProvenance(previous: start, term: term, keepSeconds: policy.keepSeconds)
    marks.removeAll { $0.revision <= end.revision }
    nextCut = now.uptime + policy.flush
    let entry = ArchiveEntry(
      kind: .changes, timeline: timeline, time: date(at: now), first: start.revision + 1, last: end.revision)
    return Cut(entry: entry, segment: segment, leases: leases, end: end)
  }

  /// The manifest must have been observed after the cut.
  mutating func attachManifest(to cut: inout Cut) {
    cut.segment.manifest = manifest.take(forSegmentFrom: cut.entry.first)
  }
}
