// The measurements from which `ElectionTimeout` learns. The paper's timeout is a constant (§5.6).

/// A leader that this member gave up for its silence.
struct SilentLeader: Hashable, Sendable {
  var id: MemberID
  var lastHeard: MonotonicTime
}

extension Raft {
  var electionTimeout: UInt64 { timeout.value(at: now) }

  /// A longer timeout applies at once, because the leader may be in the same stall.
  mutating func timerWasLate(by lateness: UInt64) {
    let before = electionTimeout
    timeout.recordLateness(lateness, at: now)
    guard let follower = state.follower, follower.leader != nil else { return }
    let deadline = follower.deadline.advanced(by: electionTimeout - before)
    state.follower?.deadline = deadline
  }

  /// Called for each message, before it is handled.
  mutating func measureSilence(of sender: MemberID, endedBy content: Message.Content) {
    // A member that campaigns has stepped down, so it was not late, and an election is needed.
    switch content {
    case .preVote, .vote:
      if silentLeader?.id == sender { silentLeader = nil }
      return
    default: break
    }
    if case .heard(sender, let at, _)? = state.follower?.contact {
      // An idle leader waits longer on purpose, which says nothing about its stalls.
      let planned = committed == log.lastIndex ? configuration.idleHeartbeatDelay : 0
      timeout.recordSilence(max(now.since(at), planned) - planned, at: now)
    } else if let silent = silentLeader, silent.id == sender {
      timeout.recordSilence(now.since(silent.lastHeard), at: now)
      silentLeader = nil
    }
  }

  /// Called before a follower leaves its leader, so that the end of the silence can still be measured.
  mutating func noteSilentLeader() {
    guard case .heard(let leader, let at, _)? = state.follower?.contact, now.since(at) >= electionTimeout
    else { return }
    silentLeader = SilentLeader(id: leader, lastHeard: at)
  }

  /// Called before the term increases. A transfer or a closed connection says nothing about the timeout.
  mutating func noteNewTerm() {
    noteSilentLeader()
    let wasDeposed = state.leader.map { $0.transfer == nil } ?? false
    let wasSilent = silentLeader.map { now.since($0.lastHeard) < 4 * electionTimeout } ?? false
    if wasDeposed || wasSilent { timeout.recordTimedOutLeader(at: now) }
    timeout.recordNewTerm()
  }
}
