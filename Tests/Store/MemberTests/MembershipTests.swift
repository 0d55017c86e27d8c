import Keyspace
import MemberTable
import MetricTypes
import Raft
import StoreConfiguration
import TestSupport
import Testing

@testable import Member

@Suite("Changes of members", .serialized)
struct MembershipTests {
  @Test("A member that was down meanwhile connects to members that it has never heard of")
  func unknownLeader() async throws {
    try await withCluster { cluster in
      let original = cluster.configuration
      try await eventually { cluster.members["a"]?.keyspace.system.members.isEmpty == false }
      await cluster.stop("c")
      cluster.configuration.checksReconfigurationStrictly = false
      await cluster.stop("a")
      try await cluster.start("a")

      let id = try await cluster.add("d", through: "a")
      try await cluster.start("d")
      _ = try await cluster.put("key", "new", on: "d")
      #expect(cluster.members["d"]?.identity.memberID == id)
      try await eventually { cluster.members["d"]?.status.raft.role == .follower }
      let latest = cluster.configuration
      await cluster.stop("a")
      await cluster.stop("b")
      cluster.configuration = original
      try await cluster.start("c")

      // Only d can have told it of d.
      try await eventually {
        cluster.members["c"]?.peerTraffic?[id ?? MemberID(0)].sentBytes.current ?? 0 > 0
      }
      cluster.configuration = latest
      try await cluster.start("b")
      #expect(try await cluster.get("key", on: "c") == "new")
    }
  }

  @Test("A removed name is added again, and its next directory gets another ID")
  func addedAgain() async throws {
    try await withCluster { cluster in
      _ = try await cluster.put("key", "old", on: "a")
      let removed = try #require(cluster.members["c"]).identity.memberID
      try await eventually { cluster.members["a"]?.keyspace.system.members.isEmpty == false }
      await cluster.stop("c")
      try await cluster.change(.remove(id: removed.rawValue), through: "a")
      try cluster.eraseData(of: "c")
      cluster.configuration.members.removeLast()

      let added = try #require(try await cluster.add("c", through: "b"))
      var ids: [MemberID] = []
      for _ in 0..<2 {
        try await cluster.start("c")
        try await eventually { cluster.members["c"]?.status.raft.role == .follower }
        try await cluster.waitForVoters()
        #expect(try await cluster.get("key", on: "c") == "old")
        ids.append(try #require(cluster.members["c"]).identity.memberID)
        await cluster.stop("c")
        try cluster.eraseData(of: "c")
      }
      #expect(ids[0] == added && ids[1] != added && MemberSlot(initialID: added).holds(ids[1]))
    }
  }

  @Test("The level is raised when all understand it, and after a downgrade once the previous release has run")
  func level() {
    let new = Announcement(level: .v2, slot: MemberID(1), peerURLs: [], tableIndex: 0)
    var (unadmitted, returned) = (new, new)
    unadmitted.level = .v1
    returned.hasRunPreviousRelease = true
    var (behind, current) = (returned, returned)
    (behind.tableIndex, current.tableIndex) = (8, 9)
    let cases: [(isDowngrading: Bool, [Announcement?], Bool)] = [
      (false, [new, new], true), (false, [new, nil], false), (false, [new, unadmitted], false),
      (true, [new, new], false), (true, [returned, nil], false), (true, [returned, new], true),
      (true, [behind, new], false), (true, [behind, current], true),
    ]
    for (isDowngrading, announcements, expected) in cases {
      let index: LogIndex? = isDowngrading ? 9 : nil
      #expect(
        Housekeeping.mayRaiseLevel(.v1, downgradeIndex: index, announcements: announcements) == expected)
    }
  }

  @Test(
    "A removal raises the level only if its target is down, and all others that run are an upgraded quorum")
  func levelForRemoval() {
    func id(_ slot: UInt64) -> MemberID { MemberID(slot << 40 | 1) }
    let membership = Membership(voters: [id(0), id(1), id(2), id(3), id(4)])
    let cases: [(target: UInt64, levels: [FeatureLevel], Bool)] = [
      (4, [.v2, .v2, .v2, .v2], true), (4, [.v2, .v2, .v2], true), (4, [.v2, .v2], false),
      (4, [.v2, .v2, .v2, .v1], false), (3, [.v2, .v2, .v2, .v2], false), (9, [.v2, .v2, .v2], false),
    ]
    for (target, levels, expected) in cases {
      var connected: [MemberID: FeatureLevel] = [:]
      for (slot, level) in levels.enumerated() { connected[id(UInt64(slot))] = level }
      #expect(
        Housekeeping.mayRaiseLevel(toRemove: id(target), from: membership, connected: connected) == expected)
    }
  }
}
