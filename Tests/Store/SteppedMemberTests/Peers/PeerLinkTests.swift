import Keyspace
import MemberTable
import MetricTypes
import NIOCore
import Raft
import StoreConfiguration
import Testing

@testable import Member

@Suite struct PeerLinkTests {
  @Test func `a link redials with a growing delay, which a handshake resets`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()

      for _ in 0..<2 {
        cluster.c.disconnect()
        cluster.platform.sockets.dialed = []
        let dials = [4, 1, 9, 1, 20, 40].map { (milliseconds: Int64) in
          cluster.run(milliseconds)
          return cluster.platform.sockets.dialed.count
        }
        #expect(
          dials == [0, 1, 1, 2, 3, 4]
            && cluster.member.status.members.map(\.isConnected) == [true, true, false])
        cluster.c.connect(announces: false)
        #expect(cluster.member.status.members.map(\.isConnected) == [true, true, true])
        #expect(cluster.member.status.members.map(\.level) == [.v2, .v2, nil])
        cluster.run(100)
      }
    }
  }

  @Test func `a link tries the URL that has just worked, and then each in turn`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()
      cluster.b.append(
        .members(
          .update(id: cluster.c.id.rawValue, peerURLs: [cluster.c.url, "http://x:2380", "http://y:2380"])))
      cluster.platform.sockets.dialed = []

      cluster.c.disconnect()
      cluster.run(15)
      cluster.b.append(.noSpaceAlarm)
      cluster.run(140)
      cluster.b.append(.members(.update(id: cluster.c.id.rawValue, peerURLs: ["http://z:2380"])))
      cluster.run(160)

      #expect(cluster.platform.sockets.dialed == ["c", "x", "y", "c", "x", "z"])
    }
  }

  @Test(arguments: ["http://typo:2380", "https://c:2380"])
  func `a link stays open when the peer's URL is updated`(url: String) throws {
    try MemberFixture.with { cluster in
      cluster.configuration.isOnlyInitial = true
      try cluster.follow()
      let connection = cluster.c.link
      var announcement = cluster.c.announcement
      announcement.peerURLs = [url]

      cluster.b.append(.members(.update(id: cluster.c.id.rawValue, peerURLs: [url])))
      cluster.c.send(.announce(announcement))
      cluster.run(1000)

      #expect(connection.isActive && cluster.member.status.members.allSatisfy(\.isConnected))
    }
  }

  @Test func `a link that breaks after an update returns to the URL that the peer announces`() throws {
    try MemberFixture.with { cluster in
      cluster.configuration.isOnlyInitial = true
      try cluster.follow()
      cluster.b.append(.members(.update(id: cluster.c.id.rawValue, peerURLs: ["http://typo:2380"])))
      cluster.platform.sockets.dialed = []

      cluster.c.link.close()
      cluster.run(100)

      #expect(cluster.platform.sockets.dialed == ["typo", "c"] && cluster.c.link.isActive)
    }
  }

  @Test(arguments: [false, true])
  func `a link leaves a former URL when the peer has restarted`(isUpdated: Bool) throws {
    try MemberFixture.with { cluster in
      cluster.configuration.isOnlyInitial = true
      try cluster.follow()
      let connection = cluster.c.link
      if isUpdated {
        cluster.b.append(.members(.update(id: cluster.c.id.rawValue, peerURLs: ["http://new:2380"])))
      }

      cluster.c.process += 1
      cluster.c.connect()

      #expect(connection.isActive == !isUpdated)
    }
  }

  @Test func `a handshake may take two round trips`() throws {
    try MemberFixture.with { cluster in
      cluster.platform.sockets.servers["b"] = { _ in }
      try cluster.start()
      let first = try #require(cluster.platform.sockets.connections.first)
      first.close()
      cluster.run(5)
      let second = try #require(cluster.platform.sockets.connections.last)

      cluster.run(1999)
      #expect(second.isActive && second.frames.count == 1)
      cluster.run(1)

      #expect(!second.isActive)
    }
  }

  @Test func `a connection that is closed when the dial ends is dialed again`() throws {
    try MemberFixture.with { cluster in
      cluster.platform.sockets.servers["b"] = { $0.close() }
      try cluster.start()

      cluster.b.listen()
      cluster.run(5)

      #expect(cluster.listing(of: cluster.b.id)?.isConnected == true)
    }
  }

  @Test func `a dial that ends after the stop is closed`() throws {
    try MemberFixture.with { cluster in
      try cluster.start()
      cluster.b.listen()

      cluster.member.loop.peers.link(toSlotOf: cluster.b.id)?.dial()
      cluster.member.stopLoop()
      cluster.run()

      #expect(!cluster.b.link.isActive && cluster.b.link.frames == [])
    }
  }

  @Test(arguments: [PeerFrame.snapshotDone.encoded, [UInt8](repeating: 0, count: 9)])
  func `a link closes when the peer sends something else than a response`(bytes: [UInt8]) throws {
    try MemberFixture.with { cluster in
      try cluster.follow()

      cluster.c.link.send(bytes: bytes)

      #expect(!cluster.c.link.isActive)
    }
  }

  @Test func `a refusal is logged once, and again after a success`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()

      for round in 1...2 {
        cluster.c.refusal = .refused(reason: "no")
        cluster.c.link.close()
        cluster.run(500)
        #expect(
          cluster.log.count("peer rejected", "reason=no") == round
            && cluster.c.link.frames.hello?.introduction == nil)
        cluster.c.refusal = nil
        cluster.run(200)
      }
    }
  }

  @Test func `after a redirect a member introduces itself, and logs only a second one`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()
      cluster.c.refusal = .redirected(
        reason: "unknown", TableCopy(clusterID: cluster.configuration.clusterID))

      for round in 0..<2 {
        cluster.c.link.close()
        cluster.run(5)
        #expect(
          cluster.c.link.frames.hello?.introduction == nil && cluster.log.count("peer rejected") == round)
        cluster.run(10)
        #expect(
          cluster.c.link.frames.hello?.introduction?.tableIndex == 3
            && cluster.log.count("peer rejected") == round + 1)
        let refusal = cluster.c.refusal.take()
        cluster.run(20)
        cluster.c.refusal = refusal
      }
    }
  }

  @Test func `a member sends nothing to a peer that cannot take part yet, but introduces itself`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()

      cluster.c.state = .bootstrapping
      cluster.c.link.close()
      cluster.run(15)

      #expect(
        cluster.c.link.frames.count == 1 && cluster.c.link.frames.hello?.introduction != nil
          && !cluster.c.link.isActive)
    }
  }

  @Test(arguments: [false, true])
  func `the refusals of an added member that has not started are no error`(hasStarted: Bool) throws {
    try MemberFixture.with { cluster in
      try cluster.follow()
      let added = cluster.addPeer("d", id: MemberID(0x1234_5600_0000_0001))
      cluster.b.append(.members(.add(id: added.id.rawValue, peerURLs: [added.url], isLearner: true)))
      if hasStarted { cluster.b.append(.members(.claim(id: added.id.rawValue, incarnation: 7))) }

      added.refusal = .refused(reason: "no")
      added.listen()
      cluster.run(100)

      #expect(cluster.log.count("peer rejected") == (hasStarted ? 1 : 0))
    }
  }

  @Test func `a link closes only when its peer leaves 256 MiB unread`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()
      let link = try #require(cluster.member.loop.peers.link(to: cluster.c.id))
      let mebibyte = ByteBuffer(repeating: 0, count: 1 << 20)
      func send(_ count: Int) -> Bool {
        for _ in 0..<count {
          link.send(encoded: mebibyte)
          link.flush()
        }
        return cluster.c.link.isActive
      }

      cluster.c.link.isReading = false
      #expect([send(255), send(1)] == [true, false])
      cluster.run(5)

      #expect(send(2))
    }
  }

  @Test
  func `a member pings a few times a second, repeats its announcement every five seconds, and counts bytes`()
    throws
  {
    try MemberFixture.with { cluster in
      try cluster.lead()
      cluster.run(1000)
      let counters = try #require(cluster.member.peerTraffic?[cluster.b.id])
      cluster.b.link.frames = []

      cluster.run(15_000)
      let received = counters.receivedBytes.current
      cluster.b.send(.ping(42))
      cluster.b.link.send(.pong(.max))

      #expect(
        (30...60).contains(cluster.b.link.frames.pings.count)
          && cluster.b.link.frames.announcements.count == 3
          && cluster.b.link.frames.last == .pong(42))
      #expect(counters.receivedBytes.current == received + 34)
    }
  }

  @Test(arguments: [false, true])
  func `a member of the previous release gets only frames of protocol 3`(isOwn: Bool) throws {
    try MemberFixture.with { cluster in
      if isOwn { cluster.adjust = { $0.maxLevel = .v1 } } else { cluster.b.isOld = true }
      try cluster.join()
      #expect(
        cluster.b.link.take().count == 1
          && cluster.b.incoming.frames.allSatisfy { if case .welcome = $0 { true } else { false } })

      try cluster.lead()
      cluster.b.send(.ping(1))
      cluster.run(6000)

      #expect(cluster.b.link.frames.count == cluster.b.link.frames.messages.count && cluster.b.commands == [])
    }
  }
}
