import BackupFile

@testable import Archive
@testable import ObjectStorage

extension FuzzTarget {
  /// The input as a segment, as a response of a watch, as a record in the store, and as a name or a time.
  static let archive = FuzzTarget(name: "archive", maxBytes: 4096) { input in
    if let segment = try? ChangeSegment.parse(input) {
      try checkEqual(ChangeSegment.parse(segment.encoded), segment, "a segment that is written again")
      let entry = ArchiveEntry(kind: .changes, timeline: 1, time: Moment(milliseconds: 1), first: 7, last: 8)
      if let linked = try? LinkedSegment(segment, as: entry) {
        try checkEqual(linked.digest(at: 8), linked.end.digest, "the digest at a segment's end")
      }
    }
    var buffer = ChangeBuffer(clusterID: 1, after: HistoryPoint(revision: 6))
    _ = try buffer.resume()
    _ = input.withUnsafeBytes { buffer.receive($0) }
    if buffer.completeCount > 0 { try checkEqual(buffer.take().responses, input, "the buffered response") }
    try check(ArchiveStatus(parsing: input).revision >= 0, "a negative revision")
    let text = String(decoding: input, as: UTF8.self)
    if let entry = ArchiveEntry(name: text, size: 0) {
      try checkEqual(
        ArchiveCatalog([entry]).spans.count, entry.kind == .backup ? 1 : 0, "the spans at \(entry.time)")
    }
    if let moment = Moment(text), !text.hasPrefix("9999") {
      try checkEqual(Moment(moment.description), moment, "a moment that is written again")
    }
  } seeds: {
    [("moment", Array("2027-03-01T14:02:03.5+01:00".utf8)), ("status", ArchiveStatus().encoded)]
  }

  static let s3Response = FuzzTarget(name: "s3-response", maxBytes: 1 << 16) { input in
    guard let page = try? S3Document(input).page() else { return }
    try check(page.objects.allSatisfy { $0.size >= 0 } && page.next != "", "a page that cannot be followed")
  } seeds: {
    [("empty", Array("<ListBucketResult></ListBucketResult>".utf8))]
  }
}
