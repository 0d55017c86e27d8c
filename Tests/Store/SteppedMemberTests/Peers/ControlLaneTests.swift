import Keyspace
import MemberTable
import NIOCore
import Raft
import StoreConfiguration
import Testing

@testable import Member

@Suite struct ControlLaneTests {
  /// Leaves data on the way to `b` that no pong confirms.
  private static func congest(_ cluster: MemberFixture) {
    cluster.b.respondsToPings = false
    cluster.propose(.put("k", bytes: 40_000))
    cluster.run(600)
    (cluster.b.link.frames, cluster.b.incoming.frames) = ([], [])
  }

  @Test(arguments: [false, true])
  func `control frames bypass a backlog if the peer has offered its lane`(isOffered: Bool) throws {
    try MemberFixture.with { cluster in
      try cluster.lead()
      if isOffered { cluster.b.send(.report(.controlLaneOffer)) }
      Self.congest(cluster)

      cluster.b.incoming.send(.ping(1), .ping(2))
      cluster.run(300)

      #expect((isOffered ? cluster.b.incoming : cluster.b.link).frames.prefix(2) == [.pong(1), .pong(2)])
      #expect([cluster.b.link, cluster.b.incoming].map(\.frames.heartbeats) == [3, isOffered ? 3 : 0])
    }
  }

  @Test(arguments: [false, true])
  func `the lane is left once a pong or a new connection ends the backlog`(reconnects: Bool) throws {
    try MemberFixture.with { cluster in
      try cluster.lead()
      cluster.b.send(.report(.controlLaneOffer))
      Self.congest(cluster)

      if reconnects { cluster.b.link.close() } else { cluster.b.send(.pong(cluster.now)) }
      cluster.run(700)

      #expect(
        cluster.b.incoming.frames == []
          && cluster.b.link.frames.reports.contains(.controlLaneOffer) == reconnects)
    }
  }

  @Test func `a full link gets more time while its peer responds`() throws {
    try MemberFixture.with { cluster in
      try cluster.lead()
      func timeouts(of peer: ScriptedPeer) -> [TimeAmount?] {
        [peer.link.stallTimeout, peer.incoming.stallTimeout]
      }
      Self.congest(cluster)

      cluster.run(2500)
      #expect(
        timeouts(of: cluster.b) == [.seconds(10), .seconds(10)]
          && timeouts(of: cluster.c) == [.seconds(2), .seconds(2)])
      cluster.b.role = .silent
      cluster.run(1400)

      #expect(timeouts(of: cluster.b) == timeouts(of: cluster.c))
    }
  }

  @Test(arguments: [false, true])
  func `a lane holds at most 1 MiB that the peer has not read`(isReading: Bool) throws {
    try MemberFixture.with { cluster in
      try cluster.join()
      let lane = try #require(cluster.member.loop.peers.listener?.connection(from: cluster.b.id))
      cluster.b.incoming.isReading = isReading

      let sent = (0..<3).map { _ in lane.sendUnlessFull(ByteBuffer(repeating: 0, count: 512 << 10)) }

      #expect(sent == [true, true, isReading])
    }
  }

  @Test(arguments: ["alive", "silent", "unannounced"])
  func `a peer's lane counts only while its own connection is announced and alive`(state: String) throws {
    try MemberFixture.with { cluster in
      try cluster.follow()
      cluster.c.connect(announces: state != "unannounced")
      cluster.run(state == "silent" ? 2000 : 1999)

      cluster.c.link.send(.leaseQuery(id: 1, lease: 7, renews: false))

      #expect((cluster.c.link.frames.last == .leaseResponse(id: 1, .notLeader)) == (state == "alive"))
    }
  }
}
