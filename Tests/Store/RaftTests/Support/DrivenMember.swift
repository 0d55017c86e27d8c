import Raft
import Testing

/// Member `a` alone. The test plays its peers, its disk and its clock.
///
/// Times are in milliseconds. The heartbeat interval is 20, and the election timeout 100.
struct DrivenMember {
  typealias Settings = (inout RaftConfiguration) -> Void

  var raft: Raft
  var time: UInt64 = 0
  /// Those of the last turn.
  private(set) var outputs: [Output] = []
  private(set) var ticket: PersistTicket = 0

  init(restoring restored: RestoredState, _ settings: Settings = { _ in }) {
    var configuration = RaftConfiguration(
      id: .a, heartbeatInterval: 20_000_000, electionTimeout: 100_000_000, seed: 1)
    settings(&configuration)
    raft = Raft(configuration: configuration, restoring: restored, at: MonotonicTime(nanoseconds: 0))
  }

  /// It follows `b` in term 1. Entry 1 is durable and committed.
  static func follower(_ settings: Settings = { _ in }) -> Self {
    var member = Self(
      restoring: RestoredState(initialMembership: Membership(voters: [.a, .b, .c])), settings)
    member.step(.append([1], after: (0, 0)))
    member.sync()
    return member
  }

  /// It campaigns in term 1, and its vote is not durable yet.
  static func candidate(voters: UInt64 = 3, learners: [MemberID] = [], _ settings: Settings = { _ in })
    -> Self
  {
    let membership = Membership(voters: (1...voters).map { MemberID($0) }, learners: learners)
    var member = Self(restoring: RestoredState(initialMembership: membership), settings)
    member.step(.from(.b, .timeoutNow, term: 0))
    return member
  }

  /// It leads term 1. Entry 1 is durable on all members.
  static func leader(voters: UInt64 = 3, learners: [MemberID] = [], _ settings: Settings = { _ in }) -> Self {
    var member = candidate(voters: voters, learners: learners, settings)
    member.win()
    for peer in member.raft.progress { member.step(.accepted(1, by: peer.id)) }
    return member
  }

  static func adaptive(_ configuration: inout RaftConfiguration) {
    configuration.maxElectionTimeout = 1_000_000_000
  }

  var now: MonotonicTime { MonotonicTime(nanoseconds: time * 1_000_000) }
  var role: Role { raft.status.role }
  var timeout: UInt64 { raft.summary.electionTimeout / 1_000_000 }
  var untilTick: UInt64 { raft.nextDeadline.since(now) / 1_000_000 }
  var text: String { outputs.map(\.text).joined(separator: "; ") }
  var synced: Input { .persisted(ticket) }

  /// Makes one turn. No tick comes during the wait.
  mutating func step(_ inputs: Input..., after wait: UInt64 = 0) { step(inputs, after: wait) }

  mutating func step(_ inputs: [Input], after wait: UInt64 = 0) {
    time += wait
    for input in inputs { raft.step(input, at: now) }
    outputs = raft.takeOutputs()
    for case .persist(let write) in outputs { ticket = write.ticket }
  }

  func stepped(_ inputs: Input..., after wait: UInt64 = 0) -> Self {
    var copy = self
    copy.step(inputs, after: wait)
    return copy
  }

  /// Makes one turn, and compares all its outputs.
  mutating func expect(
    _ inputs: Input..., after wait: UInt64 = 0, gives expected: String...,
    sourceLocation: SourceLocation = #_sourceLocation
  ) {
    step(inputs, after: wait)
    #expect(text == expected.joined(separator: "; "), sourceLocation: sourceLocation)
  }

  mutating func sync() { step(synced) }

  mutating func win() {
    step([synced] + [.b, .c].map { .from($0, .voteResponse(granted: true), term: raft.status.term) })
    sync()
  }

  /// Ticks whenever that is due.
  mutating func run(for duration: UInt64) {
    time += duration
    while raft.nextDeadline <= now {
      raft.step(.tick, at: raft.nextDeadline)
      step()
    }
  }
}

extension DrivenMember {
  var log: [Term] { (0..<raft.lastIndex).compactMap { raft.term(at: $0 + 1) } }

  var sent: [Message.Content] {
    outputs.compactMap { if case .send(let message, _) = $0 { message.content } else { nil } }
  }

  var heartbeats: [Heartbeat] {
    sent.compactMap { if case .heartbeat(let beat) = $0 { beat } else { nil } }
  }

  /// The highest index that the last turn has reported as durable.
  var acknowledged: LogIndex? {
    sent.compactMap { if case .appendResponse(.accepted(_, let durable)) = $0 { durable } else { nil } }.max()
  }

  var readIndexes: [LogIndex] {
    outputs.compactMap { if case .readReady(_, let index) = $0 { index } else { nil } }
  }
}

extension MemberID {
  static let (a, b, c, d) = (MemberID(1), MemberID(2), MemberID(3), MemberID(4))
}

/// The leader's messages come from `b`, and those of a candidate from `c`.
extension Input {
  static func from(_ sender: MemberID, _ content: Message.Content, term: Term = 1) -> Input {
    .message(Message(term: term, content: content), from: sender)
  }

  /// One command of one byte for each of the terms.
  static func append(
    _ terms: [Term], after previous: (LogIndex, Term) = (1, 1), commit: LogIndex = 1, term: Term = 1
  ) -> Input {
    let entries = zip((previous.0 + 1)..., terms).map {
      Entry(index: $0, term: $1, kind: .command, payload: [0])
    }
    let position = LogPosition(index: previous.0, term: previous.1)
    return from(.b, .append(Append(previous: position, entries: entries, commit: commit)), term: term)
  }

  /// A membership as 2@1.
  static func append(voters: [MemberID], commit: LogIndex = 1) -> Input {
    let entry = Entry(index: 2, term: 1, kind: .membership, payload: Membership(voters: voters).encoded)
    return from(
      .b, .append(Append(previous: LogPosition(index: 1, term: 1), entries: [entry], commit: commit)))
  }

  static func heartbeat(from leader: MemberID = .b, term: Term = 1) -> Input {
    from(leader, .heartbeat(Heartbeat(commit: 0, sent: 0, round: 0)), term: term)
  }

  static func heartbeatResponse(agreed: LogIndex) -> Input {
    from(.b, .heartbeatResponse(HeartbeatResponse(agreed: agreed, sent: 0, round: 0)))
  }

  static func accepted(_ index: LogIndex, by peer: MemberID = .b, term: Term = 1) -> Input {
    from(peer, .appendResponse(.accepted(agreed: index, durable: index)), term: term)
  }

  static func preVote(from candidate: MemberID = .c, last: LogIndex = 1, term: Term = 1) -> Input {
    from(
      candidate, .preVote(VoteRequest(lastPosition: LogPosition(index: last, term: 1), isTransfer: false)),
      term: term)
  }

  static func vote(term: Term) -> Input {
    from(.c, .vote(VoteRequest(lastPosition: LogPosition(index: 9, term: 1), isTransfer: true)), term: term)
  }

  static func propose(bytes: Int = 1, count: Int = 1) -> Input {
    .propose(Array(repeating: Proposal(id: 0, payload: Array(repeating: 0, count: bytes)), count: count))
  }
}

extension SnapshotDescriptor {
  static func at(_ index: LogIndex) -> Self {
    Self(position: LogPosition(index: index, term: 1), membership: Membership(voters: [.a, .b, .c]))
  }
}
