import Keyspace
import MemberHealth
import MemberTable
import NIOCore
import Raft
import StoreConfiguration
import Testing

@testable import Member

@Suite struct ClusterMonitorTests {
  private func reports(to peer: ScriptedPeer) -> [HashReport] {
    peer.link.take().hashes
  }

  /// Lets each peer report the member's own hashes plus its difference, and waits for the verdict.
  private func report(differences: [UInt64], _ cluster: MemberFixture) throws {
    cluster.run(1000)
    let own = try #require(reports(to: cluster.b).last)
    for (peer, difference) in zip(cluster.peers, differences) {
      peer.send(.report(.hashes(HashReport(hashes: own.hashes.mapValues { $0 &+ difference }))))
    }
    cluster.run(3000)
  }

  @Test func `a member reports its hash each second, also right after a restart`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()
      cluster.b.append(.put("k"))
      try cluster.checkpoint()
      let hash = cluster.member.keyspace.position.rollingHash

      for _ in 0..<2 {
        cluster.run(2000)
        #expect(reports(to: cluster.c).map { $0.hashes[.applied(index: 4)] } == [hash, hash])
        cluster.kill()
        try cluster.join()
      }
    }
  }

  @Test func `a member that a majority outvotes ends`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()

      try report(differences: [1, 1], cluster)

      #expect(
        cluster.fatal.take().map { ($0 as? CorruptionInUse)?.cause is Divergence } == [true]
          && reports(to: cluster.b).count == 1)
    }
  }

  @Test func `a leader raises an alarm for an outvoted member, and disarms it when that is gone`() throws {
    try MemberFixture.with { cluster in
      try cluster.lead()

      try report(differences: [0, 1], cluster)
      #expect(
        cluster.member.keyspace.system.alarms == [
          Alarm(member: cluster.c.id.rawValue, kind: .corrupt, isFenced: true)
        ])
      cluster.change(.remove(id: cluster.c.id.rawValue))
      cluster.run(2000)

      #expect(cluster.member.keyspace.system.alarms == [])
    }
  }

  @Test func `without a majority the alarm is the cluster's, and is raised once`() throws {
    try MemberFixture.with { cluster in
      try cluster.lead()

      try report(differences: [1, 2], cluster)

      #expect(
        cluster.b.commands.dropFirst(2) == [.alarm(.activate, Alarm(member: 0, kind: .corrupt))]
          && cluster.log.count("no majority agrees") == 1)
    }
  }

  @Test func `the content is hashed at the configured interval`() throws {
    try MemberFixture.with { cluster in
      cluster.configuration.hashCheckInterval = .milliseconds(200)
      try cluster.lead()

      for revision: Int64 in [2, 3] {
        cluster.propose(.put("k"))
        cluster.run(600)

        let (sent, hash) = (reports(to: cluster.b), try cluster.member.keyspace.store.hashKV(at: revision))
        #expect(
          sent.count == 3
            && sent.last?.hashes[.content(revision: revision, compactRevision: hash.compactRevision)]
              == UInt64(hash.hash)
        )
      }
    }
  }

  @Test(arguments: [AutoCompaction.periodic(.seconds(1)), .revision(1)], [false, true])
  func `only the leader compacts automatically`(mode: AutoCompaction, leads: Bool) throws {
    try MemberFixture.with { cluster in
      cluster.configuration.autoCompaction = mode
      try cluster.follow()
      for _ in 0..<5 { cluster.b.append(.put("k")) }

      if leads { try cluster.lead() }
      cluster.run(12_000)

      #expect(
        (cluster.member.keyspace.position.compactRevision >= 5) == leads
          && cluster.b.link.frames.forwards == [])
    }
  }

  @Test func `a learner is compared with the voters`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()
      cluster.b.append(
        .membership, Membership(voters: [cluster.id, cluster.b.id], learners: [cluster.c.id]).encoded)
      cluster.c.acknowledges = false
      try cluster.lead()

      try report(differences: [0, 1], cluster)

      #expect(cluster.member.keyspace.system.alarms.map(\.member) == [cluster.c.id.rawValue])
    }
  }
}
