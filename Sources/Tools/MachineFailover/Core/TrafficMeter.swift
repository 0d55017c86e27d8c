/// Measures until when a steady stream of requests fails after a fault. Times are of a monotonic clock.
///
/// Unlike in `GapMeter`, a success proves nothing, because most requests go to pods that the fault has not touched.
/// So the gap runs from the fault to the start of the last request that failed. A single failure after a quiet
/// time is *late*: on a busy machine it has another cause, so it is counted apart. A second one reopens the gap.
struct TrafficMeter: Sendable {
  static let requestTimeout = Duration.seconds(1)
  /// A failure shows only at its timeout. After twice that, those of a whole timeout's requests would have shown.
  private static let quietTime = requestTimeout * 2

  private var fault: Duration?
  /// Since the fault: the sorted starts of the requests that failed, and the latest of one that succeeded.
  private var failed: [Duration] = []
  private var lastSuccess = Duration.zero
  /// The requests that have ended since the fault, and those of them that failed.
  private(set) var requests = 0
  var failures: Int { failed.count }
  private(set) var lastError: String?

  /// Nil until requests have stopped failing, and zero if none has failed.
  var gap: Duration? { lastSuccess - lastFailure >= Self.quietTime ? lastFailure : nil }

  var lateFailures: Int { failed.count { [lastFailure] in $0 > lastFailure } }

  private var lastFailure: Duration {
    zip([.zero] + failed, failed).filter { $1 - $0 < Self.quietTime }.map(\.1).reduce(.zero, max)
  }

  mutating func faultBegan(at now: Duration) { fault = now }

  /// Requests may end in any order. `error` is nil for a success.
  mutating func record(began: Duration, error: String?) {
    guard let fault else { return }
    requests += 1
    if let error {
      lastError = error
      failed.append(began - fault)
      failed.sort()
    } else {
      lastSuccess = max(lastSuccess, began - fault)
    }
  }
}
