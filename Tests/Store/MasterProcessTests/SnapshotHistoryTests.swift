import Testing

@testable import MasterProcess

@Suite struct SnapshotHistoryTests {
  private let restored = SnapshotHistory(clusterID: 0xB2, superseded: ["r900"])

  private func next(after last: SnapshotHistory?, under clusterID: UInt64, _ snapshots: String...)
    -> SnapshotHistory?
  {
    SnapshotHistory.next(after: last, clusterID: clusterID, initialID: 0xA1, snapshots: snapshots)
  }

  @Test func `each restore supersedes the snapshots that the member has`() {
    #expect(next(after: nil, under: 0xB2, "r900") == restored)
    #expect(next(after: restored, under: 0xC3, "r900", "r120")?.superseded == ["r120", "r900"])
  }

  @Test func `a restart supersedes none, nor does a start without the data`() {
    #expect(next(after: nil, under: 0xA1, "r900") == nil)
    #expect(next(after: restored, under: 0xB2, "r900", "r120") == nil)
    #expect(next(after: restored, under: 0xA1, "r900", "r120") == nil)
  }

  @Test func `the record is read as 0.6.0 writes it`() {
    let stored = Array("b2\nr900\n".utf8)

    #expect(restored.encoded == stored && SnapshotHistory.parse(stored) == restored)
    #expect(SnapshotHistory.parse([]) == nil && SnapshotHistory.parse([0xFF, 10]) == nil)
  }
}
