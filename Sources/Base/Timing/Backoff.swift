/// An exponential backoff: a delay that doubles with each consecutive failure, up to a maximum.
///
/// It holds no state and adds no jitter. The caller counts the failures, or keeps the previous delay.
package struct Backoff: Hashable, Sendable {
  /// The delay after the first failure.
  package let initial: Duration
  package let maximum: Duration

  package init(initial: Duration, maximum: Duration) {
    precondition(initial >= .zero && maximum >= .zero, "a backoff's delays must not be negative")
    self.initial = initial
    self.maximum = maximum
  }

  /// Returns the delay after this many consecutive failures, which is zero if there was none.
  package func delay(afterFailures failures: Int) -> Duration {
    guard failures > 0, initial > .zero else { return .zero }
    var delay = min(initial, maximum)
    // This ends at the maximum, long before a large count could overflow the delay.
    for _ in 1..<failures {
      guard delay < maximum else { break }
      delay = min(delay * 2, maximum)
    }
    return delay
  }

  /// Returns the delay that follows `previous`. Pass zero for the first failure.
  package func delay(after previous: Duration) -> Duration {
    min(max(previous * 2, initial), maximum)
  }
}
