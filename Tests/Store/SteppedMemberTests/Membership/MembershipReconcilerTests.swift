import Keyspace
import MemberTable
import NIOCore
import NIOEmbedded
import Raft
import Reconfiguration
import Testing

@testable import Member

@Suite struct MembershipReconcilerTests {
  /// Lets the member lead with `c` as a learner, and returns an observation in which `c` should vote.
  private func lead(_ cluster: MemberFixture) throws -> MembershipReconciler.Observation {
    try cluster.follow(atLevel: .v1)
    var records = cluster.records
    records[2].isLearner = true
    let membership = Membership(voters: [cluster.id, cluster.b.id], learners: [cluster.c.id])
    cluster.b.append(.setLevel(.v2))
    cluster.b.append(.members(.bootstrap(records)))
    cluster.b.append(.membership, membership.encoded)
    try cluster.lead()
    return MembershipReconciler.Observation(
      myself: cluster.id, connected: cluster.peers.map(\.id), table: try cluster.table(at: 0).table,
      appliedMembership: membership, appliedTerm: 2, electionTimeout: 100_000_000)
  }

  /// Reconciles when `c` was last heard, and again so much later.
  private func reconcile(
    _ seen: MembershipReconciler.Observation, after milliseconds: UInt64 = 1, _ cluster: MemberFixture
  ) throws -> (step: MembershipPlanner.Step?, caughtUp: [MemberID]) {
    let raft = try #require(cluster.member.loop.core).raft
    let heard = try #require(raft.progress.first { $0.id == cluster.c.id }).lastHeard
    var reconciler = MembershipReconciler(protectsQuorum: true)
    _ = reconciler.reconcile(raft, seen, at: heard)
    let plan = reconciler.reconcile(raft, seen, at: heard.advanced(by: milliseconds * 1_000_000))
    let caughtUp = reconciler.caughtUp
    reconciler.demote()
    #expect(reconciler.caughtUp == [])
    guard case .unsettled(let step) = plan else { return (nil, caughtUp) }
    return (step, caughtUp)
  }

  @Test func `a learner is promoted only while it is connected, replicates, keeps up and is heard`() throws {
    try MemberFixture.with { cluster in
      let (seen, id) = (try lead(cluster), cluster.c.id)
      var unconnected = seen
      unconnected.connected = [cluster.b.id]

      var results = try [199, 200, 999, 2000].map { try reconcile(seen, after: $0, cluster) }
      results.append(try reconcile(unconnected, cluster))
      // An append seems lost, so the leader probes.
      cluster.c.role = .silent
      cluster.c.send(cluster.c.frame(.heartbeatResponse(HeartbeatResponse(agreed: 4, sent: 5, round: 0))))
      results.append(try reconcile(seen, cluster))

      #expect(results.map(\.caughtUp) == [[id], [id], [id], [], [], []])
      #expect(
        results.map(\.step) == [.change(.promote(id), .promoted, subject: id), nil, nil, nil, nil, nil])
    }
  }

  @Test func `a removed member is forgotten only once the membership and an entry of this term are applied`()
    throws
  {
    try MemberFixture.with { cluster in
      var seen = try lead(cluster)
      seen.connected = [cluster.b.id]
      seen.table = try cluster.table(
        at: 0, .add(id: 1, peerURLs: ["http://d:2380"], isLearner: false), .remove(id: 1)
      ).table
      var (uncommitted, early) = (seen, seen)
      (uncommitted.appliedMembership, early.appliedTerm) = (.none, 1)

      let steps = try [seen, uncommitted, early].map { try reconcile($0, cluster).step }

      #expect(steps == [.forget(1), nil, nil])
    }
  }
}
