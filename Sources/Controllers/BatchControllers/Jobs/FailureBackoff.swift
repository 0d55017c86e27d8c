internal import KubeObject
internal import KubeTypes
internal import Timing

/// The delay before a Job replaces a failed pod: 10 s, doubled with each failure since the last success, up to
/// 10 minutes.
struct FailureBackoff {
  private static let backoff = Backoff(initial: .seconds(10), maximum: .seconds(600))

  private var failures = 0
  private var lastFailure = Timestamp(seconds: 0)
  /// The ended pods that were recorded and still have their finalizer. Nil before the first call of `record`.
  private var recorded: Set<String>?

  static func end(after failures: Int, lastAt time: Timestamp) -> Timestamp {
    time.adding(seconds: backoff.delay(afterFailures: failures).components.seconds)
  }

  /// The time before which no pod is created.
  var end: Timestamp? { failures == 0 ? nil : Self.end(after: failures, lastAt: lastFailure) }

  /// Takes note of the pods that ended since the last call. The first call also looks at the pods that were
  /// counted already, so that the delay survives a change of leader.
  mutating func record(_ pods: [JobPod], at now: Timestamp) {
    let ended = pods.filter { pod in
      guard pod.result != nil else { return false }
      guard let recorded else { return pod.isTracked || !pod.pod.isDeleting }
      return pod.isTracked && !recorded.contains(pod.uid)
    }
    recorded = Set(pods.lazy.filter { $0.isTracked && $0.result != nil }.map(\.uid))
    var times = ended.filter { $0.result == .failed }.map(\.finishTime)
    if let lastSuccess = ended.filter({ $0.result == .succeeded }).map(\.finishTime).max() {
      failures = 0
      times.removeAll { $0 <= lastSuccess }
    }
    guard let latest = times.max() else { return }
    failures += times.count
    // A node whose clock is ahead must not stall the Job.
    lastFailure = min(latest, now)
  }
}
