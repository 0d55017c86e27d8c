internal import ControllerRuntime
internal import KubeHelpers
internal import KubeObject

extension ReconcilePlan {
  /// Reconciles again at a time of the wall clock. A long wait is split, because the runner's monotonic clock stands
  /// still while the machine is suspended.
  mutating func requeue(at time: Timestamp, now: Timestamp) {
    requeue(after: min(time, now.adding(seconds: 3600)).elapsed(since: now))
  }
}
