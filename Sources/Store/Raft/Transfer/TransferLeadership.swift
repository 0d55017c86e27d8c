// Leadership transfer (§3.10 of the thesis). The leader refuses new proposals, brings the target up to date,
// and then tells it to campaign. It abandons the transfer after one election timeout, or a little longer
// if that is adaptive.

extension Raft {
  mutating func transferLeadership(to target: MemberID?) {
    guard case .leader(let leader) = state else { return }
    guard let heir = target ?? bestHeir(of: leader), heir != id, log.membership.voters.contains(heir),
      leader.position(of: heir) != nil
    else { return }
    if let transfer = leader.transfer, transfer.target == heir { return }
    let deadline = now.advanced(by: timeout.transferTime(delay: leader.followerDelay.value(at: now), at: now))
    state.leader?.transfer = Transfer(target: heir, deadline: deadline)
  }

  /// Returns the best successor: the connected voter with the highest match index, and then the highest
  /// priority.
  func bestHeir(of leader: Leader) -> MemberID? {
    let candidates = leader.peers.filter { $0.isOpen && log.membership.voters.contains($0.id) }
    return candidates.max { left, right in
      let leftPriority = priority(of: left.id)
      let rightPriority = priority(of: right.id)
      return (left.match, leftPriority, right.id) < (right.match, rightPriority, left.id)
    }?.id
  }

  /// Sends TimeoutNow to the target as soon as it has the whole log.
  mutating func continueTransfer() {
    guard case .leader(let leader) = state, let transfer = leader.transfer, !transfer.hasAsked else { return }
    guard let at = leader.position(of: transfer.target) else {
      state.leader?.transfer = nil
      return
    }
    guard leader.peers[at].match == log.lastIndex else { return }
    state.leader?.transfer?.hasAsked = true
    send(.timeoutNow, to: transfer.target)
  }
}
