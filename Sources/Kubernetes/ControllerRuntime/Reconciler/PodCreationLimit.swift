internal import KubeHelpers
package import KubeObject
package import KubeTypes
internal import Timing

/// How many pods a workload may create now.
///
/// Upstream has only its client's rate limit against a workload whose pods the kubelet refuses, or that wants two
/// thousand million of them. This limit follows from the pods alone, so it survives a change of leader.
package struct PodCreationLimit: Sendable {
  package static let maximumPending = 10_000
  /// Older failures are forgotten.
  package static let window = Duration.seconds(3600)
  /// So many failed pods are replaced at once.
  private static let freeFailures = 2
  private static let backoff = Backoff(initial: .seconds(1), maximum: .seconds(300))
  /// Replacing pods that last longer than this is slow enough by itself.
  private static let shortLife = Duration.seconds(60)
  /// After a back-off one pod is created. The others follow when it is ready, or has not failed for this long.
  private static let trialPeriod = Duration.seconds(10)

  package private(set) var count: Int
  /// The time after which the limit rises by itself.
  package private(set) var wait: Duration?
  /// Why no pod may be created.
  private var warning: (reason: String, message: String)?

  /// `failures` are the creation times of the pods that failed early.
  package init(active: [Pod], failures: [Timestamp], now: Timestamp) {
    count = max(0, Self.maximumPending - active.count { $0.status.phase == .pending })
    if count == 0 {
      warning = (
        "TooManyPendingPods", "\(Self.maximumPending) pods are pending. More are created as they start"
      )
    } else if failures.count > Self.freeFailures {
      backOff(active: active, failures: failures, now: now)
    }
  }

  /// Returns the creation time of a pod that ended soon after it, and nil for any other.
  package static func earlyFailure(of pod: Pod) -> Timestamp? {
    // A pod that is deleted also reaches a terminal phase.
    guard pod.isTerminal, !pod.isDeleting, let created = pod.metadata.creationTimestamp else { return nil }
    let end = pod.status.containerStatuses.compactMap { $0.state.terminated?.finishedAt }.max() ?? created
    return end.elapsed(since: created) < shortLife ? created : nil
  }

  /// Tells the user why pods are missing, and reconciles again when that ends.
  package func report<Step>(for owner: some ResourceView, in plan: inout ReconcilePlan<Step>) {
    if let wait { plan.requeue(after: wait) }
    if let warning { plan.event(owner, .warning, reason: warning.reason, message: warning.message) }
  }

  private mutating func backOff(active: [Pod], failures: [Timestamp], now: Timestamp) {
    let lastSuccess = active.filter(\.isReady).compactMap(\.metadata.creationTimestamp).max()
    // A clock that was set back must not stall the workload.
    let recent = (Duration.zero - Self.backoff.maximum)...Self.window
    let streak = failures.filter { $0 >= (lastSuccess ?? $0) && recent.contains(now.elapsed(since: $0)) }
    guard streak.count > Self.freeFailures, let first = streak.min(), let last = streak.max() else { return }
    // Many pods that fail together are one failure, so the delay is at most as long as the streak has lasted.
    let delay = min(
      Self.backoff.delay(afterFailures: streak.count - Self.freeFailures),
      last.elapsed(since: first) + Self.backoff.initial)
    let trial = active.compactMap(\.metadata.creationTimestamp).filter { $0 > last }.min()
    if now.elapsed(since: last) < delay {
      (count, wait) = (0, delay - now.elapsed(since: last))
      warning = (
        "BackOff", "Back-off creating pods, because the last ones failed. See their status for the cause"
      )
    } else if let trial {
      let rest = Self.trialPeriod - now.elapsed(since: trial)
      if rest > .zero { (count, wait) = (0, rest) }
    } else {
      count = 1
    }
  }
}
