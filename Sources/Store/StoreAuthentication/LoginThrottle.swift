package import StoreAuthorization

/// Limits how fast one host can guess one user's password. After `freeFailures` failures in a row, attempts are
/// spaced out. They are delayed instead of refused, so that guessing cannot lock out a client with the right password.
package struct LoginThrottle: Sendable {
  package struct Source: Hashable, Sendable {
    let host: String
    let user: AuthName

    package init(host: String, user: AuthName) {
      self.host = host
      self.user = user
    }
  }

  private struct Record {
    var failures = 0
    var nextAttempt = Duration.zero
  }

  package static let freeFailures = 10
  package static let spacing = Duration.seconds(1)

  private var records = RecentTable<Source, Record>(capacity: 4096)

  package init() {}

  package func isThrottled(_ source: Source) -> Bool {
    records[source]?.failures ?? 0 >= Self.freeFailures
  }

  /// Reserves a turn and returns the time until then, or nil if that would be more than `limit`.
  package mutating func delay(for source: Source, now: Duration, limit: Duration) -> Duration? {
    guard var record = records[source], record.failures >= Self.freeFailures else { return .zero }
    let delay = max(.zero, record.nextAttempt - now)
    guard delay <= limit else { return nil }
    record.nextAttempt = now + delay + Self.spacing
    records[source] = record
    return delay
  }

  /// Returns whether the source's attempts are spaced out from now on.
  package mutating func recordFailure(of source: Source) -> Bool {
    var record = records[source] ?? Record()
    record.failures += 1
    records[source] = record
    return record.failures == Self.freeFailures
  }

  package mutating func recordSuccess(of source: Source) {
    records[source] = nil
  }
}
