import Keyspace
import MemberTable
import Raft
import Reconfiguration
import StoreConfiguration
import Testing

@testable import Member

@Suite struct HandshakeRulesTests {
  /// The member's rules, and a hello from its founding peer `b`, which both get changed in one or two respects.
  private struct Call {
    var rules: HandshakeRules
    var hello: Hello

    var verdict: String { Self.text(rules.verdict(on: hello)) }

    func verdictOnWelcome(in slot: MemberSlot) -> String {
      Self.text(
        rules.verdict(
          onWelcomeFrom: hello.from, hello.membershipState, incarnation: hello.incarnation, in: slot,
          isVersion4: hello.offersVersion4))
    }

    func with(_ change: (inout Call) throws -> Void) rethrows -> Call {
      var call = self
      try change(&call)
      return call
    }

    var old: Call { with { $0.hello.to = rules.identity.memberID } }
    var new: Call { with { $0.hello.membershipState = .bootstrapping } }
    var atNewMember: Call { with { ($0.rules.ownState, $0.rules.isBlank) = (.bootstrapping, true) } }

    func table(_ copy: TableCopy) -> Call { with { $0.rules.view.learn(copy) } }
    func from(_ id: UInt64) -> Call { with { $0.hello.from = MemberID(id) } }
    func purpose(_ purpose: Hello.Purpose) -> Call { with { $0.hello.purpose = purpose } }
    func since(_ index: LogIndex) -> Call { with { $0.hello.membershipState = .member(since: index) } }

    private static func text(_ verdict: HandshakeRules.Verdict) -> String {
      if case .refuse(let welcome) = verdict {
        welcome.summary
      } else {
        "\(verdict)".prefix { $0 != "(" } + "."
      }
    }
  }

  private static let added: UInt64 = 0x1234_5600_0000_0001
  private static let addition = MemberTableChange.add(
    id: added, peerURLs: ["http://d:2380"], isLearner: false)

  private func call(_ cluster: MemberFixture) throws -> Call {
    try cluster.join()
    let loop = cluster.member.loop
    return Call(rules: loop.membership.handshakeRules(loop.observeMembership()), hello: cluster.b.hello())
  }

  private func expect(_ call: Call, _ verdict: String, at place: SourceLocation = #_sourceLocation) {
    #expect(call.verdict.contains(verdict), sourceLocation: place)
  }

  @Test func `versions and levels`() throws {
    try MemberFixture.with { cluster in
      let call = try call(cluster)
      let raised = call.table(try cluster.table(at: 5))

      expect(call.old, "meet.")
      expect(call.with { $0.hello.version = 4 }, "meet.")
      expect(call.with { $0.hello.version = 5 }, "unsupported")
      expect(call.with { ($0.hello.version, $0.rules.speaksVersion4) = (4, false) }, "unsupported")
      expect(raised, "meet.")
      expect(raised.old.since(5), "feature level 2")
      expect(raised.old.since(6), "meet.")
      expect(raised.old.purpose(.snapshot), "meet.")
      expect(raised.old.with { $0.rules.speaksVersion4 = false }, "meet.")
    }
  }

  @Test func `who is called, and by whom`() throws {
    try MemberFixture.with { cluster in
      let call = try call(cluster)
      let misdialed = call.with { $0.hello.to = cluster.c.id }

      expect(misdialed, "refused: member")
      expect(misdialed.purpose(.inquiry), "refused: member")
      expect(call.purpose(.snapshot), "refused: member")
      expect(call.from(1).purpose(.inquiry), "accept.")
      expect(call.from(cluster.id.rawValue), "redirected: member")
      expect(call.from(1), "cluster.conf")
      expect(call.from(1).table(try cluster.table(at: 5)), "member list")
      expect(call.from(1).with { $0.rules.speaksVersion4 = false }, "refused: member")
      let unlisted = call.with { $0.rules.membership = Membership(voters: [cluster.id]) }
      expect(unlisted, "stranger.")
      expect(unlisted.table(try cluster.table(at: 5)), "meet.")
      expect(call.with { $0.rules.membership = .none }, "meet.")
    }
  }

  @Test func `guests`() throws {
    try MemberFixture.with { cluster in
      let guest = Announcement(level: .v2, slot: MemberID(Self.added), peerURLs: [], tableIndex: 6)
      let call = try call(cluster).from(Self.added).with { $0.hello.offerVersion4(introducing: guest) }

      expect(call.table(try cluster.table(at: 5)), "acceptGuest.")
      expect(call.with { $0.rules.guests = [guest] }, "accept.")
      expect(call.table(try cluster.table(at: 6)), "redirected")
      expect(
        call.table(try cluster.table(at: 5, Self.addition, .remove(id: Self.added), .forget(id: Self.added))),
        "redirected")
      expect(call.from(1), "redirected")
      expect(call.new, "redirected")
      expect(call.with { $0.hello.to = cluster.c.id }, "refused")
      expect(
        call.with { $0.rules.guests = Array(repeating: cluster.c.announcement, count: 64) }, "redirected")
      let twin = Announcement(level: .v2, slot: cluster.id, peerURLs: [], tableIndex: 6)
      expect(call.from(cluster.id.rawValue).with { $0.hello.offerVersion4(introducing: twin) }, "redirected")
    }
  }

