import Keyspace
import MemberHealth
import MemberTable
import NIOCore
import NIOEmbedded
import Raft
import StoreConfiguration
import Testing

@testable import Member

@Suite struct LeadershipTests {
  private static func diagnostics(_ cluster: MemberFixture) throws -> MemberDiagnostics {
    let reports = Recorder<MemberDiagnostics>()
    cluster.member.diagnostics(on: cluster.platform.loop).whenSuccess(reports.add)
    cluster.run()
    return try #require(reports.values.first)
  }

  @Test func `only a leader transfers, and only to a voter`() throws {
    try MemberFixture.with { cluster in
      try cluster.join()
      #expect(cluster.transfer(to: cluster.b.id).state() == .failed(.notLeader))

      try cluster.lead()

      #expect(
        [MemberID(1), cluster.id].map { cluster.transfer(to: $0).state() } == [
          .failed(.badTransferTarget), .done,
        ])
    }
  }

  @Test(arguments: [0, 1, nil])
  func `a transfer succeeds only if its target takes over`(winner: Int?) throws {
    try MemberFixture.with { cluster in
      try cluster.lead()

      let transfer = cluster.transfer(to: cluster.b.id)
      cluster.run(599)
      #expect(cluster.b.link.frames.messages.contains(.timeoutNow) && transfer.state() == .waiting)
      if let winner { cluster.peers[winner].lead(term: 2) } else { cluster.run(1) }

      #expect(transfer.state() == (winner == 0 ? .done : .failed(.timedOut)))
    }
  }

  @Test(arguments: [0, 1])
  func `a transfer without a target goes by priority, and accepts any successor`(preferred: Int) throws {
    try MemberFixture.with { cluster in
      cluster.configuration.members[preferred + 1].priority = 5
      try cluster.lead()
      let transfer = cluster.request {
        cluster.post(
          .transfer(PendingTransfer(target: nil, deadline: $1.now + $0, eventLoop: $1, completion: $2)))
      }

      cluster.c.lead(term: 2)

      #expect(
        transfer.state() == .done && cluster.peers[preferred].link.frames.messages.contains(.timeoutNow))
    }
  }

  @Test func `a leader that cannot apply for lack of space gives up its office`() throws {
    try MemberFixture.with { cluster in
      try cluster.lead()

      cluster.platform.checkpointer?.checkpointing.sinks.blocksApply(true)
      cluster.run(5000)

      #expect(cluster.member.raftStatus.role != .leader)
    }
  }

  @Test func `a leader's diagnostics show how far each follower is`() throws {
    try MemberFixture.with { cluster in
      try cluster.lead()
      cluster.c.disconnect()
      cluster.propose(.put("k"))

      let report = try Self.diagnostics(cluster)

      #expect(report.role == .leader && [report.term, report.commitIndex, report.appliedIndex] == [1, 4, 4])
      #expect(
        report.peers == [
          .init(id: cluster.b.id.rawValue, isConnected: true, matchIndex: 4),
          .init(id: cluster.c.id.rawValue, isConnected: false, matchIndex: 3),
        ])
      #expect(report.startTime > 0 && report.leaderChanges.map(\.new?.id) == [cluster.id.rawValue])
    }
  }

  @Test func `a follower records the steps of a failover`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()

      cluster.run(3)
      cluster.b.disconnect()
      cluster.run(5)
      cluster.c.lead(term: 2, after: cluster.b)
      cluster.run(7)
      cluster.c.append(.put("k"))

      let change = try #require(Self.diagnostics(cluster).leaderChanges.first { $0.new?.term == 2 })
      let lost = try #require(change.lost)
      #expect(
        [change.suspected, change.elected, change.firstWrite] == [3, 8, 15].map { lost + $0 * 1_000_000 })
    }
  }

  @Test func `a member without a leader says what it waits for, once a minute`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()
      cluster.run(21_000)
      #expect(try Self.diagnostics(cluster).leaderChanges.isEmpty)
      #expect(cluster.log.count("no leader") == 0)

      cluster.b.disconnect()
      cluster.run(18_999)
      #expect(cluster.log.count("no leader") == 0)
      cluster.run(60_000)
      #expect(cluster.log.count("no leader") == 1)
      cluster.run(1)

      #expect(
        cluster.log.count(
          "no leader: an election", "needed=2 not connected=b seconds=70 with data=a c without=none") == 1)
    }
  }

  @Test(arguments: [
    ("new", "waiting for all members"), ("flags", "cannot vote yet"), ("added", "waiting to join"),
    ("one emptied", "an election needs"), ("two emptied", "none can be elected"),
  ])
  func `the advice depends on who has the data`(situation: String, advice: String) throws {
    try MemberFixture.with { cluster in
      cluster.configuration.isOnlyInitial = ["flags", "added"].contains(situation)
      if situation == "added" { cluster.configuration.members[0].initialClusterState = .existing }
      if situation.hasSuffix("emptied") { try cluster.join() } else { try cluster.start() }
      for peer in cluster.peers.prefix(situation == "one emptied" ? 1 : 2)
      where situation.hasSuffix("emptied") {
        peer.disconnect()
        (peer.id, peer.state) = (MemberSlot(initialID: peer.id).id(ofDirectory: peer.incarnation), .joining)
        peer.connect()
      }

      cluster.run(10_000)

      let without = ["one emptied": "without=b", "two emptied": "without=b c"][situation] ?? "without=a"
      #expect(cluster.log.count("seconds=") == 1 && cluster.log.count(advice, without) == 1)
      #expect(cluster.log.count("--force-new-cluster") == (situation == "two emptied" ? 1 : 0))
    }
  }

  @Test(arguments: [(true, "cannot connect here=b c"), (false, "have not reached all the others")])
  func `a new cluster that a firewall holds up is not said to have lost data`(
    isBehindFirewall: Bool, advice: String
  ) throws {
    try MemberFixture.with { cluster in
      try cluster.start()
      for peer in [cluster.b, cluster.c] {
        peer.state = .bootstrapping
        if isBehindFirewall { peer.listen() } else { peer.connect(announces: false) }
      }

      cluster.run(10_000)

      #expect(cluster.member.mayVote && cluster.log.count(advice) == 1)
      #expect(cluster.log.count("--force-new-cluster") == 0)
    }
  }

  @Test func `two processes in one slot are reported at the second check`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()
      let twin = cluster.addPeer("twin", id: MemberSlot(initialID: cluster.c.id).id(ofDirectory: 9))
      (twin.state, twin.incarnation) = (.joining, 9)
      twin.connect()

      let counts = [true, true, false].map { isTwinAlive in
        cluster.run(9000)
        for peer in isTwinAlive ? [cluster.c, twin] : [cluster.c] { peer.send(.ping(1)) }
        cluster.run(1000)
        return cluster.log.count("two processes")
      }

      #expect(counts == [0, 1, 1] && cluster.log.count("two processes", "member=c") == 1)
    }
  }

  @Test func `a transfer goes on waiting if the same member is elected again`() throws {
    try MemberFixture.with { cluster in
      try cluster.lead()
      let transfer = cluster.request {
        cluster.member.transferLeadership(to: cluster.b.id, timeout: $0 * 15, on: $1, completion: $2)
      }

      for peer in cluster.peers { peer.role = .silent }
      cluster.run(2500)
      try cluster.lead()

      #expect(cluster.member.raftStatus.term == 2 && transfer.state() == .waiting)
    }
  }

  @Test(arguments: ["admitted", "connected", "has followed"])
  func `a member that is past the first step of joining is not advised to take it`(situation: String) throws {
    try MemberFixture.with { cluster in
      cluster.configuration.isOnlyInitial = true
      if situation == "connected" { cluster.configuration.members[0].initialClusterState = .existing }
      try cluster.start()
      if situation == "has followed" { cluster.refuse() }
      for peer in cluster.peers { peer.connect() }
      if situation == "has followed" {
        cluster.b.lead(term: 1)
        for peer in cluster.peers { peer.disconnect() }
      }

      cluster.run(10_000)

      #expect(cluster.log.count("an election needs") == 1)
    }
  }

  @Test func `a peer that was promoted since its handshake counts as having the data`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()
      cluster.c.disconnect()
      (cluster.c.id, cluster.c.state) = (MemberSlot(initialID: cluster.c.id).id(ofDirectory: 7), .joining)
      cluster.c.connect()
      cluster.b.append(.membership, Membership(voters: [cluster.id, cluster.b.id, cluster.c.id]).encoded)

      cluster.b.disconnect()
      cluster.run(10_000)

      #expect(cluster.log.count("with data=a c without=none") == 1)
    }
  }

  @Test func `a new directory under the ID of a voter does not count as having the data`() throws {
    try MemberFixture.with { cluster in
      cluster.b.state = .bootstrapping
      try cluster.start()
      cluster.b.connect(announces: false)

      cluster.run(10_000)

      #expect(cluster.log.count("without=a b") == 1)
    }
  }
}
