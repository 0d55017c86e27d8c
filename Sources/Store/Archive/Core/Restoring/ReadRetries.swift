internal import Timing

/// Decides whether a restore repeats a request that has failed. Times are uptimes.
struct ReadRetries {
  enum Fault {
    /// The storage is down or overloaded.
    case outage
    /// The storage lists the object, but does not return it.
    case refusal
    /// A refusal with status 500. It gets more time, because a partial outage looks the same.
    case internalError
    /// No repetition helps, as for a deleted object or a wrong URL.
    case permanent
  }

  static let longestOutage = Duration.seconds(600)
  private static let maxRefusals = 6
  private static let maxInternalErrors = 12
  private static let backoff = Backoff(initial: .milliseconds(250), maximum: .seconds(8))

  private var firstFailure: Duration?
  private var failures = 0
  private var refusals = 0
  private var internalErrors = 0

  /// Returns nil to give up.
  mutating func delay(after fault: Fault, at now: Duration) -> Duration? {
    let first = firstFailure ?? now
    (firstFailure, failures, refusals) = (first, failures + 1, refusals + (fault == .refusal ? 1 : 0))
    if fault == .internalError { internalErrors += 1 }
    guard fault != .permanent, internalErrors < Self.maxInternalErrors, refusals < Self.maxRefusals,
      now - first < Self.longestOutage
    else {
      return nil
    }
    return Self.backoff.delay(afterFailures: failures)
  }
}
