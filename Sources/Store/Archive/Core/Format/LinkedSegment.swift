internal import BackupFile
internal import Bytes

/// A segment that has been read, with the digest of the history at each of its revisions.
///
/// Invariant: its events are those of exactly the revisions in its name.
struct LinkedSegment: Sendable {
  let entry: ArchiveEntry
  let content: ChangeSegment
  let end: HistoryPoint
  /// For `entry.first - 1...entry.last`.
  private let digests: [UInt64?]

  init(_ content: ChangeSegment, as entry: ArchiveEntry) throws(BackupProblem) {
    let start = content.provenance?.previous ?? HistoryPoint(revision: entry.first - 1)
    var (point, digests) = (start, [UInt64?]())
    let isInOrder = try? content.responses.withUnsafeBytes { bytes in
      var reader = WireReader(bytes)
      while let field = try reader.field() {
        guard field == (11, 2) else {
          try reader.skip(field)
          continue
        }
        let event = try ChangeEvent(parsing: reader.block(), of: bytes)
        if event.revision > point.revision { digests.append(point.digest) }
        guard event.revision >= entry.first, point.advance(over: event) else { return false }
      }
      return true
    }
    guard isInOrder == true, start.revision == entry.first - 1, point.revision == entry.last else {
      throw .invalid("its events are not those of the revisions in its name")
    }
    (self.entry, self.content, end, self.digests) = (entry, content, point, digests + [point.digest])
  }

  /// The revision at which its archiver was elected, or 0 if that is unknown.
  var term: Int64 { content.provenance?.term ?? 0 }

  /// The marks for which it has the digest. A later segment repeats those that were ahead of the watch.
  var marks: [ChangeSegment.Mark] {
    content.marks.filter { (entry.first - 1...entry.last).contains($0.revision) && $0.time.milliseconds >= 0 }
  }

  /// The revision is one of the segment's, or the one before them.
  func digest(at revision: Int64) -> UInt64? { digests[Int(revision - entry.first + 1)] }
}
