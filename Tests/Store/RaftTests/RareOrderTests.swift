import Raft
import RaftSearch
import Testing

/// Orders of events, and exact moments, that random runs seldom meet. At first `a` leads term 1.
@Suite struct RareOrderTests {
  private var scenario = Scenario(diskStallTimeout: 40_000_000)
  private let request = VoteRequest(lastPosition: LogPosition(index: 9, term: 1), isTransfer: true)

  init() { scenario.expect("given members a b c d learners d", "a times out", "settle") }

  private func from(_ sender: String, _ content: Message.Content, term: Term = 1) -> Input {
    .message(Message(term: term, content: content), from: scenario.id(sender))
  }

  private func append(_ terms: Term..., from sender: String) -> Input {
    let entries = zip(2..., terms).map { Entry(index: $0, term: $1, kind: .command, payload: []) }
    let append = Append(previous: LogPosition(index: 1, term: 1), entries: entries, commit: 1)
    return from(sender, .append(append), term: terms.last!)
  }

  /// The reaction of a copy of the member, so many milliseconds later.
  private func reaction(of name: String, to inputs: Input..., after wait: UInt64 = 0) -> [String] {
    var raft = scenario.nodes[name]!.raft
    return raft.reaction(to: inputs, at: scenario.now.advanced(by: wait * 1_000_000))
  }

  @Test mutating func `a pre-vote is granted exactly when its obstacle has expired`() {
    func grants(_ input: Input, after waits: UInt64..., term: Term = 1) -> [Bool] {
      waits.map {
        reaction(of: "b", to: input, after: $0).contains(
          "to c: preVoteResponse(granted: true, asked: \(term))")
      }
    }
    let despiteLeader = grants(from("c", .preVote(request)), after: 99, 100)
    scenario.step(from("c", .preVote(request)), on: "b")
    let afterAll = grants(.connectionClosed(scenario.id("a")), after: 49, 50)
    scenario.step(from("a", .timeoutNow), on: "b")
    let despiteCampaign = grants(from("c", .preVote(request), term: 2), after: 19, 20, term: 2)

    #expect([despiteLeader, afterAll, despiteCampaign] == [[false, true], [true, false], [false, true]])
  }

  @Test mutating func `a repeated vote request waits for the same write`() {
    scenario.expect("disks stall b")

    for _ in 0..<2 { scenario.step(from("c", .vote(request), term: 2), on: "b") }
    let early = scenario.wires.count
    scenario.expect("disk of b finishes")

    #expect([early, scenario.wires.count] == [0, 2])
  }

  @Test mutating func `a new connection gets no vote request before the log is durable`() {
    scenario.expect("disks stall b", "a proposes x", "settle")
    scenario.step(from("a", .timeoutNow), on: "b")

    #expect(reaction(of: "b", to: .connectionOpened(scenario.id("c"))) == [])
  }

  @Test mutating func `a refusal or a rival does not end the pre-vote after an election`() {
    scenario.step(from("a", .timeoutNow), on: "b")
    scenario.expect("drop all", "b times out")

    scenario.step(from("c", .voteResponse(granted: false), term: 2), on: "b")
    scenario.step(from("c", .vote(request), term: 2), on: "b")

    scenario.expect("then b is preCandidate of term 2")
  }

  @Test mutating func `a learner does not campaign while a change is uncommitted`() {
    scenario.expect(
      "a removes c", "deliver a->d", "d suspects a", "d times out", "then d is learner of term 1")
  }

  @Test(arguments: [false, true])
  mutating func `a deposed leader that is slow or blocked does not campaign early`(isSlow: Bool) {
    if isSlow {
      scenario.nodes["a"]!.raft.setSlowMembers([MemberID(1)])
    } else {
      scenario.expect("a lacks room")
    }

    scenario.expect("freeze 40 ms")
    scenario.step(from("b", .voteResponse(granted: false), term: 2), on: "a")

    #expect(scenario.nodes["a"]!.raft.nextDeadline.since(scenario.now) / 100_000_000 == (isSlow ? 3 : 5))
  }

