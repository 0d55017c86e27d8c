import Keyspace
import MemberTable
import NIOCore
import Raft
import StoreConfiguration
import Testing

@testable import Member

@Suite struct PeerInquiryTests {
  /// Starts the inquiry of a member that has the table of index 3, and returns its results.
  private func inquire(
    _ cluster: MemberFixture, after changes: [MemberTableChange] = [], prepare: () throws -> Void
  ) throws -> (PeerInquiry, Recorder<Bool>) {
    try cluster.follow()
    for change in changes { cluster.b.append(.members(change)) }
    cluster.kill()
    try prepare()
    let results = Recorder<Bool>()
    let inquiry = PeerInquiry(
      cluster.options, PendingQuarantine(cause: LostData("lost")), on: cluster.platform)
    inquiry.start(results.add)
    cluster.run()
    return (inquiry, results)
  }

  /// Lets a peer say that it has the data, and show this table.
  private func show(_ table: TableCopy, at peer: ScriptedPeer, _ cluster: MemberFixture) {
    cluster.platform.sockets.servers[peer.host] = { connection in
      connection.onFrame = { [unowned connection] in
        connection.send(
          [$0].hello?.offersVersion4 == true
            ? .welcomeVersion4(.redirected(reason: "", table))
            : .welcome(.accepted(peer.id, peer.state, incarnation: 7)))
      }
    }
  }

  @Test(arguments: [
    ("down", "does not respond"), ("closes", "does not respond"), ("new", "has no data yet"),
    ("other", "has no data yet"), ("refuses", "rejected the connection (no)"),
    ("mismatch", "rejected the connection (data directory"),
  ])
  func `it asks each second until a quorum has the data, and says why once a minute`(
    state: String, text: String
  ) throws {
    try MemberFixture.with { cluster in
      let id = cluster.c.id
      let (_, results) = try inquire(cluster) {
        for peer in cluster.peers.prefix(state == "down" ? 1 : 2) { peer.listen() }
        if state == "closes" { cluster.platform.sockets.servers["c"] = { $0.close() } }
        if state == "new" { cluster.c.state = .joining }
        if state == "other" { cluster.c.id = cluster.b.id }
        cluster.c.refusal = ["refuses": .refused(reason: "no"), "mismatch": .refusedIncarnation][state]
      }

      cluster.run(60_000)
      #expect(
        cluster.log.count("b has the cluster's data, c \(text)") == 2
          && cluster.platform.sockets.dialed.count { $0 == "c" } == 61)
      #expect(cluster.platform.sockets.connections.count(where: \.isActive) == 1)
      (cluster.c.id, cluster.c.state, cluster.c.refusal) = (id, .member(since: 0), nil)
      cluster.c.listen()
      cluster.run(9000)

      #expect(results.values == [true] && !cluster.platform.sockets.connections.contains { $0.isActive })
      #expect(cluster.platform.sockets.dialed.count { $0 == "c" } == 62)
    }
  }

  @Test func `responses of different rounds make no quorum`() throws {
    try MemberFixture.with { cluster in
      let (_, results) = try inquire(cluster) {
        cluster.b.listen()
        cluster.platform.sockets.servers["c"] = { _ in }
      }

      cluster.b.disconnect()
      cluster.c.listen()
      cluster.run(3999)
      #expect(cluster.c.link.frames.hello == nil)
      cluster.run(1)

      #expect(cluster.c.link.frames.hello != nil && results.values == [])
    }
  }

  @Test func `a stopped inquiry ends once, and does not start again`() throws {
    try MemberFixture.with { cluster in
      let (inquiry, results) = try inquire(cluster) {}

      for _ in 0..<2 { inquiry.stop() }
      inquiry.start(results.add)
      cluster.run(5000)

      #expect(results.values == [false, false] && cluster.platform.sockets.dialed == ["b", "c"])
    }
  }

  @Test(arguments: [false, true], [false, true])
  func `a learner counts once it says that it votes`(isLearner: Bool, votes: Bool) throws {
    try MemberFixture.with { cluster in
      let id = MemberID(0x1234_5600_0000_0001)

      let (_, results) = try inquire(
        cluster, after: [.add(id: id.rawValue, peerURLs: ["http://d:2380"], isLearner: isLearner)]
      ) {
        let added = cluster.addPeer("d", id: id)
        added.state = votes ? .member(since: 9) : .joining
        for peer in [cluster.b, added] { peer.listen() }
      }

      #expect(results.values == (votes ? [true] : []))
    }
  }

  @Test(arguments: ["newer", "older", "leaving", "other cluster"])
  func `a peer's table lowers the quorum only if it is newer and settled`(kind: String) throws {
    try MemberFixture.with(members: 4) { cluster in
      let removed = cluster.peers[2].id.rawValue
      var table = try cluster.table(at: kind == "older" ? 3 : 4, .remove(id: removed))
      if kind != "leaving" { try table.table.apply(.forget(id: removed)) }
      if kind == "other cluster" { table.clusterID ^= 1 }

      let (_, results) = try inquire(cluster) {
        show(table, at: cluster.b, cluster)
        cluster.c.listen()
      }
      cluster.run(3000)

      #expect(results.values == (kind == "newer" ? [true] : []))
    }
  }

  @Test func `a peer that has moved is found through any table`() throws {
    try MemberFixture.with { cluster in
      let (_, results) = try inquire(cluster) {
        show(
          try cluster.table(at: 1, .update(id: cluster.c.id.rawValue, peerURLs: ["http://moved:2380"])),
          at: cluster.b, cluster)
        cluster.addPeer("moved", id: cluster.c.id).listen()
      }

      cluster.run(1000)

      #expect(results.values == [true])
    }
  }
}
