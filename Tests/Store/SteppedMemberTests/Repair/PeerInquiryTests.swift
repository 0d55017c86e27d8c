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
    ("down", "does not respond"), ("closes", "does not respond"), ("garbles", "does not respond"),
    ("new", "has no data yet"),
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
        if state == "garbles" {
          cluster.platform.sockets.servers["c"] = { connection in
            connection.onFrame = { [unowned connection] _ in
              connection.send(bytes: repeatElement(255, count: 16))
            }
          }
        }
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
      // After each round, the peer that has the data is asked for its table.
      #expect(cluster.platform.sockets.dialed == ["b", "c", "b", "b", "c", "c"])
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
      var changes = [
        MemberTableChange.add(id: id.rawValue, peerURLs: ["http://d:2380"], isLearner: isLearner)
      ]
      if isLearner { changes.append(.claim(id: id.rawValue, incarnation: 7)) }

      let (_, results) = try inquire(cluster, after: changes) {
        let added = cluster.addPeer("d", id: id)
        added.state = votes ? .member(since: 9) : .joining
        for peer in [cluster.b, added] { peer.listen() }
      }

      #expect(results.values == (votes ? [true] : []))
      #expect(cluster.options.storedVoters.quorum == 2)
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

  @Test func `a response still counts after its connection has closed`() throws {
    try MemberFixture.with { cluster in
      let (_, results) = try inquire(cluster) {
        cluster.b.listen()
        cluster.platform.sockets.servers["c"] = { _ in }
      }

      cluster.b.disconnect()
      cluster.platform.sockets.connections.last?.send(
        .welcome(.accepted(cluster.c.id, cluster.c.state, incarnation: 7)))

      #expect(results.values == [true])
    }
  }

  @Test func `a dial that succeeds after a stop is closed`() throws {
    try MemberFixture.with { cluster in
      let inquiry = PeerInquiry(
        cluster.options, PendingQuarantine(cause: LostData("lost")), on: cluster.platform)
      cluster.b.listen()

      inquiry.start { _ in }
      inquiry.stop()
      cluster.run()

      #expect(cluster.platform.sockets.connections.map(\.isActive) == [false])
    }
  }

  @Test func `a peer without a valid URL is silent, and an empty table lowers no quorum`() throws {
    try MemberFixture.with { cluster in
      let (_, results) = try inquire(
        cluster, after: [.add(id: 1, peerURLs: ["?"], isLearner: false), .claim(id: 1, incarnation: 7)]
      ) {
        for peer in cluster.peers {
          show(TableCopy(clusterID: cluster.configuration.clusterID, index: 9), at: peer, cluster)
        }
      }

      cluster.run(3000)

      #expect(results.values == [] && cluster.log.count("waiting for 3 peers", "does not respond") == 1)
    }
  }

  @Test(arguments: [false, true])
  func `a learner does not ask itself, and the table of another cluster is ignored`(isForeign: Bool) throws {
    try MemberFixture.with { cluster in
      var records = cluster.records
      (records[0].isLearner, records[2].peerURLs) = (true, ["http://moved:2380"])
      var copy = TableCopy(clusterID: isForeign ? 1 : cluster.configuration.clusterID, index: 9)
      try copy.table.apply(.bootstrap(records))

      _ = try inquire(cluster) { try copy.save(in: cluster.folder) }

      #expect(cluster.platform.sockets.dialed == ["b", isForeign ? "c" : "moved"])
    }
  }
}
