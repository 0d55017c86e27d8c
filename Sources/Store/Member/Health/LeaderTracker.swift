internal import Keyspace
internal import Logging
internal import MemberHealth
internal import Raft

/// Raft's last announced status, and the changes of leader that the metrics and the diagnostics show.
struct LeaderTracker {
  private(set) var status: Status
  private(set) var leaderChanges: UInt64 = 0
  private var history: LeadershipHistory

  init(term: Term, revision: Int64) {
    status = Status(role: .follower, term: term, leader: nil)
    history = LeadershipHistory(revision: revision)
  }

  /// Steps a tick or a closed connection, the two inputs by which a follower gives up on its leader.
  mutating func step(_ input: Input, _ raft: inout Raft, at now: MonotonicTime) {
    let lastHeard = raft.leaderLastHeard
    raft.step(input, at: now)
    guard let lastHeard, raft.leaderLastHeard == nil else { return }
    history.suspectedLeader(lastHeard: lastHeard.nanoseconds, at: now.nanoseconds)
  }

  /// `leaderName` is nil without a leader.
  mutating func changed(to new: Status, leaderName: String?, myself: MemberID, at now: MonotonicTime)
    -> LogLine?
  {
    let old = exchange(&status, with: new)
    if let leader = new.leader {
      if leader != old.leader { leaderChanges += 1 }
      history.learned(
        LeaderChange.Leader(id: leader.rawValue, term: new.term), isSelf: leader == myself,
        at: now.nanoseconds)
    }
    guard old != new else { return nil }
    return .info(
      "Raft state changed",
      metadata: ["role": "\(new.role)", "term": "\(new.term)", "leader": "\(leaderName ?? "none")"])
  }

  mutating func applied(_ position: StorePosition, at now: MonotonicTime) {
    history.applied(revision: position.revision, term: position.appliedTerm, at: now.nanoseconds)
  }

  /// Returns the part that concerns consensus. `clockOffset` turns monotonic times into nanoseconds since 1970.
  func diagnostics(
    _ published: MemberStatus, myself: MemberID, progress: [PeerProgress], unready: [MemberID],
    clockOffset: UInt64
  ) -> MemberDiagnostics {
    var report = MemberDiagnostics()
    report.leaderChanges = history.changes(offsetBy: clockOffset)
    report.role =
      switch status.role {
      case .follower: .follower
      case .preCandidate, .candidate: .candidate
      case .leader: .leader
      case .learner: .learner
      }
    report.readiness = published.readiness
    report.term = status.term
    report.commitIndex = published.commitIndex
    report.appliedIndex = published.appliedIndex
    report.peers = published.members.filter { $0.id != myself }.map { peer in
      MemberDiagnostics.Peer(
        id: peer.id.rawValue, isConnected: peer.isConnected,
        matchIndex: progress.first { $0.id == peer.id }?.match, isUnready: unready.contains(peer.id))
    }
    return report
  }
}
