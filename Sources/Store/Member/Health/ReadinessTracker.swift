internal import Logging
internal import MemberHealth
internal import NIOCore
internal import Raft

/// Feeds the `ReadinessMonitor`, and decides what follows from its verdict: whether clients are sent away, what is logged,
/// and when a leader gives up its place.
struct ReadinessTracker {
  struct Observation {
    var myself: MemberID
    /// Nil until the member may vote.
    var raft: Raft?
    var leader: MemberID?
    /// The voters of the member list. They count while Raft has no membership, as in a member that is still joining.
    var listedVoters: [MemberID] = []
    /// The peers with a connection that seems to work, in either direction.
    var connected: Set<MemberID> = []
    var isMember = true
    var hasCaughtUp = false
    var lacksSpace = false
    /// Nil if a test delays the applier on purpose.
    var appliedIndex: LogIndex?
    var now: MonotonicTime
  }

  struct Verdict {
    var readiness: Readiness
    var refusesCalls: Bool
    /// To be logged last, because it may go to the disk that hangs.
    var message: LogLine?
  }

  static let period = TimeAmount.nanoseconds(Int64(ReadinessMonitor.period))
  /// A transfer that fails holds up writes, so a leader whose applier has stalled pauses between its attempts.
  private static let transferInterval = TimeAmount.seconds(2)

  private(set) var monitor = ReadinessMonitor()
  private let withdraws: Bool
  /// The cause of the withdrawal that was last logged, or nil if the member is in service.
  private var loggedCause: Readiness?
  private var nextTransfer = NIODeadline.distantPast

  init(withdrawsIfNotReady: Bool) {
    withdraws = withdrawsIfNotReady
  }

  /// The voters that are known not to be ready, and this member if it is not.
  func unreadyMembers(myself: MemberID) -> [MemberID] {
    monitor.unreadyVoters.map { MemberID($0) } + (monitor.readiness.isReady ? [] : [myself])
  }

  mutating func received(_ report: ProgressReport, from peer: MemberID) {
    monitor.receive(report, from: peer.rawValue)
  }

  mutating func peerRestarted(_ peer: MemberID) { monitor.forget(peer.rawValue) }

  /// To be called in every `period`.
  mutating func closeRound(_ seen: Observation) -> Verdict {
    monitor.closeRound(ReadinessMonitor.Observation(seen))
    return verdict()
  }

  /// To be called when the leader or the disk's space has changed, or the member has caught up.
  mutating func update(_ seen: Observation) -> Verdict {
    monitor.update(ReadinessMonitor.Observation(seen))
    return verdict()
  }

  /// Returns to whom a leader should transfer its place now. With a stalled applier it can renew no lease. Raft itself
  /// steps down for a log that hangs and for a full disk.
  mutating func successor(as role: Role, isTransferring: Bool, at now: NIODeadline) -> MemberID? {
    guard role == .leader, monitor.readiness == .applierStalled, monitor.isWithdrawn, !isTransferring,
      now >= nextTransfer, let successor = monitor.readyVoters.first
    else { return nil }
    nextTransfer = now + Self.transferInterval
    return MemberID(successor)
  }

  private mutating func verdict() -> Verdict {
    var verdict = Verdict(readiness: monitor.readiness, refusesCalls: monitor.isWithdrawn && withdraws)
    let cause = verdict.refusesCalls ? verdict.readiness : nil
    guard exchange(&loggedCause, with: cause) != cause else { return verdict }
    verdict.message =
      cause.map {
        .warning(
          "this member cannot serve, and sends its clients to the others until it can. `tern status` shows all members",
          metadata: MemberEvent.withdrawn.metadata(["cause": "\($0.summary)"]))
      } ?? .notice("this member takes calls again", metadata: MemberEvent.backInService.metadata([:]))
    return verdict
  }
}

extension ReadinessMonitor.Observation {
  fileprivate init(_ seen: ReadinessTracker.Observation) {
    self.init(myself: seen.myself.rawValue)
    leader = seen.leader?.rawValue
    let inForce = seen.raft?.membership.voters ?? []
    voters = (inForce.isEmpty ? seen.listedVoters : inForce).map {
      ReadinessMonitor.Voter(id: $0.rawValue, isConnected: seen.connected.contains($0))
    }
    (isMember, hasCaughtUp, lacksSpace) = (seen.isMember, seen.hasCaughtUp, seen.lacksSpace)
    syncWait = seen.raft?.syncWait(at: seen.now) ?? 0
    lastIndex = seen.raft?.lastIndex ?? 0
    commitIndex = seen.raft?.commitIndex ?? 0
    appliedIndex = seen.appliedIndex ?? commitIndex
  }
}
