import BackupFile
import EtcdAPI
import Foundation
import SwiftProtobuf
import Testing

@testable import Archive

@Suite struct HistoryPointTests {
  private func event(_ revision: Int64, key: String = "key", isDeletion: Bool = false) -> Mvccpb_Event {
    .with {
      ($0.type, $0.kv.modRevision, $0.kv.key) = (isDeletion ? .delete : .put, revision, Data(key.utf8))
      if !isDeletion { ($0.kv.value, $0.kv.lease) = (Data([1]), 7) }
    }
  }

  /// Reads the events as a segment of the revisions 11 and 12.
  private func link(_ events: [Mvccpb_Event], after previous: Int64 = 10, marks: [ChangeSegment.Mark] = [])
    throws -> LinkedSegment
  {
    let content = ChangeSegment(
      marks: marks, responses: try Etcdserverpb_WatchResponse.with { $0.events = events }.serializedBytes(),
      provenance: SegmentProvenance(previous: HistoryPoint(revision: previous), term: 1, keepSeconds: 0))
    return try LinkedSegment(content, as: .changes(11, 12))
  }

  /// Archives and reports store digests, so another value would break their links at an upgrade.
  @Test func `the digest of a history never changes`() throws {
    let end = try link([event(11, key: ArchiveStatus.key), event(12), event(12, isDeletion: true)]).end

    #expect(end.digest == 12_529_577_024_536_764_096)
  }

  @Test func `only a report that begins its revision is an anchor`() throws {
    let events = [
      event(11, key: ArchiveStatus.key.uppercased()), event(12), event(12, key: ArchiveStatus.key),
    ]

    #expect(try link(events).end == HistoryPoint(revision: 12))
  }

  @Test func `a point takes no impossible anchor or revision`() {
    let digests = [0, 1, 5, 6].map { HistoryPoint(revision: 5, anchor: $0, digest: 7).digest }
    let advances = [0, 1, Int64.max].map {
      var point = HistoryPoint(revision: $0 - 1)
      return point.advance(over: ChangeEvent(revision: $0))
    }

    #expect(digests == [nil, 7, 7, nil])
    #expect(advances == [false, true, false])
  }

  @Test(
    arguments: [
      (10, [11]), (10, [12]), (10, [10, 11, 12]), (10, [11, 12, 11]), (10, [11, 12, 13]), (11, [12]),
    ] as [(Int64, [Int64])])
  func `a segment must have exactly the revisions in its name`(previous: Int64, revisions: [Int64]) {
    #expect(throws: BackupProblem.self) { try link(revisions.map { event($0) }, after: previous) }
  }

  @Test func `marks from before 1970 are left out`() throws {
    let marks = [-1, 0].map { ChangeSegment.Mark(time: moment($0), revision: 11) }

    #expect(try link([event(11), event(12)], marks: marks).marks == [marks[1]])
  }

  @Test func `an unknown field of an event is skipped`() throws {
    let bytes: [UInt8] = try [0x48, 7] + (event(11).serializedBytes() as [UInt8])

    let parsed = try bytes.withUnsafeBytes { try ChangeEvent(parsing: $0.indices, of: $0) }

    #expect(parsed.revision == 11 && !parsed.isDeletion)
  }
}
