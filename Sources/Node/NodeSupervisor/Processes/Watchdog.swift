/// Notices that a process, which sends a heartbeat each second, hangs.
///
/// It counts its own checks in place of time, so a machine that was paused as a whole raises no alarm.
struct Watchdog {
  private static let limits = 5...80

  private(set) var nextCheck = Duration.zero
  private var silentChecks = 0
  private var heartbeats = 0
  private var limit = limits.lowerBound

  var isResponsive: Bool { heartbeats > 0 && silentChecks < Self.limits.lowerBound - 1 }

  mutating func processStarted() { (silentChecks, heartbeats) = (0, 0) }

  mutating func heartbeat() {
    silentChecks = 0
    heartbeats += 1
    if heartbeats == 600 { limit = Self.limits.lowerBound }
  }

  /// Returns whether the process must be killed. The next one gets twice as long, in case this one was only slow.
  mutating func check(at now: Duration) -> Bool {
    guard now >= nextCheck else { return false }
    nextCheck = now + .seconds(1)
    silentChecks += 1
    // Starting takes longer than a heartbeat, above all during a boot, when all components share the CPU.
    guard silentChecks > (heartbeats == 0 ? max(4 * limit, 60) : limit) else { return false }
    limit = min(2 * limit, Self.limits.upperBound)
    processStarted()
    return true
  }
}
