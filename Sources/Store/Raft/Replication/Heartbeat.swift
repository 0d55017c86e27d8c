internal import PlantedBugs

extension Raft {
  /// The nanoseconds that this leader has added to the present wait between two heartbeats.
  package var heartbeatDelay: UInt64 { state.leader?.heartbeatDelay ?? 0 }

  mutating func leaderTick() {
    guard case .leader(let leader) = state else { return }
    if let transfer = leader.transfer, now >= transfer.deadline { state.leader?.transfer = nil }
    guard now >= leader.heartbeatDeadline else { return }
    guard hearsQuorum(leader) else { return stepDown(handingOver: false) }
    if !isSoleVoter, isBlocked || hasSlowerDisk(leader) { return stepDown(handingOver: true) }
    measureFollowers(of: leader)
    sendHeartbeats()
    // With no append under way, a heartbeat has no loss to reveal. It only has to precede the election timeout.
    let isIdle = leader.peers.allSatisfy { $0.match == log.lastIndex }
    let delay = isIdle ? configuration.idleHeartbeatDelay : 0
    let next = now.advanced(by: configuration.heartbeatInterval + delay)
    state.leader?.heartbeatDelay = delay
    state.leader?.heartbeatDeadline = next
  }

  /// Check-quorum (§6.2 of the thesis): whether a quorum has responded in time. A leader that is cut off
  /// must step down, so that it does not keep its clients waiting.
  private func hearsQuorum(_ leader: Leader) -> Bool {
    log.membership.hasQuorum { member in
      if member == id { return true }
      guard let at = leader.position(of: member) else { return false }
      return now.since(leader.peers[at].lastHeard) <= timeout.patience(at: now)
    }
  }

  mutating func sendHeartbeats() {
    guard let peers = state.leader?.peers else { return }
    for peer in peers {
      let heartbeat = Heartbeat(
        commit: Planted.has(.commitsBeyondAgreement) ? committed : min(peer.match, committed),
        sent: peer.heartbeatSent, round: lastRound)
      send(.heartbeat(heartbeat), to: peer.id)
    }
  }
}

extension Peer {
  /// The last index that the peer will have received before a heartbeat sent now, unless an append is lost.
  fileprivate var heartbeatSent: LogIndex {
    switch mode {
    case .replicate(let replicate): replicate.next - 1
    case .probe, .snapshot: match
    }
  }
}
