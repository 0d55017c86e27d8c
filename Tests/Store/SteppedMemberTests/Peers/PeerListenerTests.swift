import Keyspace
import MemberTable
import NIOCore
import Raft
import StoreConfiguration
import Testing

@testable import Member

@Suite struct PeerListenerTests {
  @Test func `a connection without a hello is closed after five round trips`() throws {
    try MemberFixture.with { cluster in
      try cluster.join()
      let silent = cluster.platform.sockets.connect()

      cluster.run(4999)
      #expect(silent.isActive && !silent.isEstablished)
      cluster.run(1)

      #expect(!silent.isActive && cluster.b.incoming.isActive && cluster.b.incoming.isEstablished)
    }
  }

  @Test func `only an accepted peer keeps its connection`() throws {
    try MemberFixture.with { cluster in
      try cluster.join()
      var stranger = cluster.b.hello()
      stranger.clusterID = 1

      let connections = [
        PeerFrame.ping(1), .hello(stranger), .hello(cluster.b.hello(.inquiry)),
        .hello(cluster.b.hello(.snapshot)),
      ].map { frame in
        let connection = cluster.platform.sockets.connect()
        connection.send(frame)
        return connection
      }

      #expect(connections.map(\.isActive) == [false, false, false, true] && cluster.b.incoming.isActive)
      #expect(
        connections.map { $0.frames.welcome?.summary.prefix(7) } == [nil, "refused", "accepte", "accepte"])
    }
  }

  @Test func `only a peer may send a frame of over 64 KiB`() throws {
    try MemberFixture.with { cluster in
      try cluster.join()
      let connections = [
        cluster.platform.sockets.connect(), cluster.platform.sockets.connect(), cluster.b.incoming,
      ]

      for (connection, length) in zip(connections, [65_536, 65_537, 65_537]) {
        connection.send(
          bytes: PeerFrame.report(.unknown(Array(repeating: 0, count: length - 1))).encoded.prefix(9))
      }

      #expect(connections.map(\.isActive) == [true, false, true])
    }
  }

  @Test func `at most 256 connections are open`() throws {
    try MemberFixture.with { cluster in
      try cluster.start()

      let connections = (0...256).map { _ in cluster.platform.sockets.connect() }
      #expect(connections.firstIndex { !$0.isActive } == 256)
      connections[0].close()
      cluster.run()

      #expect(cluster.platform.sockets.connect().isActive)
    }
  }

  @Test func `strangers' invalid frames are logged ten times a second, and peers' always`() throws {
    try MemberFixture.with { cluster in
      try cluster.join()

      for peer in cluster.peers {
        for connection in (0..<12).map({ _ in cluster.platform.sockets.connect() }) + [peer.incoming] {
          connection.send(bytes: [UInt8](repeating: 0, count: 9))
        }
        cluster.run(1000)
      }

      #expect(cluster.log.count("invalid peer frame") == 22 && cluster.log.count("no handshake") == 20)
    }
  }

  /// The simulator found this with a peer that was cut off between its start and its first report.
  @Test func `a peer's silent connection does not hide that the member is cut off`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()
      cluster.b.role = .silent
      for peer in cluster.peers { peer.disconnect() }

      cluster.platform.sockets.connect().send(.hello(cluster.c.hello()))
      cluster.run(3000)

      #expect(cluster.member.withdrawal != nil)
    }
  }

  @Test func `a peer's new connection replaces its old one without a change of leader`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()
      let (old, link) = (cluster.b.incoming, cluster.b.link)

      cluster.b.connect(announces: false)

      #expect(!old.isActive && link.isActive && cluster.member.raftStatus.leader == cluster.b.id)
      #expect(cluster.listing(of: cluster.b.id)?.level == nil)
    }
  }

  @Test(arguments: [false, true])
  func `either closed connection makes a follower give its leader up`(isOwn: Bool) throws {
    try MemberFixture.with { cluster in
      try cluster.follow()

      (isOwn ? cluster.b.link : cluster.b.incoming).close()
      cluster.run()

      #expect(
        cluster.member.raftStatus.leader == nil && cluster.listing(of: cluster.b.id)?.level == nil)
    }
  }

  @Test func `a call from another directory in the slot ends the link to the old one`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()
      let old = cluster.c.link

      (cluster.c.id, cluster.c.state) = (MemberSlot(initialID: cluster.c.id).id(ofDirectory: 7), .joining)
      cluster.c.connect()
      cluster.run(5)

      #expect(!old.isActive && cluster.c.link.isActive)
      #expect(cluster.savedIdentity.knownPeers == [cluster.b.id: 7])
    }
  }

  @Test func `a peer that has moved is dialed where its introduction says`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()
      cluster.c.disconnect()
      var hello = cluster.c.hello()
      hello.offerVersion4(
        introducing: Announcement(
          level: .v2, slot: cluster.c.id, peerURLs: ["http://moved:2380"], tableIndex: 3))

      cluster.platform.sockets.connect().send(.hello(hello))
      cluster.run(20)

      #expect(cluster.platform.sockets.dialed.contains("moved"))
    }
  }

  @Test func `a frame that arrives slowly counts as a sign of the leader`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()
      cluster.b.role = .silent

      for byte in PeerFrame.report(.unknown([UInt8](repeating: 0, count: 50))).encoded {
        cluster.b.incoming.send(bytes: [byte])
        cluster.run(50)
      }
      #expect(cluster.member.raftStatus.leader == cluster.b.id)
      for _ in 0..<25 {
        cluster.b.send(.ping(1))
        cluster.run(100)
      }

      #expect(cluster.member.raftStatus.leader == nil)
    }
  }
}
