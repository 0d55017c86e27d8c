/// Measures until when a steady stream of requests fails after a fault. Times are of a monotonic clock.
///
/// Unlike in `GapMeter`, a success proves nothing, because most requests go to pods that the fault has not touched.
/// So the gap runs from the fault to the start of the last request that failed.
struct TrafficMeter: Sendable {
  static let requestTimeout = Duration.seconds(1)
  /// A failure shows only at its timeout. After twice that, those of a whole timeout's requests would have shown.
  private static let quietTime = requestTimeout * 2

  private var fault: Duration?
  /// The latest starts, since the fault, of a request that failed and of one that succeeded.
  private var lastFailure = Duration.zero
  private var lastSuccess = Duration.zero
  /// The requests that have ended since the fault, and those of them that failed.
  private(set) var requests = 0
  private(set) var failures = 0
  private(set) var lastError: String?

  /// Nil until requests have stopped failing, and zero if none has failed.
  var gap: Duration? { lastSuccess - lastFailure >= Self.quietTime ? lastFailure : nil }

  mutating func faultBegan(at now: Duration) { fault = now }

  /// Requests may end in any order. `error` is nil for a success.
  mutating func record(began: Duration, error: String?) {
    guard let fault else { return }
    requests += 1
    if let error {
      failures += 1
      lastError = error
      lastFailure = max(lastFailure, began - fault)
    } else {
      lastSuccess = max(lastSuccess, began - fault)
    }
  }
}
