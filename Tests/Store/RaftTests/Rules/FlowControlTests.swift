import Bytes
import Testing

@testable import Raft

@Suite struct FlowControlTests {
  @Test
  func `only a first proposal may exceed the limit on uncommitted bytes, and each refusal has its reason`() {
    var a = DrivenMember.leader(voters: 1) {
      ($0.maxUncommittedBytes, $0.maxEntryBytes, $0.maxInflightBytes) = (4, 5, 1)
    }

    a.expect(
      .propose(bytes: 6), .propose(bytes: 5), .propose(),
      gives: "write [2@1], commit 1; refuse: too large; accept as 2@1; refuse: overloaded")
    a.expect(.propose(), gives: "refuse: not ready")
  }

  @Test func `a commit makes room for exactly the leader's own commands in it`() {
    var a = DrivenMember.follower { $0.maxUncommittedBytes = 4 }.stepped(.append([1]), .from(.b, .timeoutNow))
    a.win()
    a.step(.propose(count: 3))

    // Entry 2 is inherited, 3 begins the term, 4 to 6 are commands, and 7 will be a membership.
    let room = [2, 5, 6, 7].map { (index: LogIndex) in
      a.step(a.synced, .accepted(index, term: 2))
      if index == 6 { a.step(.changeMembership(.addLearner(.d), id: 0)) }
      return a.stepped(.propose(count: 9)).raft.lastIndex - a.raft.lastIndex
    }

    #expect(room == [1, 3, 4, 4])
  }

  @Test func `the bytes in flight are limited, and an acknowledgement frees those that it covers`() {
    var a = DrivenMember.leader { ($0.maxInflightBytes, $0.maxMessageBytes) = (6, 3) }

    let windows = [Input.propose(bytes: 3, count: 4), .accepted(2), .accepted(4)].map { input in
      a.step(input)
      let peer = a.raft.progress[0]
      return [Int(peer.next), peer.inflightMessages, peer.inflightBytes]
    }

    #expect(windows == [[4, 2, 6], [5, 2, 6], [6, 1, 3]])
  }

  @Test func `a new connection gets the entries that its peer is not known to have`() {
    var a = DrivenMember.leader().stepped(.propose(count: 2))

    a.expect(
      .connectionOpened(.b), .heartbeatResponse(agreed: 0),
      gives: "to b: append [2@1 3@1] after 1@1, commit 1")
    a.expect(.accepted(1), .accepted(2), gives: "to b: append [3@1] after 2@1, commit 1")
  }

  @Test func `a rejection of the position before the first entry is ignored`() {
    var a = DrivenMember.candidate()
    a.win()

    a.expect(.from(.b, .appendResponse(.rejected(previous: 0, hint: .origin))), gives: "")
  }

  /// Entries up to 4 are applied, and none is cached. Only entry 2 is on its way to `b`.
  private var aheadOfPeer: DrivenMember {
    var a = DrivenMember.leader { ($0.maxInflightMessages, $0.maxCachedBytes) = (1, 1) }.stepped(.propose())
    a.step(.propose(count: 2), .accepted(2, by: .c))
    return a.stepped(a.synced, .accepted(4, by: .c)).stepped(.applied(4))
  }

  @Test func `one read of the disk is pending for a peer, and the result of another is not sent`() {
    var a = aheadOfPeer
    let load = "loadEntries(for: 2, from: 3, maxBytes: 1048576)"
    let entries = (2...4).map { Entry(index: $0, term: 1, kind: .command, payload: [0]) }

    a.expect(.accepted(2), gives: load)
    a.expect(.tick, gives: "")
    a.expect(.entriesLoaded(for: .b, from: 2, entries: entries), gives: load)
    a.expect(
      .entriesLoaded(for: .b, from: 3, entries: entries.suffix(2)),
      gives: "to b: append [3@1 4@1] after 2@1, commit 4")
  }

  @Test(arguments: [Input.accepted(2), .connectionOpened(.b)])
  func `a peer whose next entry is compacted gets one snapshot, and then what follows it`(input: Input) {
    var a = aheadOfPeer

    a.expect(.logCut(.at(3)), input, gives: "sendSnapshot(to: 2)")
    a.expect(.tick, gives: "")
    a.expect(.heartbeatResponse(agreed: 3), gives: "loadEntries(for: 2, from: 4, maxBytes: 1048576)")
  }

  @Test func `stale responses do not make the leader send acknowledged entries again`() {
    var a = DrivenMember.leader().stepped(.propose(count: 2)).stepped(
      .accepted(2), .applied(1), .logCut(.at(1)))

    a.step(.from(.b, .appendResponse(.rejected(previous: 3, hint: .origin))))

    a.expect(.heartbeatResponse(agreed: 1), gives: "to b: append [3@1] after 2@1, commit 1")
  }

  @Test func `no entries stay cached for a peer whose connection is closed`() {
    var a = DrivenMember.leader { $0.maxCachedBytes = 1000 }.stepped(
      .connectionClosed(.c), .propose(count: 3))

    a.step(a.synced, .accepted(4))

    #expect(a.stepped(.applied(4)).raft.cachedBytes == 0)
  }

  @Test func `an accepted proposal does not keep the refused ones in memory`() {
    var a = DrivenMember.leader { ($0.maxEntryBytes, $0.maxUncommittedBytes) = (100, 150) }
    let bytes = SharedBytes([UInt8](repeating: 1, count: 1000))

    a.step(
      .propose((0..<10).map { Proposal(id: RequestID($0), shared: bytes.part($0 * 100..<$0 * 100 + 100)) }))

    #expect(a.raft.lastIndex == 2 && a.raft.log.cachedEntry(at: 2)?.payload.retainedBytes == 100)
  }
}
