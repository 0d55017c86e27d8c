import Keyspace
import MemberTable
import NIOCore
import Raft
import StoreConfiguration
import Testing

@testable import Member

@Suite struct ApplyTests {
  @Test func `entries that waited for a slow applier are read back from the log`() throws {
    try MemberFixture.with { cluster in
      cluster.adjust = { ($0.tuning.cachedEntryBytes, $0.tuning.applyQueueBytes) = (1, 1) }
      try cluster.follow()
      cluster.platform.held = ["apply"]
      for _ in 0..<5 { cluster.b.append(.put("k")) }
      #expect(cluster.member.status.appliedIndex == 3)

      cluster.platform.held = []

      #expect(cluster.member.keyspace.position.revision == 6 && cluster.platform.reported.readBack != nil)
    }
  }

  @Test func `a snapshot overtakes the entries that are being read back`() throws {
    try MemberFixture.with { cluster in
      cluster.adjust = { ($0.tuning.cachedEntryBytes, $0.tuning.applyQueueBytes) = (1, 1) }
      try cluster.follow()
      let path = cluster.folder + "/snapshots/new"
      try MemberFixture.with { source in
        try source.follow()
        for _ in 0..<6 { source.b.append(.put("k")) }
        try source.checkpoint()
        _ = try source.member.keyspace.store.copySnapshot(to: path, compacting: false)
      }
      cluster.platform.held = ["apply"]
      for _ in 0..<5 { cluster.b.append(.put("k")) }
      cluster.platform.held = ["log-reader"]

      let snapshot = ReceivedSnapshot(descriptor: descriptor(at: 9, cluster), term: 1, path: path)
      cluster.post(.snapshotReceived(snapshot, from: cluster.b.id))
      cluster.run()
      cluster.platform.held = []

      #expect(cluster.member.status.appliedIndex == 9 && cluster.member.keyspace.position.revision == 7)
    }
  }

  @Test func `the log is cut no further than the checkpoint and the applied index, also in a downgrade`()
    throws
  {
    try MemberFixture.with { cluster in
      cluster.configuration.limits.logKeepEntries = 0
      try cluster.follow()
      cluster.b.append(.setLevel(.v1))
      cluster.platform.held = ["apply"]
      cluster.b.append(.put("k"))

      #expect([2, 2, 5].map { firstIndex(afterCheckpointAt: $0, cluster) } == [3, 3, 5])
    }
  }

  @Test func `half of the entries stay if the log has twice the size to keep`() throws {
    try MemberFixture.with { cluster in
      cluster.configuration.limits.logKeepBytes = cluster.configuration.limits.logSegmentBytes / 2
      try cluster.follow()
      for _ in 4...8 { cluster.b.append(.put("k")) }
      cluster.run(20)

      #expect(firstIndex(afterCheckpointAt: 8, cluster) == 5)
    }
  }

  private func descriptor(at index: LogIndex, _ cluster: MemberFixture) -> SnapshotDescriptor {
    SnapshotDescriptor(
      position: LogPosition(index: index, term: 1), membership: cluster.appliedMembership)
  }

  private func firstIndex(afterCheckpointAt index: LogIndex, _ cluster: MemberFixture) -> LogIndex? {
    cluster.post(.checkpointed(descriptor(at: index, cluster)))
    cluster.run()
    return cluster.firstIndex
  }
}
