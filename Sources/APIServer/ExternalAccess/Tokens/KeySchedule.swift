/// Decides when an issuer's keys are fetched.
///
/// Invariant: a fetch begins at least `minimumInterval` after the previous one has ended, whatever tokens arrive.
struct KeySchedule: Sendable {
  private static let minimumInterval = Duration.seconds(1)
  /// A key that the issuer has withdrawn stops working after this time.
  private static let refreshInterval = Duration.seconds(300)
  private static let retryInterval = Duration.seconds(10)

  /// When the last fetch ended, and whether it succeeded.
  var last: (end: ContinuousClock.Instant, succeeded: Bool)?

  func isDue(at now: ContinuousClock.Instant) -> Bool {
    guard let last else { return true }
    return now - last.end >= (last.succeeded ? Self.refreshInterval : Self.retryInterval)
  }

  /// When to fetch for a token that no known key has signed, or nil if the token is refused at once. It waits
  /// for the next permitted fetch, so that bad tokens cannot make a token with a new key fail.
  func fetchTime(forTokenAt now: ContinuousClock.Instant) -> ContinuousClock.Instant? {
    guard let last, now - last.end < Self.minimumInterval else { return now }
    return last.succeeded ? last.end + Self.minimumInterval : nil
  }
}
