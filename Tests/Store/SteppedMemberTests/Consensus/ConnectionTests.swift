import Keyspace
import MemberHealth
import MemberTable
import MetricTypes
import NIOCore
import Raft
import StoreConfiguration
import Testing

@testable import Member

@Suite struct ConnectionTests {
  @Test func `a member that cannot listen dials nobody`() throws {
    try MemberFixture.with { cluster in
      cluster.platform.sockets.canListen = false

      try cluster.start()

      #expect(cluster.platform.sockets.dialed == [] && cluster.member.status.members.count == 3)
    }
  }

  @Test func `a member announces itself on each new link, and again every five seconds`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow(atLevel: .v1)
      try cluster.checkpoint()
      cluster.kill()
      try cluster.join()
      let own = Announcement(level: .latest, slot: cluster.id, peerURLs: ["http://a:2380"], tableIndex: 0)
      #expect(
        cluster.c.link.take().dropFirst().prefix(2) == [.announce(own), .report(.controlLaneOffer)])

      let seconds = (1...10).filter { _ in
        cluster.run(1000)
        return cluster.c.link.take().announcements == [own]
      }

      #expect(seconds == [5, 10])
    }
  }

  /// In seed 973000130, a leader fell silent before its first report, and its follower stayed ready.
  @Test func `a leader reports its progress on a new link after its greeting, and before any message`() throws
  {
    try MemberFixture.with { cluster in
      try cluster.lead()
      cluster.c.disconnect()

      cluster.c.connect()

      let frames = cluster.c.link.take()
      let early = Array(frames.prefix { [$0].messages.isEmpty })
      #expect(!frames.messages.isEmpty)
      let afterGreeting = early.reports.drop { $0 != .controlLaneOffer }
      #expect(afterGreeting.contains { if case .progress = $0 { true } else { false } })
    }
  }

  @Test func `clients see who is connected, and at which level`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()

      cluster.c.disconnect()

      let members = cluster.member.status.members
      #expect(members.map(\.isConnected) == [true, true, false] && members.map(\.level) == [.v2, .v2, nil])
    }
  }

  @Test func `reports leave at once, and messages and pongs are noted`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()
      let (loop, start) = (cluster.member.loop, cluster.platform.eventLoop.now)
      let link = try #require(loop.peers.link(to: cluster.b.id))

      let report = HashReport(hashes: [.applied(index: 1): 2])
      loop.broadcast(report)
      #expect(cluster.b.link.frames.hashes == [report])
      link.send(.report(.unknown(Array(repeating: 0, count: 40_000))))
      cluster.run(1)
      cluster.b.append()
      cluster.c.send(.pong(cluster.now))

      let reported = cluster.platform.reported
      #expect(reported.sent?.content == cluster.b.link.frames.messages.last && reported.received?.term == 1)
      #expect(link.backlog.isDraining(since: start))
      #expect(cluster.member.peerTraffic?[cluster.c.id].roundTrips.cumulativeCounts.last == 1)
    }
  }

  @Test func `a guest is dialed where it last announced itself, and is forgotten with the member ID`() throws
  {
    try MemberFixture.with { cluster in
      try cluster.start()
      let guest = cluster.addPeer("d", id: MemberID(0x1234_5600_0000_0001))
      var (hello, announcement) = (guest.hello(), guest.announcement)
      announcement.tableIndex = 5
      hello.offerVersion4(introducing: announcement)
      announcement.peerURLs = ["http://moved:2380"]

      cluster.platform.sockets.connect().send(.hello(hello), .announce(announcement))
      cluster.run(500)
      #expect(Set(exchange(&cluster.platform.sockets.dialed, with: [])) == ["b", "c", "d", "moved"])
      cluster.refuse()
      cluster.run(500)

      #expect(Set(cluster.platform.sockets.dialed) == ["b", "c"])
    }
  }

  @Test(arguments: [false, true])
  func `a refused directory is called back if it has to learn the ID of the cluster`(hasOtherID: Bool) throws
  {
    try MemberFixture.with { cluster in
      try cluster.join()
      cluster.c.disconnect()
      (cluster.c.id, cluster.c.state) = (
        MemberSlot(initialID: cluster.c.id).id(ofDirectory: 7), .bootstrapping
      )
      var hello = cluster.c.hello()
      if hasOtherID { hello.clusterID ^= 1 }
      cluster.platform.sockets.dialed = []

      cluster.platform.sockets.connect().send(.hello(hello))

      #expect(cluster.platform.sockets.dialed == (hasOtherID ? ["c"] : []))
    }
  }

  @Test func `a follower catches up as soon as its link is back`() throws {
    try MemberFixture.with { cluster in
      try cluster.lead()
      cluster.c.link.close()
      cluster.propose(.put("k"))

      cluster.run(5)

      #expect(cluster.c.commands.last == .put("k"))
    }
  }

  @Test func `waiting requests leave in the turn in which the leader is heard again`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()
      cluster.b.incoming.close()
      cluster.run()
      cluster.b.connect()
      _ = (cluster.read(), cluster.propose(.put("k")))

      cluster.b.incoming.send(cluster.b.frame(.heartbeat(Heartbeat(commit: 0, sent: 0, round: 0))))

      #expect(cluster.b.link.frames.readRequests.count == 1 && cluster.b.link.frames.forwards.count == 1)
    }
  }
}