  @Test func `new directories before there is a table`() throws {
    try MemberFixture.with { cluster in
      let call = try call(cluster).new
      let successor = MemberSlot(initialID: cluster.b.id).id(ofDirectory: 7)
      let replaced = call.with {
        ($0.rules.membership, $0.rules.appliedIndex) = (Membership(voters: [cluster.id, successor]), 5)
      }
      let atSuccessor = call.with { $0.rules.identity.join(cluster: $0.hello.clusterID) }

      expect(call, "meet.")
      expect(call.atNewMember, "meet.")
      expect(atSuccessor, "other directory")
      expect(atSuccessor.atNewMember, "cannot verify")
      expect(call.from(successor.rawValue), "other directory")
      expect(call.since(1).from(successor.rawValue), "acceptSuccessor.")
      expect(call.since(1).from(successor.rawValue ^ 1), "other directory")
      expect(replaced, "other directory")
      expect(replaced.from(successor.rawValue), "other directory")
      expect(replaced.since(5), "replaced")
      expect(replaced.since(6), "meet.")
    }
  }

  @Test func `new directories under a table`() throws {
    try MemberFixture.with { cluster in
      let call = try call(cluster).new
      let (initial, grown) = (try cluster.table(at: 5), try cluster.table(at: 5, Self.addition))
      let claimed = call.from(Self.added).table(
        try cluster.table(at: 5, Self.addition, .claim(id: Self.added, incarnation: 7)))
      let late = call.with { $0.rules.admitsLateFounders = true }

      expect(call.table(initial), "already exists")
      expect(call.table(initial).old.purpose(.snapshot), "meet.")
      expect(call.from(Self.added).table(grown), "claim.")
      expect(call.from(Self.added + 2).table(grown), "already exists")
      expect(claimed, "already exists")
      expect(claimed.since(0), "accept.")
      expect(claimed.since(0).with { $0.hello.incarnation = 8 }, "other directory")
      expect(late.table(initial), "meet.")
      expect(late.table(grown), "already exists")
      expect(late.table(initial).with { $0.hello.incarnation = 8 }, "already exists")
      expect(
        late.table(initial).with { $0.rules.membership = Membership(voters: [cluster.id]) }, "already exists")
      expect(
        late.table(initial).with { $0.rules.identity.join(cluster: $0.hello.clusterID) },
        "already exists")
    }
  }

  @Test func `other clusters`() throws {
    try MemberFixture.with { cluster in
      let call = try call(cluster)
      let (recovered, foreign) = (call.with { $0.hello.clusterID ^= 1 }, call.with { $0.hello.clusterID = 1 })
      let leftBehind = call.with { $0.rules.identity.startCluster($0.hello.clusterID ^ 1) }
      let (table, mismatch) = (try cluster.table(at: 5), "refused: cluster ID mismatch: the peer")

      for unrelated in [
        foreign, foreign.new, foreign.atNewMember, foreign.purpose(.inquiry), recovered.from(1),
        recovered.with({ $0.hello.to = cluster.c.id }),
      ] {
        expect(unrelated, "refused: cluster ID mismatch: check")
      }
      expect(recovered.table(table), mismatch)
      expect(recovered.new, "other directory")
      expect(recovered.new.table(table), "redirected")
      expect(recovered.new.table(table).old, "other directory")
      expect(recovered.new.table(table).atNewMember, mismatch)
      expect(recovered.atNewMember, "joinCluster.")
      expect(leftBehind.atNewMember, mismatch)
      expect(leftBehind.purpose(.inquiry), "accept.")
    }
  }

  @Test func `the peer that responds to this member's own call`() throws {
    try MemberFixture.with { cluster in
      let call = try call(cluster)
      let raised = call.table(try cluster.table(at: 5))

      let verdicts = [call.old, raised, raised.old, raised.new, call.from(cluster.c.id.rawValue)].map {
        $0.verdictOnWelcome(in: MemberSlot(initialID: cluster.b.id))
      }

      #expect(
        verdicts == ["meet.", "meet."] + Array(repeating: "refused: the peer cannot take part yet", count: 3))
    }
  }
}
