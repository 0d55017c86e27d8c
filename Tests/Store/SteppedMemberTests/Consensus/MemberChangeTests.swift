import Glibc
import Keyspace
import MemberTable
import NIOCore
import Raft
import Reconfiguration
import StoreConfiguration
import Testing

@testable import Member

@Suite struct MemberChangeTests {
  private static let added: UInt64 = 0x1234_5600_0000_0001
  private static let addition = MemberTableChange.add(
    id: added, peerURLs: ["http://d:2380"], isLearner: false)

  @Test func `a learner is added, claims its ID, catches up and is promoted`() throws {
    try MemberFixture.with { cluster in
      try cluster.lead()

      let outcome = try #require(cluster.change(.add(peerURLs: ["http://d:2380"], isLearner: true)).value())
      let learner = cluster.addPeer("d", id: try #require(outcome.added).id)
      #expect(
        outcome.members.map(\.isLearner) == [false, false, false, true]
          && cluster.platform.sockets.dialed.last == "d")
      #expect(
        cluster.change(.promote(id: learner.id.rawValue)).state()
          == .failed(.keyspace(.members(.learnerNotReady))))
      learner.state = .bootstrapping
      learner.connect()
      #expect(cluster.b.commands.last == .members(.claim(id: learner.id.rawValue, incarnation: 7)))
      (learner.state, learner.role) = (.joining, .follower)
      learner.connect()
      #expect(cluster.member.membership?.learners == [learner.id])
      cluster.run(300)
      #expect(cluster.b.link.frames.announcements.last?.caughtUp == [learner.id])
      let promotion = cluster.change(.promote(id: learner.id.rawValue))

      #expect(promotion.value()?.members.map(\.isLearner) == [false, false, false, false])
      #expect(cluster.member.membership == Membership(voters: cluster.peers.map(\.id) + [cluster.id]))
    }
  }

  @Test
  func `a follower goes by its leader's word on a learner, and responds when the promotion is in force`()
    throws
  {
    try MemberFixture.with { cluster in
      try cluster.follow()
      let (voters, learner) = (cluster.configuration.initialVoters, MemberID(Self.added))
      cluster.b.append(.members(.add(id: Self.added, peerURLs: ["http://d:2380"], isLearner: true)))
      cluster.b.append(.members(.claim(id: Self.added, incarnation: 7)))
      cluster.b.append(.membership, Membership(voters: voters, learners: [learner]).encoded)
      cluster.addPeer("d", id: learner).connect()
      var announcement = cluster.b.announcement
      announcement.caughtUp = [learner]
      cluster.b.send(.announce(announcement))

      let promotion = cluster.change(.promote(id: Self.added))
      cluster.b.append(try #require(cluster.b.link.take().forwards.first))
      cluster.b.append(
        .membership, Membership(voters: voters + [learner], outgoing: voters, learners: []).encoded)
      #expect(promotion.state() == .waiting)
      cluster.b.append(.membership, Membership(voters: voters + [learner]).encoded)

      #expect(promotion.state() == .done)
    }
  }

  @Test func `a removed member keeps its vote for a second, and then loses its connections`() throws {
    try MemberFixture.with { cluster in
      try cluster.lead()

      let removal = cluster.change(.remove(id: cluster.c.id.rawValue))
      cluster.run(999)
      #expect(removal.state() == .waiting && cluster.member.membership?.isVoter(cluster.c.id) == true)
      cluster.run(1)

      #expect(removal.value()?.members.map(\.name) == ["a", "b"] && cluster.leaving.values.isEmpty)
      #expect(
        [cluster.b.link, cluster.b.incoming, cluster.c.link, cluster.c.incoming].map(\.isActive) == [
          true, true, false, false,
        ])
    }
  }

  @Test func `a member hears once that it is leaving, and ends shortly after its removal`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()

      cluster.b.append(.members(.remove(id: cluster.id.rawValue)))
      cluster.b.append(.noSpaceAlarm)
      cluster.b.append(.members(.forget(id: cluster.id.rawValue)))
      cluster.run(for: MembershipUpkeep.removalGrace - .milliseconds(1))
      #expect(cluster.leaving.values.count == 1 && cluster.fatal.values.isEmpty)
      cluster.run(1)

      #expect(cluster.fatal.take().map { $0 is RemovedMember } == [true])
    }
  }

  @Test(arguments: [false, true])
  func `a change that risks the quorum needs the strict check turned off`(isStrict: Bool) throws {
    try MemberFixture.with { cluster in
      cluster.configuration.checksReconfigurationStrictly = isStrict
      try cluster.lead()
      cluster.c.disconnect()

      let removal = cluster.change(.remove(id: cluster.b.id.rawValue))
      cluster.run(1100)

      #expect(removal.state() == (isStrict ? .failed(.keyspace(.members(.unhealthy))) : .waiting))
      #expect(cluster.member.membership?.isJoint == !isStrict)
    }
  }

  @Test func `a change fails without a linearizable view, or when the log refuses it`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()
      let change = MemberChange.add(peerURLs: ["http://d:2380"], isLearner: false)
      let overtaken = cluster.change(change)

      cluster.b.append(.members(Self.addition))
      cluster.b.append(try #require(cluster.b.link.take().forwards.first))
      cluster.b.respondsToReads = false
      let unconfirmed = cluster.change(change)
      cluster.run(4000)

      #expect(
        [overtaken.state(), unconfirmed.state()] == [
          .failed(.keyspace(.members(.peerURLExists))), .failed(.timedOut),
        ])
      cluster.b.respondsToReads = true
    }
  }

  @Test(arguments: [false, true])
  func `a member publishes its URLs, and again until they are in the table`(usesFlags: Bool)
    throws
  {
    try MemberFixture.with { cluster in
      cluster.configuration.isOnlyInitial = usesFlags
      try cluster.follow(atLevel: .v1)
      var records = cluster.records
      (records[0].clientURLs, records[0].peerURLs) = ([], ["http://old:2380"])
      let publication = Command.members(
        .publish(
          id: cluster.id.rawValue, name: "a", clientURLs: ["http://a:2379"],
          peerURLs: usesFlags ? nil : ["http://a:2380"]))

      cluster.b.append(.setLevel(.v2))
      cluster.b.append(.members(.bootstrap(records)))
      cluster.b.append(.noSpaceAlarm)
      #expect(
        cluster.b.link.frames.announcements.last?.peerURLs == (usesFlags ? ["http://old:2380"] : []) + [
          "http://a:2380"
        ])
      #expect(cluster.b.link.take().forwards.map(\.command) == [publication])
      cluster.run(2500)
      cluster.b.append(try #require(cluster.b.link.take().forwards.last))
      cluster.run(2500)

      #expect(cluster.b.link.frames.forwards == [])
    }
  }

  @Test func `a link follows its member's new URL once its connection has ended`() throws {
    try MemberFixture.with { cluster in
      cluster.configuration.isOnlyInitial = true
      try cluster.follow()

      cluster.b.append(.members(.update(id: cluster.c.id.rawValue, peerURLs: ["http://moved:2380"])))
      #expect(cluster.c.link.isActive && cluster.member.status.members.last?.peerURL == "http://moved:2380")
      cluster.c.send(
        .announce(
          Announcement(level: .v2, slot: cluster.c.id, peerURLs: ["http://moved:2380"], tableIndex: 4)))
      cluster.c.link.close()
      cluster.run(5)

      #expect(cluster.platform.sockets.dialed.last == "moved")
    }
  }

  @Test(arguments: [false, true])
  func `a peer of a newer table is a guest until this member has that table`(isListed: Bool) throws {
    try MemberFixture.with { cluster in
      try cluster.follow()
      let guest = cluster.addPeer("d", id: MemberID(Self.added))
      guest.listen()
      var hello = guest.hello()
      hello.offerVersion4(
        introducing: Announcement(level: .v2, slot: guest.id, peerURLs: [guest.url], tableIndex: 5))

      let connection = cluster.platform.sockets.connect()
      connection.send(.hello(hello))
      #expect(cluster.platform.sockets.dialed.last == "d")
      cluster.b.append(isListed ? .members(Self.addition) : .noSpaceAlarm)
      #expect(connection.isActive && guest.link.isActive)
      cluster.b.append()
      cluster.run(20)

      #expect(
        [connection.isActive, guest.link.isActive] == [isListed, isListed])
    }
  }

  @Test func `a restarted member dials the members of its saved table before it has replayed its log`() throws
  {
    try MemberFixture.with { cluster in
      try cluster.follow()
      cluster.b.append(.members(Self.addition))
      cluster.kill()

      cluster.platform.held = ["apply"]
      try cluster.start()

      #expect(
        Set(cluster.platform.sockets.dialed) == ["b", "c", "d"] && cluster.member.status.members.count == 4)
    }
  }

  @Test func `a change is checked only against a list that a read has confirmed`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()
      cluster.b.respondsToReads = false

      let change = cluster.change(.promote(id: Self.added))
      cluster.run(1000)
      #expect(change.state() == .waiting)
      cluster.b.respondsToReads = true
      cluster.run(1000)

      #expect(change.state() == .failed(.keyspace(.members(.notFound))))
    }
  }

  @Test func `a linearizable read sees the member list of its index`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()
      cluster.platform.held = ["apply"]
      cluster.b.append(.members(Self.addition))
      let (member, counts) = (cluster.member, Recorder<Int>())

      member.confirmRead(timeout: .seconds(1), on: EagerEventLoop(timers: cluster.platform.loop)) { _ in
        counts.add(member.status.members.count)
      }
      cluster.run()
      cluster.platform.held = []

      #expect(counts.values == [4])
    }
  }

  @Test func `an emptied member replaces its predecessor`() throws {
    try MemberFixture.with { cluster in
      try cluster.lead()
      cluster.c.disconnect()
      let successor = MemberSlot(initialID: cluster.c.id).id(ofDirectory: 9)

      (cluster.c.id, cluster.c.incarnation, cluster.c.state, cluster.c.log) = (successor, 9, .joining, [])
      cluster.c.connect()
      cluster.run(2500)

      #expect(cluster.member.membership == Membership(voters: [cluster.id, cluster.b.id, successor]))
      #expect(
        cluster.member.status.members.map(\.id) == [cluster.id, cluster.b.id, successor]
          && cluster.member.loop.timers.due(.reconfiguration) == nil)
    }
  }

  @Test func `removing a member that is down takes two commands and one logged change`() throws {
    try MemberFixture.with { cluster in
      try cluster.lead()
      cluster.c.disconnect()
      let id = cluster.c.id.rawValue
      cluster.log.values = []

      cluster.change(.remove(id: id))
      cluster.run(1100)

      #expect(cluster.b.commands.dropFirst(2) == [.members(.remove(id: id)), .members(.forget(id: id))])
      #expect(cluster.log.count("id=\(cluster.c.id) peer=c") == 1)
    }
  }

  @Test func `an addition first removes an unlisted member that has its URL`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()
      cluster.b.append(
        .membership,
        Membership(voters: [cluster.id, cluster.b.id], learners: [cluster.c.id.placeholder]).encoded)

      cluster.change(.add(peerURLs: [cluster.c.url], isLearner: true))

      let commands = cluster.b.link.frames.forwards.map(\.command)
      #expect(commands.count == 2 && commands.first == .members(.remove(id: cluster.c.id.rawValue)))
    }
  }

  @Test(arguments: [false, true])
  func `a member publishes its URLs only when it is in the membership, and has applied its leader's term`(
    isListed: Bool
  ) throws {
    try MemberFixture.with { cluster in
      try cluster.follow(atLevel: .v1)
      var records = cluster.records
      records[0].clientURLs = []
      cluster.b.append(.setLevel(.v2))
      cluster.b.append(.members(.bootstrap(records)))

      cluster.c.lead(term: 2, after: cluster.b)
      cluster.run(3000)
      #expect(cluster.member.status.proposalsPending == 0)
      cluster.c.append(
        .membership, Membership(voters: cluster.peers.map(\.id) + (isListed ? [cluster.id] : [])).encoded)

      #expect(cluster.c.link.frames.forwards.count == (isListed ? 1 : 0))
    }
  }

  @Test func `the table is saved only when it changes`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()
      unlink(cluster.folder + "/members")

      let isSaved = [Command.noSpaceAlarm, .members(Self.addition)].map {
        cluster.b.append($0)
        return cluster.exists("members")
      }

      #expect(isSaved == [false, true])
    }
  }

  @Test func `a member gets the priority of the name that it publishes`() throws {
    try MemberFixture.with { cluster in
      cluster.configuration.members[1].priority = 5
      cluster.configuration.members[2].priority = 3
      try cluster.lead()
      cluster.propose(
        .members(.publish(id: cluster.b.id.rawValue, name: "x", clientURLs: ["http://b:2379"], peerURLs: nil))
      )

      cluster.member.handOver(timeout: .milliseconds(500)) {}
      cluster.run(100)

      #expect(cluster.peers.map { $0.link.frames.messages.contains(.timeoutNow) } == [false, true])
    }
  }
}
