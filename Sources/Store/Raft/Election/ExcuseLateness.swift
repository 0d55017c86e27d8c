// Compensation for pauses of this member.
//
// A member that is paused, usually with its whole machine, hears from nobody meanwhile. It detects the pause
// when a tick arrives late. That time counts neither as a peer's silence nor as a stall of the disk, so the
// timeouts for both are postponed by it. For example, if a host freezes all members for 400 ms, each finds
// its tick about 400 ms late. No follower campaigns, and the leader does not step down. A member whose ticks
// are always late still counts their scheduled intervals, so it does detect a dead peer in the end.
//
// The paper has no such rule. It changes only the timing of elections, on which safety does not depend.

extension Raft {
  /// When a follower next checks whether it was paused. The interval is short, so that most of a pause is
  /// detected.
  var wakeTime: MonotonicTime { now.advanced(by: configuration.heartbeatInterval * 2) }

  /// Postpones the timeouts by as much as this tick is late. Each tick calls it before checking any timeout.
  mutating func excuseLateness() {
    switch state {
    case .follower(let follower):
      guard case .heard(let leader, let heard, _) = follower.contact, now >= follower.wakesAt else { return }
      let late = now.since(follower.wakesAt)
      let contact = Follower.Contact.heard(leader, at: min(now, heard.advanced(by: late)), wakesAt: wakeTime)
      state.follower?.contact = contact
      state.follower?.deadline = follower.deadline.advanced(by: late)
      excuseDisk(late)
    case .leader(let leader):
      guard now > leader.heartbeatDeadline else { return }
      let late = now.since(leader.heartbeatDeadline)
      for (at, peer) in leader.peers.enumerated() {
        state.leader?.peers[at].lastHeard = min(now, peer.lastHeard.advanced(by: late))
      }
      excuseDisk(late)
    case .preCandidate, .candidate:
      break
    }
  }

  private mutating func excuseDisk(_ duration: UInt64) {
    durability.excuse(duration)
    blockedSince = blockedSince.map { min(now, $0.advanced(by: duration)) }
  }
}
