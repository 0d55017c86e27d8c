import Raft
import Testing

@Suite struct FollowerLogTests {
  private var a = DrivenMember.follower()

  @Test(arguments: [false, true])
  mutating func `the write of a replaced entry does not make its replacement durable`(endsFirst: Bool) {
    a.step(.append([1, 1]), .heartbeat(term: 2))
    let old = a.synced
    if endsFirst { a.sync() }

    a.step(.append([2], term: 2), old)

    a.expect(.append([], term: 2), gives: "to b: accepted(agreed: 2, durable: 1)")
    a.expect(a.synced, gives: "to b: accepted(agreed: 2, durable: 2)")
  }

  @Test mutating func `a truncated membership is reverted and announced`() {
    a.step(.append(voters: [.a, .b]))

    a.step(.append([2], term: 2))

    #expect(a.outputs.contains(.membershipChanged(Membership(voters: [.a, .b, .c]))))
  }

  @Test mutating func `an append with nothing to write gets a response while the disk is busy`() {
    a.expect(.append([1], commit: 2), gives: "write [2@1], commit 2; committed(upTo: 2)")

    a.expect(.append([], after: (2, 1)), gives: "to b: accepted(agreed: 2, durable: 1)")
    a.expect(.append([1]), gives: "to b: accepted(agreed: 2, durable: 1)")
  }

  @Test mutating func `a hint precedes the rejected index, and a committed position proves a match`() {
    a.step(.append([1, 1]), .heartbeat(term: 2))

    a.expect(.append([], after: (3, 2), term: 2), gives: "to b: rejected(previous: 3), try 2@1")
    a.expect(
      .from(.b, .committed(LogPosition(index: 2, term: 1)), term: 2), .heartbeat(term: 2),
      gives: "to b: heartbeatResponse, agreed 2; committed(upTo: 2)")
  }

  @Test(arguments: [0, 1] as [LogIndex])
  mutating func `after a pre-vote, committed entries match only if the leader has shown them`(shown: LogIndex)
  {
    a.step(.append([], after: (shown, shown), term: 2))
    a.run(for: 200)

    a.expect(.heartbeat(term: 2), gives: "to b: heartbeatResponse, agreed \(shown); follower in 2, led by b")
  }

  @Test(arguments: [1, 2] as [Term])
  mutating func `during an installation, it acknowledges nothing and takes no other snapshot`(term: Term) {
    a.step(.append([1], term: term), .snapshotReceived(.at(7), from: .b, term: term))

    a.expect(a.synced, .snapshotReceived(.at(8), from: .b, term: term), gives: "")
    a.expect(.snapshotInstalled(.at(7)), gives: "to b: accepted(agreed: 7, durable: 7)")
    a.expect(.snapshotReceived(.at(6), from: .b, term: term), gives: "to b: accepted(agreed: 7, durable: 7)")
  }

  @Test
  mutating func `a commit index alone is written once, by an idle disk, a heartbeat interval after a write`()
  {
    a.step(.append([1]))
    a.step(.from(.b, .committed(LogPosition(index: 2, term: 1))))
    #expect(a.stepped(.tick, after: 20).outputs == [])
    a.sync()

    a.expect(.tick, after: 19, gives: "")
    a.expect(.tick, after: 1, gives: "write [], commit 2")
    a.expect(a.synced, after: 20, gives: "")
  }

  @Test func `terms and entries need a sync, and a commit index does not`() {
    let entry = Entry(index: 1, term: 1, kind: .empty, payload: [])
    let writes: [(HardState?, [Entry])] = [(HardState(), []), (nil, [entry]), (nil, [])]

    #expect(
      writes.map { Persist(ticket: 1, hardState: $0, entries: $1, commit: 1).needsSync } == [
        true, true, false,
      ])
  }

  @Test mutating func `a full cache keeps only the entries that are not both committed and durable`() {
    a = .follower { $0.maxCachedBytes = 1 }
    a.step(.append([1, 1, 1], commit: 2))

    let firstCached = [.applied(1), a.synced, .append([], after: (4, 1), commit: 3), .applied(1)].map {
      input in
      a.step(input)
      return (1...4).first { a.raft.cachedEntries(from: $0, through: $0, maxBytes: 1) != nil }
    }

    #expect(firstCached == [2, 3, 3, 4])
  }
}
