import MemberHealth
import NIOCore
import Raft
import Testing

@testable import Member

@Suite struct TrackerTests {
  private func time(_ milliseconds: UInt64) -> MonotonicTime {
    MonotonicTime(nanoseconds: milliseconds * 1_000_000)
  }

  @Test(arguments: [false, true])
  func `a member with a full disk sends clients to a ready peer, and says so once each way`(withdraws: Bool) {
    var tracker = ReadinessTracker(withdrawsIfNotReady: withdraws)
    tracker.received(
      ProgressReport(round: 1, echo: 1, isReady: true, appliedIndex: 0, syncRounds: 0), from: .b)
    var seen = ReadinessTracker.Observation(
      myself: .a, raft: Raft(), leader: .b, hasCaughtUp: true, now: time(0))

    let verdicts = [true, true, false, false].map { lacksSpace in
      seen.lacksSpace = lacksSpace
      return tracker.update(seen)
    }

    #expect(verdicts.map(\.readiness) == [.diskFull, .diskFull, .ready, .ready])
    #expect(verdicts.map(\.refusesCalls) == [withdraws, withdraws, false, false])
    #expect(verdicts.map { $0.message != nil } == [withdraws, false, withdraws, false])
  }

  @Test(arguments: [false, true])
  func `a timer that is always late is reported, unless the timeouts are fixed`(isAdaptive: Bool) {
    var (tracker, raft) = (DelayTracker(isAdaptive: isAdaptive, now: time(0)), Raft())
    let seen = DelayTracker.Observation(myself: .a, lateness: 60_000_000, isTransferring: false)

    let plans = (1...30).compactMap { tracker.timerFired(&raft, seen, at: time($0 * 100)) { _, _ in false } }

    #expect(plans.last?.report.sustained == (isAdaptive ? 60_000_000 : nil))
  }

  @Test(
    arguments: [([:], true), ([.b: 1], true), ([.a: 1, .b: 1], true), ([.b: 1, .c: 1], false)]
      as [([MemberID: Int], Bool)])
  func `a late timer lengthens the election timeout, unless both other members are preferred`(
    priorities: [MemberID: Int], lengthens: Bool
  ) {
    #expect(
      timeoutAfterLateTimer(priorities, voters: [.a, .b, .c]) == (lengthens ? 450_000_000 : 100_000_000))
  }

  @Test func `the last resort knows itself before it votes, and after another member has lost its data`() {
    let replaced = MemberID(MemberID.b.rawValue | 0x100)

    #expect(timeoutAfterLateTimer([.b: 1, .c: 1], voters: [.b, .c]) == 100_000_000)
    #expect(timeoutAfterLateTimer([.b: 1, .c: 1], voters: [.a, replaced, .c]) == 100_000_000)
  }

  private func timeoutAfterLateTimer(_ priorities: [MemberID: Int], voters: [MemberID]) -> UInt64 {
    var configuration = RaftConfiguration(id: .a, seed: 1)
    (configuration.electionTimeout, configuration.maxElectionTimeout) = (100_000_000, 1_000_000_000)
    (configuration.priorities, configuration.slotMask) = (priorities, ~0x100)
    let restored = RestoredState(initialMembership: Membership(voters: voters))
    var raft = Raft(configuration: configuration, restoring: restored, at: time(0))
    var tracker = DelayTracker(isAdaptive: true, now: time(0))
    let seen = DelayTracker.Observation(myself: .a, lateness: 90_000_000, isTransferring: false)

    _ = tracker.timerFired(&raft, seen, at: time(100)) { _, _ in false }

    _ = raft.takeOutputs()
    return raft.summary.electionTimeout
  }

  @Test func `each leader that is learned counts as a change, as in etcd`() {
    var tracker = LeaderTracker(term: 0, revision: 1)

    for (term, leader) in [(1, .b), (1, .b), (1, nil), (2, .c)] as [(Term, MemberID?)] {
      _ = tracker.changed(
        to: Status(role: .follower, term: term, leader: leader), leaderName: nil, myself: .a, at: time(0))
    }

    #expect(tracker.leaderChanges == 2 && tracker.status.leader == .c)
  }
}
