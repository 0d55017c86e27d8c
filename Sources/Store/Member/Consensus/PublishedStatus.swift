internal import MemberHealth
internal import Raft
internal import Synchronization

/// What the consensus loop tells other threads, which never wait for it.
final class PublishedStatus: Sendable {
  let status: Mutex<MemberStatus>
  /// See `ServiceStart`.
  let hasCaughtUp = Atomic(false)
  /// Spares every request the lock of `status`, which has the cause.
  private let refusesCalls = Atomic(false)
  /// It is locked before `status`.
  private let watchdog = Mutex(LoopWatchdog())
  private let withdrawsIfNotReady: Bool

  init(restored: RestoredState, withdrawsIfNotReady: Bool) {
    self.withdrawsIfNotReady = withdrawsIfNotReady
    status = Mutex(
      MemberStatus(
        raft: Status(role: .follower, term: restored.hardState.term, leader: nil),
        commitIndex: restored.commit,
        appliedIndex: restored.applied, lastLogIndex: restored.applied, members: [], leaderChanges: 0,
        proposalsPending: 0, proposalsFailed: 0, readiness: .starting))
  }

  /// Why the member has withdrawn from its clients, or nil if it has not.
  var withdrawal: Readiness? {
    guard refusesCalls.load(ordering: .relaxed) else { return nil }
    let readiness = status.withLock { $0.readiness }
    return readiness.isReady ? nil : readiness
  }

  /// Returns the status, with the applier's progress since it was published.
  func current(appliedIndex: LogIndex) -> MemberStatus {
    var current = status.withLock { $0 }
    current.appliedIndex = max(current.appliedIndex, min(current.commitIndex, appliedIndex))
    return current
  }

  func publish(_ readiness: Readiness, refusesCalls refuses: Bool) {
    status.withLock { $0.readiness = readiness }
    refusesCalls.store(refuses, ordering: .relaxed)
  }

  func recordRound(of monitor: ReadinessMonitor) { watchdog.withLock { $0.recordRound(of: monitor) } }

  /// To be called from another thread in every period. The loop's next round takes the verdict back.
  func checkForHang() {
    watchdog.withLock { watchdog in
      guard let verdict = watchdog.check() else { return }
      publish(verdict.readiness, refusesCalls: verdict.isWithdrawn && withdrawsIfNotReady)
    }
  }
}
