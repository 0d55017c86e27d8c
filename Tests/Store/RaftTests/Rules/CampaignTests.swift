import Raft
import Testing

@Suite struct CampaignTests {
  @Test func `a candidate leads once its own vote is durable, and gives up when a quorum refuses`() {
    var a = DrivenMember.candidate()
    let refused = a.stepped(
      .from(.b, .voteResponse(granted: false)), .from(.c, .voteResponse(granted: false)))

    a.expect(.from(.b, .voteResponse(granted: true)), .from(.c, .voteResponse(granted: true)), gives: "")
    a.sync()

    #expect([a.role, refused.role] == [.leader, .follower])
  }

  @Test(arguments: [false, true])
  func `late votes win an election during later pre-votes`(givesWay: Bool) {
    var a = DrivenMember.candidate(voters: 5)
    a.sync()
    a.run(for: 400)

    a.expect(.from(.b, .voteResponse(granted: true)), gives: "")
    if givesWay {
      a.step(.preVote())
      #expect(a.role == .candidate && (20..<40).contains(a.untilTick))
    }

    #expect(a.stepped(.from(.d, .voteResponse(granted: true))).role == .leader)
  }

  @Test(arguments: [Input.append([1]), .stateMachineBlocked(true)])
  func `a member whose disk or state machine has stalled declines a transfer`(stall: Input) {
    let a = DrivenMember.follower().stepped(stall)

    #expect(
      [1999, 2000].map { a.stepped(.from(.b, .timeoutNow), after: $0).role } == [.candidate, .follower])
  }

  @Test func `a blocked member may win an election, and hands over after a whole stall timeout`() {
    var a = DrivenMember.follower { $0.diskStallTimeout = 60_000_000 }.stepped(.stateMachineBlocked(true))
    a.run(for: 200)
    a.step(.from(.c, .preVoteResponse(granted: true, asked: 1)))
    a.win()

    a.run(for: 40)

    a.expect(.tick, after: 20, gives: "to b: timeoutNow; follower in 2, led by none")
  }

  @Test func `a removed member campaigns until its removal is committed, and a sole voter needs no pre-vote`()
  {
    let changes: [Input] = [
      .append(voters: [.b, .c]), .append(voters: [.b, .c], commit: 2), .append(voters: [.a]),
    ]

    let roles = changes.map { change in
      var a = DrivenMember.follower().stepped(change)
      a.run(for: 200)
      return a.role
    }

    #expect(roles == [.preCandidate, .learner, .candidate])
  }

  @Test func `the election timer is random, and each preferred voter adds a quarter of a timeout`() {
    func wait(seed: UInt64 = 1, _ priorities: [MemberID: Int] = [:]) -> UInt64 {
      DrivenMember.follower { ($0.seed, $0.priorities) = (seed, priorities) }.stepped(.vote(term: 2))
        .untilTick
    }

    let quarters = Set((1...30).map { wait(seed: $0) / 25 })
    let added = [wait([.a: 1]), wait([.b: 1]), wait([.b: 1, .c: 2])].map { $0 - wait() }

    #expect(quarters == [4, 5, 6, 7])
    #expect(added == [0, 25, 50])
  }

  @Test func `a slow member campaigns two timeouts later`() {
    var a = DrivenMember.follower()
    let usual = a.stepped(.vote(term: 2)).untilTick

    a.raft.setSlowMembers([.a])

    #expect(a.stepped(.vote(term: 2)).untilTick == usual + 200)
  }

  @Test func `a deposed leader campaigns early unless it was handing over`() {
    let (a, later) = (DrivenMember.leader(), Input.accepted(0, term: 2))

    #expect(a.stepped(later).untilTick == 25)
    #expect(a.stepped(.transferLeadership(to: .b), later).untilTick >= 100)
  }

  @Test func `a new leader knows which connections are closed`() {
    let isConnected = [Input.tick, .connectionOpened(.d), .accepted(0, by: .d)].map { input in
      var a = DrivenMember.candidate(voters: 4).stepped(.connectionClosed(.d), input)
      a.win()
      return a.raft.progress.last?.isConnected
    }

    #expect(isConnected == [false, true, true])
  }
}
