import BackupFile
import Bytes

@testable import Archive

func moment(_ seconds: Int64) -> Moment { Moment(milliseconds: seconds * 1000) }

extension ArchiveEntry {
  static func backup(_ revision: Int64, at seconds: Int64 = 0, of timeline: Int64 = 0) -> Self {
    Self(kind: .backup, timeline: timeline, time: moment(seconds), first: revision, last: revision)
  }

  static func changes(_ first: Int64, _ last: Int64, at seconds: Int64 = 0, of timeline: Int64 = 0) -> Self {
    Self(kind: .changes, timeline: timeline, time: moment(seconds), first: first, last: last)
  }
}

extension ChangeSegment {
  /// As after a compaction, it has no digests.
  mutating func unlink() {
    if let revision = provenance?.previous.revision {
      provenance?.previous = HistoryPoint(revision: revision)
    }
  }
}

/// Builds objects of one history. Unless `clock` says otherwise, revision N is written and marked in second N.
struct ScriptedArchive {
  var timeline: Int64 = 0
  var clock: (Int64) -> Int64 = { $0 }
  private(set) var store = SimulatedStore()

  /// Revision 2 is the only anchor. The history differs from the usual one in the revision `forkingAt` alone.
  init(forkingAt fork: Int64 = 0) throws {
    try store.put([ArchiveStatus.key], [])
    while store.revision < 200 { try store.put(["key"], [store.revision + 1 == fork ? 1 : 0]) }
  }

  func backup(_ revision: Int64) -> ArchiveEntry {
    ArchiveEntry(
      kind: .backup, timeline: timeline, time: moment(clock(revision)), first: revision, last: revision)
  }

  func changes(_ first: Int64, _ last: Int64, _ edit: (inout ChangeSegment) -> Void = { _ in }) throws
    -> LinkedSegment
  {
    var segment = ChangeSegment(
      marks: (first...last).map { .init(time: moment(clock($0)), revision: $0) },
      responses: store.responses(from: first, through: last)[0],
      provenance: SegmentProvenance(previous: store[first - 1].point, term: 1, keepSeconds: 0))
    edit(&segment)
    return try LinkedSegment(
      segment,
      as: ArchiveEntry(
        kind: .changes, timeline: timeline, time: moment(clock(last)), first: first, last: last))
  }

  /// A watch's response. An unknown field pads it to `size`, which is some MiB.
  func response(_ first: Int64, _ last: Int64, size: Int? = nil) -> [UInt8] {
    var writer = ByteWriter()
    writer.raw(store.responses(from: first, through: last)[0])
    guard let size else { return writer.bytes }
    writer.raw([15 << 3 | 2])
    writer.varint(UInt64(size - writer.bytes.count - 4))
    // In a debug build, doubling is much faster than `init(repeating:count:)`.
    var bytes = writer.bytes
    while bytes.count < size { bytes += bytes.prefix(size - bytes.count) }
    return bytes
  }

  /// Segments of ten revisions each.
  func chain(_ first: Int64, _ last: Int64) throws -> [LinkedSegment] {
    try stride(from: first, to: last, by: 10).map { try changes($0, $0 + 9) }
  }

  func bucket(backups: [Int64] = [10], _ segments: [LinkedSegment], addedTo other: SimulatedBucket = .init())
    -> SimulatedBucket
  {
    var bucket = other
    for segment in segments { bucket.add(segment) }
    for revision in backups {
      bucket.add(
        .init(state: store[revision].state, point: store[revision].point, compactRevision: -1),
        as: backup(revision))
    }
    return bucket
  }
}
