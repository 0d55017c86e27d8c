import Raft
import Testing

@Suite struct DelayTests {
  private let follower = DrivenMember.follower(DrivenMember.adaptive)

  @Test func `a follower's pause counts against neither its leader nor its disk`() {
    var a = DrivenMember.follower().stepped(.append([1]))
    let planned = a.untilTick

    a.expect(.tick, after: 400, gives: "")

    #expect(a.raft.syncWait(at: a.now) == planned * 1_000_000 && planned < 100)
  }

  @Test func `a leader's pause counts against neither its peers, its disk nor its state machine`() {
    var a = DrivenMember.leader { $0.diskStallTimeout = 60_000_000 }.stepped(
      .propose(), .stateMachineBlocked(true))

    a.step(.tick, after: 400)

    let waits = [a.raft.syncWait(at: a.now)] + a.raft.progress.map { a.now.since($0.lastHeard) }
    #expect(waits == [20_000_000, 20_000_000, 20_000_000])
    a.run(for: 20)
    a.expect(.tick, after: 20, gives: "to b: timeoutNow; follower in 1, led by none")
  }

  @Test func `the planned delay of an idle leader is no silence`() {
    let idle = DrivenMember.follower {
      ($0.maxElectionTimeout, $0.idleHeartbeatDelay) = (1_000_000_000, 20_000_000)
    }

    let timeouts = [idle, idle.stepped(.append([1]))].map { $0.stepped(.heartbeat(), after: 90).timeout }

    #expect(timeouts == [140, 180])
  }

  @Test(arguments: [false, true])
  func `a lost leader's silence is measured once, unless it campaigns or its connection closes`(
    isVotePending: Bool
  ) {
    var a = follower.stepped(isVotePending ? .vote(term: 2) : .tick, .heartbeat(term: 2))
    a.run(for: 240)
    let inputs: [Input] = [
      .preVote(), .connectionClosed(.c), .accepted(0), .preVote(from: .b), .connectionClosed(.b),
    ]

    let timeouts = inputs.map { a.stepped($0).stepped(.heartbeat(term: 2), after: 10).timeout }

    #expect(timeouts == [500, 500, 480, 100, 100])
  }

  @Test func `a replaced leader counts as silent after a whole timeout`() {
    let timeouts = [99, 100].map {
      follower.stepped(.heartbeat(from: .c, term: 2), after: $0).stepped(.heartbeat(), after: 50).timeout
    }

    #expect(timeouts == [100, 300])
  }

  @Test func `a stall is remembered for long only if it may have caused the election`() {
    let leader = DrivenMember.leader(voters: 3, DrivenMember.adaptive)
    let cases: [(DrivenMember, UInt64)] = [
      (leader, 0), (leader.stepped(.transferLeadership(to: .c)), 0), (follower, 399), (follower, 400),
    ]

    let timeouts = cases.map { a, wait in
      a.stepped(.heartbeat(from: .c, term: 2), .timerLate(by: 80_000_000), after: wait).stepped(
        .tick, after: 100_000
      ).timeout
    }

    #expect(timeouts == [160, 100, 160, 100])
  }

  @Test func `the parts of a frame get one response in each heartbeat interval`() {
    var a = follower
    for (wait, responds): (UInt64, Bool) in [(0, false), (20, true), (19, false), (1, true)] {
      a.expect(.receiving(from: .b), after: wait, gives: responds ? "to b: heartbeatResponse, agreed 1" : "")
    }
  }

  @Test func `a deadline beyond the clock's range is the last possible time`() {
    #expect(MonotonicTime(nanoseconds: 2).advanced(by: .max).nanoseconds == .max)
  }
}
