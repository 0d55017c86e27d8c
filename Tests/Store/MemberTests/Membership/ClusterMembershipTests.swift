import Host
import Keyspace
import MemberTable
import Raft
import StoreConfiguration
import Testing

@testable import Member

@Suite struct ClusterMembershipTests {
  @Test func `a founder starts Raft once, when both peers have recorded it`() {
    var scene = MembershipScene()
    scene.open(to: scene.b)
    for _ in 0..<5 { scene.run { $0.tick($1) } }
    #expect(scene.count("startRaft") == 0 && !scene.membership.identity.isAdmitted)

    scene.open(to: scene.c)
    scene.run { $0.tick($1) }

    #expect(scene.count("startRaft") == 1)
    #expect(scene.membership.identity.initialVoters == scene.configuration.initialVoters.sorted())
  }

  @Test func `under etcd's flags a peer vouches only once its lineage can have come`() {
    var scene = MembershipScene(usesFlags: true)
    for peer in [scene.b, scene.c] { scene.open(to: peer) }
    scene.announce(from: scene.b)
    #expect(scene.count("startRaft") == 0)

    scene.announce(from: scene.c)

    #expect(scene.count("startRaft") == 1)
  }

  @Test func `a peer's first directory is recorded with its acceptance, and a second is refused`() {
    var scene = MembershipScene()

    let welcomes = [7, 7, 8].map { (incarnation: UInt64) in
      let hello = scene.hello(from: scene.b, incarnation: incarnation)
      return scene.run { $0.received(hello, $1) }
    }

    let accepted = Welcome.accepted(scene.membership.myself, .bootstrapping, incarnation: 1)
    #expect(welcomes == [accepted, accepted, .refusedIncarnation])
    #expect(scene.membership.identity.knownPeers == [scene.b: 7])
  }

  @Test func `a refused founder starts without a membership, under an ID of its own`() {
    var scene = MembershipScene()
    let (initial, hello) = (scene.membership.myself, scene.hello(from: scene.c))
    scene.run { $0.received(hello, $1) }

    scene.refuse(.refusedIncarnation)

    #expect(scene.membership.myself != initial && scene.membership.identity.knownPeers == [:])
    #expect(scene.done.filter(["reset", "startRaft"].contains) == ["reset", "startRaft"])
    #expect(scene.seen.raft?.membership == Membership.none)
  }

  @Test func `an admitted founder that is refused ends, and keeps its ID`() {
    var scene = MembershipScene()
    for peer in [scene.b, scene.c] { scene.open(to: peer) }
    let before = scene.membership.identity

    scene.refuse(.refusedIncarnation)

    #expect(scene.count("fail") == 1 && scene.membership.identity == before)
  }

  @Test(arguments: [false, true])
  func `a failed save refuses the peer, and ends the member unless its disk is only full`(isFull: Bool) {
    var scene = MembershipScene()
    let error = FileError(action: "create", path: "identity", errno: isFull ? 28 : 5)

    let welcome = scene.run { membership, _ in membership.failedToSave(inHandshake: error) }

    #expect("\(welcome)".hasPrefix("refused(") && scene.count("fail") == (isFull ? 0 : 1))
  }

  @Test(arguments: ["older", "newer", "recovered"])
  func `a blank directory goes by the newest table that it has seen of a cluster`(kind: String) {
    var scene = MembershipScene(usesFlags: true)
    let own = scene.membership.myself.rawValue
    scene.refuse(.redirected(reason: "exists", scene.configuration.table(at: 5)))
    var copy = scene.configuration.table(at: kind == "newer" ? 6 : 4, [.remove(id: own), .forget(id: own)])
    if kind == "recovered" { copy.clusterID ^= 1 }

    scene.refuse(.redirected(reason: "exists", copy))

    #expect(scene.membership.isMember == (kind == "older"))
    #expect(scene.log.contains { $0.contains("no member with the name a") } == (kind != "older"))
  }

  @Test(arguments: [false, true], [false, true])
  func `a cluster of another name is joined only as an existing one under etcd's flags`(
    usesFlags: Bool, exists: Bool
  ) {
    let joins = [1, UInt64.max].map { difference in
      var scene = MembershipScene(usesFlags: usesFlags, exists: exists)
      var copy = scene.configuration.table(at: 5)
      copy.clusterID ^= difference
      scene.refuse(.redirected(reason: "exists", copy))
      return scene.membership.identity.clusterID == copy.clusterID
    }

    #expect(joins == [true, usesFlags && exists])
  }

  @Test func `a directory that has joined a recovered cluster never returns to the configured one`() {
    var scene = MembershipScene()
    var recovered = scene.configuration.table(at: 5)
    recovered.clusterID ^= 1
    scene.refuse(.redirected(reason: "exists", recovered))

    scene.refuse(.redirected(reason: "exists", scene.configuration.table(at: 9)))

    #expect(scene.membership.identity.clusterID == recovered.clusterID)
  }

  @Test func `a peer with another history is ignored, until this directory changes its ID`() {
    var scene = MembershipScene(usesFlags: true, cached: { $0.table(at: 5) })
    var records = scene.configuration.table(at: 5).table.members
    for at in records.indices { records[at].incarnation = 9 }
    var table = MemberTable()
    try? table.apply(.bootstrap(records))
    let (peer, theirs) = (
      scene.b, Lineage(founders: [], hasEntries: true, table: table, met: [:], isRestored: false)
    )

    scene.run { $0.received(theirs, from: peer, $1) }
    #expect(scene.membership.ignores(peer))
    scene.refuse(.refusedIncarnation)

    #expect(!scene.membership.ignores(peer))
  }

  @Test(arguments: [0, 4] as [LogIndex])
  func `the table is saved when it changes, and a restore's list stays until then`(cachedIndex: LogIndex) {
    var scene = MembershipScene(cached: { $0.table(at: cachedIndex) })
    var saves = [scene.count("saveTable")]
    let addition = MemberTableChange.add(
      id: 0x1234_5600_0000_0001, peerURLs: ["http://d:2380"], isLearner: true)

    for (index, changes) in [(5, []), (6, []), (7, [addition])] as [(LogIndex, [MemberTableChange])] {
      var system = SystemState()
      (system.level, system.members) = (.v2, scene.configuration.table(at: index, changes).table)
      scene.run { membership, _ in
        membership.applied(LogPosition(index: index, term: 1), system: system, membershipIndex: 0)
      }
      saves.append(scene.count("saveTable"))
    }

    #expect(saves == (cachedIndex == 0 ? [0, 1, 1, 2] : [0, 0, 0, 1]) && scene.seen.links.count == 3)
  }
}