  @Test mutating func `a member whose checkpoint has a later term than its log starts in that term`() {
    scenario.nodes["b"]!.disk.hardState = HardState()

    scenario.expect("b crashes", "b restarts", "then b is follower of term 1")
  }

  @Test(arguments: [false, true])
  mutating func `a leader with a stalled disk stays unless a connected voter does better`(isClosed: Bool) {
    scenario.expect(
      "disks stall a", "disks stall c", isClosed ? "" : "disks stall b", "a proposes x", "settle")
    if isClosed { scenario.expect("cut a b", "a suspects b") }

    scenario.expect("260 ms pass", "then a is leader of term 1")
  }

  @Test mutating func `a transfer goes to another voter, by priority, and is not repeated`() {
    func asked(_ target: String?) -> [String] {
      reaction(of: "a", to: .transferLeadership(to: target.map(scenario.id))).map { String($0.prefix(4)) }
    }
    let first = [nil, "a", "d"].map(asked)
    scenario.nodes["a"]!.raft.setPriorities([MemberID(3): 1])
    let preferred = asked(nil)
    scenario.expect("a hands over to b")

    #expect(first + [preferred, asked("b"), asked("c")] == [["to b"], [], [], ["to c"], [], ["to c"]])
  }

  @Test mutating func `any message shows that a closed connection works again`() {
    scenario.expect(
      "a suspects b", "a proposes x", "settle", "then b ends at 1", "b reads r", "settle", "then b applied x")
  }

  @Test mutating func `a follower whose next entry is compacted while it lags gets a snapshot`() {
    scenario.expect("disks stall c")
    for _ in 0..<6 { scenario.expect("a proposes x", "settle") }

    scenario.expect("a checkpoints", "disks run c", "settle", "then c begins at 8")
  }

  @Test func `entries that are replaced within one turn are not written`() {
    let writes = [append(1, 2, from: "c"), append(2, from: "c")].map {
      reaction(of: "b", to: append(1, 1, from: "a"), $0)[0]
    }

    #expect(writes == ["[2@1 3@2]", "[2@2]"].map { "write term 2 and no vote, \($0), commit 1" })
  }

  @Test(arguments: [false, true])
  mutating func `a log that a snapshot has replaced does not count as durable`(wasDurable: Bool) {
    let snapshot = SnapshotDescriptor(position: LogPosition(index: 2, term: 2), membership: scenario.founding)
    scenario.expect(wasDurable ? "" : "disks stall b")
    scenario.step(append(1, 1, 1, from: "a"), on: "b")
    scenario.step(.snapshotReceived(snapshot, from: scenario.id("c"), term: 2), on: "b")
    scenario.expect("disks run b")

    #expect(reaction(of: "b", to: append(2, 2, from: "c")) == ["write [3@2], commit 2"])
  }

  @Test mutating func `a read index that contradicts a committed entry serves no read`() throws {
    scenario.step(append(2, from: "c"), on: "b")
    scenario.expect("b reads r")

    for case .readIndex(let context) in scenario.wires.map(\.message.content) {
      scenario.step(from("c", .readIndexResponse(context: context, index: 1), term: 2), on: "b")
    }

    scenario.expect("then read r is refused")
  }

  @Test func `a batch of a mebibyte does not wait for the one before`() {
    var raft = Raft(
      configuration: RaftConfiguration(id: MemberID(1), maxBatchDelay: 1, seed: 1),
      restoring: RestoredState(initialMembership: Membership(voters: [MemberID(1)])), at: scenario.now)
    for inputs in [[], [Input.persisted(1)]] { _ = raft.reaction(to: inputs, at: scenario.now) }

    let first = [1 << 20 - 1, 1].map { bytes in
      let proposal = Proposal(id: 0, payload: Array(String(repeating: "x", count: bytes).utf8))
      return raft.reaction(to: [.propose([proposal])], at: scenario.now)[0]
    }

    #expect(first == ["accept as 2@1", "write [2@1 3@1], commit 0"])
  }
}
