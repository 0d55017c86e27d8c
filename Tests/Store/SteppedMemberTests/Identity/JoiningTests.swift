import Glibc
import Keyspace
import MemberTable
import NIOCore
import Raft
import Reconfiguration
import StoreConfiguration
import Testing

@testable import Member

@Suite struct JoiningTests {
  private static let added: UInt64 = 0x1234_5600_0000_0001

  private static func lineage(_ founders: [MemberID], hasEntries: Bool = false, met: [MemberID: UInt64] = [:])
    -> Lineage
  {
    Lineage(founders: founders, hasEntries: hasEntries, table: MemberTable(), met: met, isRestored: false)
  }

  private static func redirect(_ cluster: MemberFixture, to table: TableCopy) {
    cluster.b.refusal = .redirected(reason: "exists", table)
    cluster.b.listen()
    cluster.b.link.close()
    cluster.run(450)
  }

  @Test func `a founder votes once both peers have recorded it, and at once after a restart`() throws {
    try MemberFixture.with { cluster in
      try cluster.start()
      cluster.b.connect()
      cluster.run(5000)
      #expect(!cluster.member.mayVote && cluster.b.link.frames.hello?.membershipState == .bootstrapping)
      #expect(
        cluster.b.link.frames.announcements.last?.level == .v1
          && cluster.log.count("first start", "known by=1") == 1)

      cluster.c.listen()
      cluster.run(200)
      #expect(cluster.member.mayVote && cluster.b.link.frames.announcements.last?.level == .v2)
      cluster.kill()
      try cluster.start()

      #expect(
        cluster.member.mayVote
          && cluster.savedIdentity.initialVoters == cluster.configuration.initialVoters.sorted())
    }
  }

  @Test func `a founder waits for its first attempt to reach each peer`() throws {
    try MemberFixture.with(members: 5) { cluster in
      cluster.platform.sockets.servers["e"] = { _ in }
      try cluster.start()

      for peer in cluster.peers.prefix(3) { peer.connect() }
      cluster.run(1999)
      #expect(!cluster.member.mayVote)
      cluster.run(1001)

      #expect(cluster.member.mayVote)
    }
  }

  @Test(arguments: ["quiet", "misdialed", "refusal", "member", "history"])
  func `under etcd's flags a new majority starts after three quiet seconds`(event: String) throws {
    try MemberFixture.with { cluster in
      cluster.configuration.isOnlyInitial = true
      try cluster.start()
      (cluster.b.state, cluster.b.lineage) = (
        .bootstrapping, Self.lineage(cluster.configuration.initialVoters)
      )
      cluster.run(1500)

      cluster.b.connect()
      switch event {
      case "refusal":
        (cluster.c.state, cluster.c.refusal) = (.bootstrapping, .refused(reason: "no"))
        cluster.c.connect()
      case "member": cluster.platform.sockets.connect().send(.hello(cluster.c.hello(.inquiry)))
      case "misdialed":
        var hello = cluster.c.hello()
        hello.to = cluster.b.id
        cluster.platform.sockets.connect().send(.hello(hello))
      case "history":
        cluster.platform.sockets.connect().send(
          .hello(cluster.c.hello()), .report(.lineage(Self.lineage([], hasEntries: true))))
      default: break
      }
      cluster.c.disconnect()
      let votes = [1499, 1, 1000].map { (milliseconds: Int64) in
        cluster.run(milliseconds)
        return cluster.member.mayVote
      }

      #expect(votes == [false, ["quiet", "misdialed"].contains(event), event != "history"])
      #expect(cluster.log.count("bootstrapping a new cluster", "absent=c") == (event == "history" ? 0 : 1))
    }
  }

  @Test(arguments: [false, true])
  func `under etcd's flags a peer vouches only after its announcement, and for the same founders`(
    agrees: Bool
  ) throws {
    try MemberFixture.with { cluster in
      cluster.configuration.isOnlyInitial = true
      try cluster.start()
      let (initial, founders) = (cluster.id, cluster.configuration.initialVoters)
      cluster.b.connect()
      cluster.c.connect(announces: false)
      #expect(!cluster.member.mayVote && cluster.c.link.frames.lineages.first?.founders == founders.sorted())

      cluster.c.send(.report(.lineage(Self.lineage(agrees ? founders : [cluster.c.id], hasEntries: true))))
      cluster.c.send(.announce(cluster.c.announcement))
      #expect(cluster.member.mayVote == agrees)
      cluster.run(1000)

      #expect((cluster.id == initial) == agrees)
    }
  }

  @Test func `a refused new directory takes an ID of its own, and shakes hands again`() throws {
    try MemberFixture.with { cluster in
      try cluster.start()
      let slot = MemberSlot(initialID: cluster.id)
      cluster.c.connect()
      let old = [cluster.c.link, cluster.c.incoming]

      cluster.b.refusal = .refusedIncarnation
      cluster.b.connect()
      cluster.b.refusal = nil
      #expect(cluster.member.membership == Membership.none && cluster.appliedMembership == .none)
      #expect(cluster.savedIdentity.knownPeers == [:] && old.map(\.isActive) == [false, false])
      cluster.run(5)

      #expect(
        cluster.id == slot.id(ofDirectory: cluster.options.seed)
          && cluster.member.status.members.first?.id == cluster.id)
      #expect(
        cluster.c.link.frames.hello?.from == cluster.id
          && cluster.c.link.frames.hello?.membershipState == .joining)
    }
  }

  @Test func `a refusal of the previous ID is void`() throws {
    try MemberFixture.with { cluster in
      for peer in cluster.peers {
        peer.refusal = .refusedIncarnation
        peer.listen()
      }

      try cluster.start()

      #expect(
        cluster.log.count("rejoining with a new member ID") == 1
          && cluster.peers.map(\.link.isActive) == [false, false])
    }
  }

  @Test(arguments: [
    (Welcome.refusedIncarnation, "is not the one"), (.refusedReplaced(by: MemberID(1)), "has been replaced"),
  ])
  func `a member that may have voted ends when a peer knows another directory`(
    refusal: Welcome, message: String
  ) throws {
    try MemberFixture.with { cluster in
      try cluster.join()

      cluster.b.refusal = refusal
      cluster.b.link.close()
      cluster.run(5)

      #expect(cluster.fatal.take().map { "\($0)".contains(message) } == [true])
    }
  }

  @Test(arguments: [false, true], [false, true])
  func `another directory under a known ID is refused, unless only it is a member`(
    isMember: Bool, isPeerMember: Bool
  ) throws {
    try MemberFixture.with { cluster in
      try cluster.start()
      for peer in cluster.peers.prefix(isMember ? 2 : 1) { peer.connect() }

      (cluster.b.incarnation, cluster.b.state) = (8, isPeerMember ? .member(since: 0) : .bootstrapping)
      for _ in 0..<2 { cluster.b.connect() }

      #expect(
        cluster.b.incoming.frames.welcome?.summary
          == (isPeerMember && !isMember ? "accepted" : "other directory"))
      #expect(cluster.log.count("rejected peer") == (isMember && isPeerMember ? 1 : 0))
    }
  }

  @Test func `a member that cannot record a peer ends`() throws {
    try MemberFixture.with { cluster in
      try cluster.start()
      mkdir(cluster.folder + "/identity.new", 0o700)

      cluster.b.connect()

      #expect(
        cluster.fatal.take().count == 1
          && cluster.b.incoming.frames.welcome?.summary.contains("fatal error") == true)
    }
  }

  @Test func `a member with a full disk refuses a new peer for now`() throws {
    try MemberFixture.with { cluster in
      try cluster.start()
      symlink("/dev/full", cluster.folder + "/identity.new")

      cluster.b.connect()

      #expect(cluster.b.incoming.frames.welcome?.summary.contains("disk is full") == true)

      // The refusal has recorded nothing, so the next handshake does.
      unlink(cluster.folder + "/identity.new")
      cluster.b.connect()
      #expect(cluster.savedIdentity.knownPeers == [cluster.b.id: 7])
    }
  }

  @Test func `a name that was edited into the file is refused, and logged once`() throws {
    try MemberFixture.with { cluster in
      try cluster.join()
      cluster.kill()
      cluster.configuration.members.append(MemberFixture.member("d"))
      try cluster.start()

      let stranger = cluster.addPeer("d", id: cluster.configuration.initialVoters[3])
      for _ in 0..<2 { stranger.connect() }

      #expect(stranger.incoming.frames.welcome?.summary.contains("no member with this name") == true)
      #expect(cluster.log.count("not part of the initial cluster") == 1)
    }
  }

  @Test(arguments: [false, true])
  func `an added member takes its ID from the table, and votes if its own claim is committed`(
    isOwnClaim: Bool
  ) throws {
    try MemberFixture.with { cluster in
      let own = cluster.configuration.members.removeFirst()
      var copy = try cluster.table(at: 5, .add(id: Self.added, peerURLs: [own.peerURL], isLearner: false))
      cluster.configuration.members.insert(own, at: 0)
      cluster.configuration.members[0].initialClusterState = .existing
      try cluster.start()

      Self.redirect(cluster, to: copy)
      let hello = try #require(cluster.b.link.frames.hello)
      #expect(
        hello.from.rawValue == Self.added && hello.membershipState == .bootstrapping
          && !cluster.member.mayVote)
      #expect(hello.incarnation != cluster.options.seed && hello.introduction?.tableIndex == 5)
      try copy.table.apply(.claim(id: Self.added, incarnation: isOwnClaim ? hello.incarnation : 1))
      copy.index = 6
      #expect(cluster.log.count("was recovered") == 0)
      Self.redirect(cluster, to: copy)
      let id = cluster.id
      #expect(
        cluster.member.mayVote && (id.rawValue == Self.added) == isOwnClaim && id.sharesSlot(with: hello.from)
      )
      cluster.kill()
      try cluster.start()

      #expect(
        cluster.id == id && cluster.savedIdentity.addedName == "a"
          && cluster.member.loop.membership.hello(to: id, .snapshot, cluster.member.loop.observeMembership())
            .membershipState == .joining
      )
    }
  }

  @Test func `a blank directory that the table does not list says so, and keeps running`() throws {
    try MemberFixture.with { cluster in
      try cluster.start()
      let own = cluster.id.rawValue

      Self.redirect(cluster, to: try cluster.table(at: 5, .remove(id: own), .forget(id: own)))
      cluster.run(1000)

      #expect(cluster.log.count("no member with the name a") == 1 && !cluster.member.mayVote)
    }
  }

  @Test(arguments: ["own", "recovered", "other", "token", "empty"])
  func `a blank directory follows only the table of its own or a recovered cluster`(kind: String) throws {
    try MemberFixture.with { cluster in
      if kind == "token" {
        (cluster.configuration.isOnlyInitial, cluster.configuration.members[0].initialClusterState) = (
          true, .existing
        )
      }
      try cluster.start()
      let before = cluster.member.identity
      var copy = try cluster.table(at: 5)
      copy.clusterID = ["own": before.clusterID, "other": 1, "token": 1][kind] ?? before.clusterID ^ 1
      if kind == "empty" { copy.table = MemberTable() }

      Self.redirect(cluster, to: copy)

      if ["other", "empty"].contains(kind) {
        #expect(cluster.member.identity == before && cluster.log.count("reason=exists") == 1)
      } else {
        #expect(
          cluster.member.identity.clusterID == copy.clusterID && cluster.id != before.memberID
            && cluster.member.mayVote)
        #expect(TableCopy.read(in: cluster.folder) == copy && cluster.savedIdentity.addedName == nil)
        #expect(cluster.log.count("was recovered") == (kind == "recovered" ? 1 : 0))
      }
    }
  }

  @Test func `a blank directory joins a recovered cluster whose member calls`() throws {
    try MemberFixture.with { cluster in
      try cluster.start()
      cluster.c.connect()
      var hello = cluster.b.hello()
      hello.clusterID ^= 1

      cluster.platform.sockets.connect().send(.hello(hello))

      let identity = cluster.savedIdentity
      #expect(
        cluster.member.identity.clusterID == hello.clusterID && cluster.member.mayVote
          && identity.knownPeers == [:])
      #expect(!identity.hasInitialID && identity.incarnation != cluster.options.seed)
    }
  }

  @Test func `a member that has missed an addition learns it from a peer's table that lists it`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()
      let copy = try cluster.table(at: 9, .add(id: Self.added, peerURLs: ["http://d:2380"], isLearner: false))

      Self.redirect(cluster, to: copy)

      var unrelated = TableCopy(clusterID: copy.clusterID, index: 10)
      try unrelated.table.apply(.bootstrap(Array(cluster.records.dropFirst())))
      Self.redirect(cluster, to: unrelated)

      #expect(TableCopy.read(in: cluster.folder) == copy)
    }
  }

  @Test(arguments: ["newer", "older", "other cluster", "other history"])
  func `a member learns of its removal only from a newer table of its own history`(kind: String) throws {
    try MemberFixture.with { cluster in
      cluster.configuration.isOnlyInitial = true
      try cluster.follow()
      var records = cluster.records
      if kind == "other history" { records[1].incarnation = 8 }
      var copy = TableCopy(
        clusterID: cluster.configuration.clusterID ^ (kind == "other cluster" ? 1 : 0),
        index: kind == "older" ? 3 : 4)
      for change in [
        MemberTableChange.bootstrap(records), .remove(id: cluster.id.rawValue),
        .forget(id: cluster.id.rawValue),
      ] { try copy.table.apply(change) }

      Self.redirect(cluster, to: copy)
      cluster.run(for: MembershipUpkeep.removalGrace)

      #expect(cluster.fatal.take().map { $0 is RemovedMember } == (kind == "newer" ? [true] : []))
      #expect(cluster.log.count("reason=exists") == 1)
    }
  }

  @Test(arguments: [false, true])
  func `a peer of another history is ignored`(comesFirst: Bool) throws {
    try MemberFixture.with { cluster in
      cluster.configuration.isOnlyInitial = true
      try cluster.join()
      let other = PeerFrame.report(
        .lineage(Self.lineage(cluster.configuration.initialVoters, hasEntries: true, met: [cluster.id: 1])))
      if comesFirst { cluster.c.send(other) }
      cluster.b.lead(term: 1)
      cluster.b.append()
      #expect(cluster.b.link.frames.lineages.last?.hasHistory == true)

      if !comesFirst { cluster.c.send(other) }
      cluster.c.lead(term: 5)
      let snapshot = cluster.platform.sockets.connect()
      snapshot.send(.hello(cluster.c.hello(.snapshot)))
      #expect(
        cluster.member.raftStatus.term == 1 && !snapshot.isActive && cluster.log.count("started twice") == 1)
      cluster.b.disconnect()
      cluster.c.link.frames = []
      cluster.run(10_000)

      #expect(cluster.log.count("started twice") == 2 && cluster.c.link.frames.lineages.count == 2)
    }
  }

  @Test func `a leader of another history gets no snapshot installed, and no patience for long frames`()
    throws
  {
    try MemberFixture.with { cluster in
      cluster.configuration.isOnlyInitial = true
      try cluster.follow(atLevel: .v1)
      let (loop, path) = (cluster.member.loop, cluster.folder + "/snapshots/new")
      close(creat(path, 0o600))
      cluster.b.send(.report(.lineage(Self.lineage([], hasEntries: true, met: [cluster.id: 1]))))

      let descriptor = SnapshotDescriptor(
        position: LogPosition(index: 9, term: 1), membership: cluster.appliedMembership)
      cluster.post(
        .snapshotReceived(ReceivedSnapshot(descriptor: descriptor, term: 1, path: path), from: cluster.b.id))
      for _ in 0..<5 {
        loop.receivedPartOfFrame(from: cluster.b.id, isLast: false)
        cluster.run(500)
      }

      #expect(!cluster.exists("snapshots/new") && cluster.member.raftStatus.leader == nil)
    }
  }

  @Test(arguments: [false, true])
  func `a directory that is a member or has had a leader joins no recovered cluster`(isMember: Bool) throws {
    try MemberFixture.with { cluster in
      try cluster.start()
      if !isMember { cluster.refuse() }
      for peer in cluster.peers { peer.connect() }
      if !isMember { cluster.b.lead(term: 1) }
      var hello = cluster.c.hello()
      hello.clusterID ^= 1

      cluster.platform.sockets.connect().send(.hello(hello))

      #expect(cluster.member.identity.clusterID == cluster.configuration.clusterID)
    }
  }

  @Test(arguments: ["admitted", "file"])
  func `other founders in a peer's lineage matter only to a new founder under etcd's flags`(situation: String)
    throws
  {
    try MemberFixture.with { cluster in
      cluster.configuration.isOnlyInitial = situation != "file"
      if situation == "admitted" { try cluster.join() } else { try cluster.start() }
      let id = cluster.id

      cluster.b.lineage = Self.lineage([cluster.b.id], hasEntries: true)
      cluster.b.connect()
      cluster.run(1000)

      #expect(cluster.id == id)
    }
  }

  @Test func `a directory with an ID of its own starts at once, and calls its peers`() throws {
    try MemberFixture.with { cluster in
      cluster.platform.sockets.servers["c"] = { _ in }
      try cluster.start()
      cluster.platform.sockets.dialed = []

      cluster.refuse()

      #expect(cluster.member.mayVote && cluster.platform.sockets.dialed.contains("b"))
      #expect(cluster.member.status.members.first?.id == cluster.id)
    }
  }

  @Test func `a peer that takes an ID of its own frees its initial one`() throws {
    try MemberFixture.with { cluster in
      try cluster.join()

      (cluster.c.id, cluster.c.state) = (MemberSlot(initialID: cluster.c.id).id(ofDirectory: 7), .joining)
      cluster.c.connect()

      #expect(cluster.savedIdentity.knownPeers == [cluster.b.id: 7])
    }
  }

  @Test(arguments: [false, true])
  func `a directory records its name unless it has its configured slot as an initial member`(isInitial: Bool)
    throws
  {
    try MemberFixture.with { cluster in
      try cluster.start()
      var records = cluster.records
      if isInitial { records[0].id = Self.added }
      var copy = TableCopy(clusterID: cluster.configuration.clusterID ^ 1, index: 5)
      try copy.table.apply(.bootstrap(Array(records.dropFirst(isInitial ? 0 : 1))))
      if !isInitial {
        try copy.table.apply(.add(id: records[0].id, peerURLs: records[0].peerURLs, isLearner: false))
      }

      Self.redirect(cluster, to: copy)

      #expect(cluster.savedIdentity.addedName == "a")
    }
  }

  @Test func `a directory that cannot record its new cluster ends`() throws {
    try MemberFixture.with { cluster in
      try cluster.start()
      var copy = try cluster.table(at: 5)
      copy.clusterID ^= 1
      mkdir(cluster.folder + "/identity.new", 0o700)

      Self.redirect(cluster, to: copy)

      #expect(cluster.fatal.take().count == 1)
    }
  }

  @Test func `a member that waits for its claim is not treated as a founder`() throws {
    try MemberFixture.with { cluster in
      let own = cluster.configuration.members.removeFirst()
      let copy = try cluster.table(at: 5, .add(id: Self.added, peerURLs: [own.peerURL], isLearner: false))
      cluster.configuration.members.insert(own, at: 0)
      (cluster.configuration.isOnlyInitial, cluster.configuration.members[0].initialClusterState) = (
        true, .existing
      )
      try cluster.start()
      cluster.refuse(.redirected(reason: "exists", copy))
      cluster.b.lineage = Self.lineage([cluster.b.id], hasEntries: true)

      cluster.b.connect()
      cluster.run(10_000)

      #expect(cluster.id.rawValue == Self.added && cluster.log.count("an election needs") == 1)
    }
  }

  @Test func `the only founder leads at once`() throws {
    try MemberFixture.with(members: 1) { cluster in
      try cluster.start()

      #expect(cluster.member.raftStatus.role == .leader)
    }
  }
}
