import Raft
import Testing

/// A member whose disk has stalled may hold 100 bytes for it: the sum of its two limits.
@Suite struct DiskBacklogTests {
  private let now = MonotonicTime(nanoseconds: 0)
  private let payload = [UInt8](repeating: 0, count: 10)
  private var ticket: PersistTicket = 0
  private var raft = Raft(
    configuration: RaftConfiguration(id: MemberID(1), maxInflightBytes: 40, maxUncommittedBytes: 60, seed: 1),
    restoring: RestoredState(initialMembership: Membership(voters: [1, 2, 3].map { MemberID($0) })),
    at: MonotonicTime(nanoseconds: 0))

  private mutating func step(_ input: Input) {
    raft.step(input, at: now)
    for case .persist(let persist) in raft.takeOutputs() { ticket = persist.ticket }
  }

  private mutating func receive(_ content: Message.Content, term: Term, from sender: UInt64) {
    step(.message(Message(term: term, content: content), from: MemberID(sender)))
  }

  private mutating func receiveEntry() {
    let previous = LogPosition(index: raft.lastIndex, term: min(raft.lastIndex, 1))
    let entry = Entry(index: previous.index + 1, term: 1, kind: .command, payload: payload)
    receive(.append(Append(previous: previous, entries: [entry], commit: 0)), term: 1, from: 2)
  }

  private mutating func commitOnFollowers() {
    step(.propose([Proposal(id: 1, payload: payload)]))
    for follower: UInt64 in [2, 3] {
      receive(
        .appendResponse(.accepted(agreed: raft.lastIndex, durable: raft.lastIndex)), term: 2, from: follower)
    }
  }

  @Test mutating func `a follower ignores appends until its disk has caught up`() {
    for _ in 0..<30 { receiveEntry() }
    #expect(raft.lastIndex == 10)

    step(.persisted(ticket))
    for _ in 0..<30 { receiveEntry() }

    #expect(raft.lastIndex == 20)
  }

  @Test mutating func `a leader whose followers commit without it waits for its own disk`() {
    receive(.timeoutNow, term: 1, from: 2)
    step(.persisted(ticket))
    receive(.voteResponse(granted: true), term: 2, from: 2)
    for _ in 0..<30 { commitOnFollowers() }
    #expect(raft.commitIndex == 11)

    step(.persisted(ticket))
    for _ in 0..<30 { commitOnFollowers() }

    #expect(raft.commitIndex == 21)
  }
}
