import Raft
import RaftSearch
import TestSupport
import Testing

/// Gives member `a` each kind of input in each kind of state. That includes what is stale, repeated or malformed,
/// which a running cluster seldom produces. The recording lists every reaction, and no line means none.
@Suite struct TransitionTests {
  private typealias Cases = [(name: String, input: Input)]

  private let a = MemberID(1)
  private let b = MemberID(2)
  private let c = MemberID(3)
  private let d = MemberID(4)
  private let stranger = MemberID(5)

  /// The term is 3, and the log is compacted up to 2@1. Most states have committed 4@3, and also hold 5@3.
  private func states() throws -> [(name: String, raft: Raft, now: MonotonicTime)] {
    func playing(_ lines: String, after start: Scenario) throws -> Scenario {
      var scenario = start
      for line in lines.split(separator: ";") { try #require(scenario.play(String(line)) == nil, "\(line)") }
      return scenario
    }
    let start = try playing(
      """
      given members a b c d learners d; a times out; settle; a proposes x; settle; a checkpoints; \
      a hands over to c; settle
      """, after: Scenario(maxElectionTimeout: 1_000_000_000))
    let follower = try playing(
      "c hands over to b; settle; b proposes y; deliver b->a; a reads r", after: start)
    let leader = try playing("c hands over to a; settle; a proposes y; a reads r", after: start)
    var states = [
      ("follower", follower),
      ("restarted", try playing("a crashes; a restarts", after: follower)),
      ("pre-candidate", try playing("a times out", after: follower)),
      ("candidate", try playing("c hands over to a; deliver c->a", after: start)),
      ("leader", leader),
      ("new leader", try playing("c hands over to a; deliver all; deliver all; deliver all", after: start)),
    ].map { (name: $0, raft: $1.nodes["a"]!.raft, now: $1.now) }
    for (name, from, input) in [
      ("installing", 0, snapshot(7, 3)), ("in conflict", 0, message(.committed(at(4, 2)))),
      ("sending a snapshot", 5, message(.appendResponse(.rejected(previous: 3, hint: .origin)))),
    ] {
      var raft = states[from].raft
      _ = raft.reaction(to: [input], at: states[from].now)
      states.append((name, raft, states[from].now))
    }
    return states
  }

  @Test func `a member reacts to each input as recorded`() throws {
    let states = try states()
    let difference = try Recording("transitions", of: "Store/RaftTests").difference { line in
      for (name, input) in terms + appends + responses + snapshots + requests {
        try line(name)
        for var state in states {
          let reaction = state.raft.reaction(to: [input], at: state.now.advanced(by: 1_000_000))
          if !reaction.isEmpty { try line("  \(state.name): \(reaction.joined(separator: "; "))") }
        }
      }
    }
    #expect(difference == nil)
  }

  private func at(_ index: LogIndex, _ term: Term) -> LogPosition { LogPosition(index: index, term: term) }

  private func message(_ content: Message.Content, term: Term = 3, from sender: MemberID? = nil) -> Input {
    .message(Message(term: term, content: content), from: sender ?? b)
  }

  private func snapshot(_ index: LogIndex, _ last: Term, term: Term = 3, from sender: MemberID? = nil)
    -> Input
  {
    let membership = Membership(voters: [a, b, c], learners: index == 7 ? [] : [d])
    return .snapshotReceived(
      SnapshotDescriptor(position: at(index, last), membership: membership), from: sender ?? b, term: term)
  }

  private func sent(_ content: Message.Content, term: Term = 3, from sender: MemberID? = nil) -> Cases {
    let name = "from \((sender ?? b).name) in term \(term): \(content.details)"
    return [(name, message(content, term: term, from: sender))]
  }

  private var terms: Cases {
    let (long, short) = (
      VoteRequest(lastPosition: at(5, 3), isTransfer: false),
      VoteRequest(lastPosition: at(2, 1), isTransfer: false)
    )
    let heartbeat = Message.Content.heartbeat(Heartbeat(commit: 0, sent: 0, round: 0))
    let contents: [Message.Content] = [
      .preVote(long), .vote(long), .voteResponse(granted: true), .preVoteResponse(granted: true, asked: 3),
      .preVoteResponse(granted: false, asked: 3), heartbeat, .readIndex(context: 1),
    ]
    var cases: Cases = []
    for content in contents {
      for term: Term in 2...4 { cases += sent(content, term: term) }
      cases += sent(content, term: 4, from: stranger)
    }
    for sender in [c, d] {
      cases += sent(.preVote(short), from: sender) + sent(.vote(short), term: 4, from: sender)
    }
    return cases
      + [
        sent(heartbeat, from: a), sent(heartbeat, from: c), sent(heartbeat, term: .max), sent(.timeoutNow),
        sent(.vote(short)), sent(.vote(long), from: c), sent(.preVoteResponse(granted: true, asked: 2)),
        sent(.readIndex(context: 1), from: stranger), sent(.readIndexResponse(context: 1, index: 4)),
      ].joined()
  }

  private var appends: Cases {
    let logs: [[(LogIndex, Term)]] = [
      [(5, 3), (6, 3)], [(4, 3)], [(6, 3)], [(5, 2)], [(0, 0), (1, 1)], [(1, 2)], [(3, 2), (4, 2)],
      [(3, 2), (4, 3), (5, 3)], [(5, 3), (7, 3)], [(5, 3), (6, 2)], [(5, 3), (6, 4)],
      [(.max - 1, 3), (.max, 3)],
    ]
    var cases: Cases = []
    for log in logs {
      let entries = log.dropFirst().map { Entry(index: $0, term: $1, kind: .command, payload: []) }
      cases += sent(.append(Append(previous: at(log[0].0, log[0].1), entries: entries, commit: 9)))
    }
    for (name, payload) in [("valid", Membership(voters: [b]).encoded), ("malformed", [9])] {
      let entry = Entry(index: 5, term: 4, kind: .membership, payload: payload)
      let append = Append(previous: at(4, 3), entries: [entry], commit: 5)
      cases.append(("from b in term 4: a \(name) membership as 5@4", message(.append(append), term: 4)))
    }
    for position in [at(4, 3), at(5, 3), at(5, 2), at(3, 3)] { cases += sent(.committed(position)) }
    for (commit, last): (LogIndex, LogIndex) in [(3, 3), (3, 5), (5, 5), (8, 8)] {
      cases += sent(.heartbeat(Heartbeat(commit: commit, sent: last, round: 0)))
    }
    return cases
  }

  private var responses: Cases {
    var cases: Cases = []
    for (agreed, durable): (LogIndex, LogIndex) in [(1, 1), (2, 2), (3, 0), (4, 4), (5, 5), (4, 5), (6, 5)] {
      cases += sent(.appendResponse(.accepted(agreed: agreed, durable: durable)))
    }
    for (previous, hint): (LogIndex, LogPosition) in [
      (0, .origin), (3, at(1, 1)), (3, at(2, 1)), (3, at(2, 0)), (3, at(9, 3)), (4, at(3, 2)), (5, at(4, 3)),
      (5, at(3, 2)), (.max, at(4, 3)),
    ] {
      cases += sent(.appendResponse(.rejected(previous: previous, hint: hint)))
    }
    for agreed: LogIndex in [0, 4, 5, 6] {
      cases += sent(.heartbeatResponse(HeartbeatResponse(agreed: agreed, sent: 5, round: .max)))
    }
    return cases
  }

  private var snapshots: Cases {
    let positions = [at(3, 2), at(3, 3), at(5, 3), at(5, 2), at(7, 3), at(6, 4), at(.max - 1, 3)]
    return positions.map { ("snapshot \($0.text)", snapshot($0.index, $0.term)) } + [
      ("snapshot 6@2 in term 2", snapshot(6, 2, term: 2)),
      ("snapshot 6@3 in term 4", snapshot(6, 3, term: 4)),
      ("snapshot 6@3 in the last term", snapshot(6, 3, term: .max)),
      ("snapshot 6@3 from itself", snapshot(6, 3, from: a)),
      ("the snapshot for b is sent", .snapshotStreamEnded(to: b)),
      ("compaction at 1@1", .logCut(SnapshotDescriptor(position: at(1, 1), membership: .none))),
      ("compaction at 2@1", .logCut(SnapshotDescriptor(position: at(2, 1), membership: .none))),
    ]
  }

  private var requests: Cases {
    let inputs: [Input] = [
      .tick, .read([]), .read([9]), .timerLate(by: 40_000_000), .roundTrip(50_000_000, to: b),
      .roundTrip(50_000_000, to: d), .receiving(from: b), .receiving(from: c), .connectionClosed(b),
      .connectionClosed(c), .connectionOpened(b), .connectionOpened(d),
    ]
    return inputs.map { ("\($0)", $0) } + [("proposal", .propose([Proposal(id: 9, payload: [1])]))]
  }
}
