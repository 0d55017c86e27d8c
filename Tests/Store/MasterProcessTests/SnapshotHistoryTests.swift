import Testing

@testable import MasterProcess

@Suite struct SnapshotHistoryTests {
  private let restored = SnapshotHistory(clusterID: 0xB2, superseded: ["r900"])

  private func next(after last: SnapshotHistory?, at revision: Int64, beside saved: Int64...)
    -> SnapshotHistory
  {
    let snapshots = saved.map { SnapshotRetention.Snapshot(name: "r\($0)", revision: $0) }
    return SnapshotHistory.next(after: last, clusterID: 0xB2, revision: revision, snapshots: snapshots)
  }

  @Test func `a restore supersedes the snapshots whose writes it has given up, for good`() {
    #expect(next(after: nil, at: 100, beside: 100, 900) == restored)
    #expect(next(after: restored, at: 1000, beside: 900, 950, 1200).superseded == ["r1200", "r900"])
  }

  @Test func `the upgrade of a cluster that was once restored supersedes none`() {
    #expect(next(after: nil, at: 1000, beside: 100, 900).superseded == [])
  }

  @Test func `a new cluster ID ends a history, but neither a restart nor a start without the data does`() {
    func hasEnded(_ last: SnapshotHistory?, under clusterID: UInt64) -> Bool {
      SnapshotHistory.hasEnded(last, clusterID: clusterID, initialID: 0xA1)
    }

    #expect(hasEnded(nil, under: 0xB2) && hasEnded(restored, under: 0xC3))
    #expect(
      !hasEnded(nil, under: 0xA1) && !hasEnded(restored, under: 0xB2) && !hasEnded(restored, under: 0xA1))
  }

  @Test func `the record is read as 0.6.0 writes it`() {
    let stored = Array("b2\nr900\n".utf8)

    #expect(restored.encoded == stored && SnapshotHistory.parse(stored) == restored)
    #expect(SnapshotHistory.parse([]) == nil && SnapshotHistory.parse([0xFF, 10]) == nil)
  }
}
