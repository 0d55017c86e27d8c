/// Decides when `tern up --restart` starts a server again. The delay doubles while the server keeps exiting.
struct RestartBackoff: Sendable {
  private static let firstDelay = Duration.milliseconds(500)
  private static let maxDelay = Duration.seconds(30)
  /// A server that has run for this long gets the first delay again.
  private static let stableUptime = Duration.seconds(10)

  private var delay = Self.firstDelay
  private var startTime = Duration.zero
  private var dueTime: Duration?

  mutating func started(at now: Duration) {
    startTime = now
    dueTime = nil
  }

  /// Schedules the next start, and returns the delay until then, which is at least `downtime`.
  mutating func exited(at now: Duration, downtime: Duration = .zero) -> Duration {
    if now - startTime >= Self.stableUptime { delay = Self.firstDelay }
    defer { delay = min(delay * 2, Self.maxDelay) }
    dueTime = now + max(delay, downtime)
    return max(delay, downtime)
  }

  func isDue(at now: Duration) -> Bool { dueTime.map { $0 <= now } ?? false }
}
