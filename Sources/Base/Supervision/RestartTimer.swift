package import Timing

/// Decides when one process is started again. The delay doubles while it keeps exiting. Times are on a monotonic
/// clock.
package struct RestartTimer: Sendable {
  /// A process that ran this long was not in a crash loop, and gets the first delay again.
  private static let stableUptime = Duration.seconds(10)

  private let backoff: Backoff
  private var delay = Duration.zero
  private var startTime = Duration.zero
  /// Nil unless a start is scheduled.
  package var dueTime: Duration?

  package init(_ backoff: Backoff) { self.backoff = backoff }

  package func isDue(at now: Duration) -> Bool { dueTime.map { $0 <= now } ?? false }

  package mutating func started(at now: Duration) {
    startTime = now
    dueTime = nil
  }

  /// Schedules the next start, and returns the delay until then, which is at least `downtime`.
  @discardableResult
  package mutating func exited(at now: Duration, downtime: Duration = .zero) -> Duration {
    delay = backoff.delay(after: now - startTime < Self.stableUptime ? delay : .zero)
    dueTime = now + max(delay, downtime)
    return max(delay, downtime)
  }
}
