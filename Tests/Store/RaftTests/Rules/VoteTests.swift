import Raft
import Testing

@Suite struct VoteTests {
  private let granted = "to c: preVoteResponse(granted: true"

  @Test func `a vote waits for its own write, and is not sent in a later term`() {
    var a = DrivenMember.follower().stepped(.append([1]))
    let earlier = a.synced
    a.step(.vote(term: 2))
    var overtaken = a.stepped(.heartbeat(term: 3))

    a.expect(earlier, gives: "")
    a.expect(a.synced, gives: "to c: voteResponse(granted: true)")
    overtaken.expect(overtaken.synced, gives: "")
  }

  @Test func `a restarted member keeps its vote, and knows that the leader has its committed entries`() {
    var a = DrivenMember(
      restoring: RestoredState(
        hardState: HardState(term: 1, votedFor: .b), commit: 1, snapshot: .at(1), termRuns: [], lastIndex: 1,
        memberships: [], cachedTail: [], applied: 1))

    a.expect(.vote(term: 1), gives: "to c: voteResponse(granted: false); follower in 1, led by none")
    a.expect(.heartbeat(), gives: "to b: heartbeatResponse, agreed 1; follower in 1, led by b")
  }

  /// §5.4.1 of the paper, for all pairs of short logs. A longer log of an older term may lack committed entries.
  @Test(arguments: [false, true], [false, true])
  func `a vote goes exactly to a log that is at least as up to date`(isPreVote: Bool, isTransfer: Bool) {
    let ends: [(LogIndex, Term)] =
      [(0, 0)] + (1...3).flatMap { index in (1...3).map { term in (UInt64(index), UInt64(term)) } }
    for (ownIndex, ownTerm) in ends {
      for (index, term) in ends {
        var restored = RestoredState(initialMembership: Membership(voters: [.a, .b, .c]))
        (restored.hardState, restored.lastIndex) = (HardState(term: 3), ownIndex)
        restored.termRuns = ownIndex == 0 ? [] : [TermRun(firstIndex: 1, term: ownTerm)]
        var a = DrivenMember(restoring: restored)
        let request = VoteRequest(lastPosition: LogPosition(index: index, term: term), isTransfer: isTransfer)

        a.step(isPreVote ? .from(.c, .preVote(request), term: 3) : .from(.c, .vote(request), term: 4))
        if !isPreVote { a.sync() }

        let isUpToDate = term == ownTerm ? index >= ownIndex : term > ownTerm
        #expect(
          a.text.contains("(granted: true") == isUpToDate, "\(index)@\(term) asks \(ownIndex)@\(ownTerm)")
      }
    }
  }

  @Test func `a follower refuses a rival of its leader, and stays with the leader`() {
    var a = DrivenMember.follower()

    a.expect(.vote(term: 1), gives: "to c: voteResponse(granted: false)")
  }

  @Test func `an unwritten vote prevents a pre-vote, but an unwritten term does not`() {
    let grants = [Input.vote(term: 2), .accepted(0, term: 2)].map {
      DrivenMember.follower().stepped($0, .preVote(term: 2)).text.contains(granted)
    }

    #expect(grants == [false, true])
  }

  @Test func `a pre-candidate briefly refuses a rival of lower rank whose log is no longer`() {
    let first = DrivenMember.follower { $0.priorities = [.a: 1] }.stepped(.connectionClosed(.b))
    var second = first
    second.raft.setPriorities([.c: 1])

    let results = [
      first.stepped(.preVote(), after: 19), first.stepped(.preVote(), after: 20),
      first.stepped(.preVote(last: 2)),
      second.stepped(.preVote()),
    ]

    #expect(results.map { $0.text.contains(granted) } == [false, true, true, true])
    #expect(results.map(\.role) == [.preCandidate, .follower, .follower, .follower])
  }

  @Test
  func `a follower that suspects its leader gives way to a pre-vote, unless it has heard the leader since`() {
    var a = DrivenMember.follower().stepped(.preVote())
    #expect((20..<40).contains(a.stepped(.connectionClosed(.b)).untilTick))

    a.step(.heartbeat())

    a.expect(.connectionClosed(.b), gives: "follower in 1, led by none")
  }

  @Test func `a slow frame protects its leader for longer, until it or its connection ends`() {
    let (part, last) = (Input.receiving(from: .b), Input.receiving(from: .b, isLast: true))
    let cases: [(gap: UInt64, inputs: [Input], protection: UInt64)] = [
      (20, [part], 100), (21, [part], 184), (21, [last], 100), (21, [last, part], 184),
      (21, [part, .heartbeat()], 184),
      (21, [part, .append([])], 100), (21, [part, .connectionClosed(.b), .heartbeat()], 100),
    ]
    for (gap, inputs, protection) in cases {
      var a = DrivenMember.follower(DrivenMember.adaptive).stepped(part)
      a.step(inputs, after: gap)

      let grants = [protection - 1, protection].map {
        a.stepped(.preVote(), after: $0).text.contains(granted)
      }

      #expect(grants == [false, true], "\(inputs)")
    }
  }
}
