internal import MemberHealth
internal import Raft

extension ConsensusLoop {
  /// Steps a tick or a closed connection, the two inputs by which a follower gives up on its leader.
  func stepNotingSuspicion(_ input: Input) {
    let lastHeard = core?.raft.leaderLastHeard
    step(input)
    guard let lastHeard, core?.raft.leaderLastHeard == nil else { return }
    leadership.suspectedLeader(lastHeard: lastHeard.nanoseconds, at: now.nanoseconds)
  }

  func noteLeader() {
    guard let leader = status.leader else { return }
    leadership.learned(
      LeaderChange.Leader(id: leader.rawValue, term: status.term), isSelf: leader == myself,
      at: now.nanoseconds)
  }

  /// Returns the part that the consensus loop knows. `wallClock` is the present, in nanoseconds since 1970.
  func diagnostics(wallClock: UInt64) -> MemberDiagnostics {
    var report = MemberDiagnostics()
    report.leaderChanges = leadership.changes(offsetBy: wallClock &- now.nanoseconds)
    report.role =
      switch status.role {
      case .follower: .follower
      case .preCandidate, .candidate: .candidate
      case .leader: .leader
      case .learner: .learner
      }
    let published = publishedStatus
    report.readiness = published.readiness
    report.term = status.term
    report.commitIndex = published.commitIndex
    report.appliedIndex = published.appliedIndex
    let progress = core?.raft.progress ?? []
    let unready = readiness.monitor.unreadyVoters
    report.peers = published.members.filter { $0.id != myself }.map { peer in
      MemberDiagnostics.Peer(
        id: peer.id.rawValue, isConnected: peer.isConnected,
        matchIndex: progress.first { $0.id == peer.id }?.match,
        isUnready: unready.contains(peer.id.rawValue))
    }
    return report
  }
}
