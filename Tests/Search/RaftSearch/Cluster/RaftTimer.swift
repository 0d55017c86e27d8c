#if DEBUG
  @testable import Raft
#else
  import Raft
#endif

/// A timeout inside `Raft`. The search stops the clock and lets these expire in any order instead, since safety must
/// not depend on time. With a running clock, no state would ever recur.
package enum RaftTimer: Sendable {
  case election, readRetry, heartbeat, checkQuorum, transfer
  /// A leader's state machine has lacked disk space for too long, so it hands over to a peer that may lag.
  case stall
}

extension Raft {
  private static let longAgo = MonotonicTime(nanoseconds: 0)

  /// Makes the timer due and ticks. Does nothing in a role that lacks the timer.
  mutating func expire(_ timer: RaftTimer) {
    #if DEBUG
      switch (timer, state) {
      case (.election, .follower(var follower)):
        follower.deadline = now
        state = .follower(follower)
      case (.election, .preCandidate(var candidate)):
        candidate.deadline = now
        state = .preCandidate(candidate)
      case (.election, .candidate(var candidate)):
        candidate.deadline = now
        state = .candidate(candidate)
      case (.readRetry, .follower): state.follower?.reads.underWay?.retryAt = Self.longAgo
      case (.transfer, .leader(var leader)):
        leader.transfer = leader.transfer.map { Transfer(target: $0.target, deadline: now) }
        state = .leader(leader)
      case (.heartbeat, .leader(var leader)), (.checkQuorum, .leader(var leader)),
        (.stall, .leader(var leader)):
        leader.heartbeatDeadline = now
        for at in leader.peers.indices where timer == .checkQuorum {
          leader.peers[at].lastHeard = Self.longAgo
        }
        if timer == .stall { blockedSince = Self.longAgo }
        state = .leader(leader)
      default: return
      }
      step(.tick, at: now)
      blockedSince = nil
    #else
      preconditionFailure("only a debug build can reach Raft's timers: use scripts/build-debug raft-search")
    #endif
  }

  /// Resets what only decides when a timer is due, so that states which differ in nothing else are equal.
  ///
  /// Unless a follower `protectsLeader`, its last contact is long ago, so that it considers every vote request.
  mutating func resetTiming(protectsLeader: Bool) {
    #if DEBUG
      timeout = ElectionTimeout(bounds: configuration.electionTimeout...configuration.electionTimeout)
      silentLeader = nil
      switch state {
      case .follower(var follower):
        follower.deadline = .distantFuture
        if !protectsLeader, let leader = follower.leader {
          follower.contact = .heard(leader, at: Self.longAgo, wakesAt: wakeTime)
        }
        state = .follower(follower)
      case .preCandidate(var candidate):
        candidate.deadline = .distantFuture
        state = .preCandidate(candidate)
      case .candidate(var candidate):
        candidate.deadline = .distantFuture
        state = .candidate(candidate)
      case .leader:
        state.leader?.followerDelay = FollowerDelay()
        state.leader?.batch.crowd = Crowd()
      }
      summary = Summary()
    #endif
  }
}
