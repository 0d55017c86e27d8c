import Timing

/// Decides when `tern up --restart` starts a server again. The delay doubles while the server keeps exiting.
struct RestartBackoff: Sendable {
  private static let backoff = Backoff(initial: .milliseconds(500), maximum: .seconds(30))
  /// A server that has run for this long gets the first delay again.
  private static let stableUptime = Duration.seconds(10)

  private var exits = 0
  private var startTime = Duration.zero
  private var dueTime: Duration?

  mutating func started(at now: Duration) {
    startTime = now
    dueTime = nil
  }

  /// Schedules the next start, and returns the delay until then, which is at least `downtime`.
  mutating func exited(at now: Duration, downtime: Duration = .zero) -> Duration {
    if now - startTime >= Self.stableUptime { exits = 0 }
    exits += 1
    let delay = max(Self.backoff.delay(afterFailures: exits), downtime)
    dueTime = now + delay
    return delay
  }

  func isDue(at now: Duration) -> Bool { dueTime.map { $0 <= now } ?? false }
}
