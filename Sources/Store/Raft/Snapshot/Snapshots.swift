// Snapshots (§7). The core decides only which peer needs a snapshot and whether to install a received one.
// The shell transfers them.

extension Raft {
  // MARK: Leading

  mutating func snapshotStreamEnded(to id: MemberID) {
    guard case .leader(let leader) = state, let at = leader.position(of: id),
      case .snapshot = leader.peers[at].mode
    else { return }
    // The peer reports its position when it has installed the snapshot. If that report is lost or the
    // transfer failed, the next heartbeat response triggers the probe.
    state.leader?.peers[at].probe(from: log.cut.index + 1, isAwaiting: true)
  }

  // MARK: Following

  mutating func snapshotReceived(_ descriptor: SnapshotDescriptor, from leader: MemberID, term: Term) {
    // Ignore stale and malformed snapshots, including one whose index leaves no room for another entry.
    guard term >= hardState.term, term != conflict?.term, leader != id, descriptor.position.term <= term,
      descriptor.position.index < .max - 1, term < .max
    else { return }
    if term > hardState.term { adopt(term) }
    if case .leader = state { return }
    hear(leader: leader)
    let position = descriptor.position
    guard installing == nil, checkHistory(has: position) else { return }
    if position.index > committed, !log.agrees(with: position) { return install(descriptor) }
    // This member already has every entry that the snapshot covers. The snapshot only proves them committed,
    // and need not be installed.
    let agreed = max(state.follower?.agreed ?? 0, position.index)
    state.follower?.agreed = agreed
    followCommit(position.index)
    tellPosition()
  }

  /// Replaces the whole log with the snapshot. The log ends before the snapshot's position or conflicts with
  /// it there, so by LogMatching no later entry can match the leader's log.
  private mutating func install(_ descriptor: SnapshotDescriptor) {
    let before = log.membership
    installing = descriptor
    log.reset(to: descriptor)
    durability.reset()
    commit(to: descriptor.position.index)
    announcedCommit = committed
    outputs.append(.installSnapshot(descriptor))
    if log.membership != before { outputs.append(.membershipChanged(log.membership)) }
  }

  mutating func snapshotInstalled(_ descriptor: SnapshotDescriptor) {
    precondition(installing == descriptor, "installed a snapshot that was not requested")
    installing = nil
    applied = max(applied, descriptor.position.index)
    durability.installed(at: descriptor.position.index)
    let agreed = max(state.follower?.agreed ?? 0, descriptor.position.index)
    state.follower?.agreed = agreed
    tellPosition()
  }

  /// Arranges an acknowledgement, so that the leader resumes replication after the snapshot.
  private mutating func tellPosition() {
    guard case .follower(let follower) = state, follower.leader != nil else { return }
    // Any durable index exceeds 0, so `acknowledge` responds as soon as there is one.
    state.follower?.reported = 0
  }
}
