/// Decides whether a process that should send a heartbeat each second hangs, or is only slow.
///
/// It is checked each second, and counts those checks in place of time, so a pause of the whole machine raises no
/// alarm. A silent second counts only as far as the process could have used it:
///
/// | Its threads               | The second counts |
/// |---------------------------|-------------------|
/// | Are stopped, or all sleep | Fully |
/// | One waits for a disk      | Not at all, since the next process would wait too |
/// | Some are runnable         | A fifth of the CPU time of the one that got least, for which the others may wait |
///
/// With a timeout of 45 s, a deadlock is thus ended after 45 s, and an endless loop after 225 s of CPU time. A thread
/// that gets 1% of a CPU has six hours.
struct Watchdog {
  private static let maxTimeoutFactor = 16.0
  private static let stableHeartbeats = 600
  private static let busyWeight = 0.2

  /// In seconds.
  private let timeout: Double
  /// It doubles with each process that may only have been slow.
  private var timeoutFactor = 1.0
  private var silence = 0.0
  private var heartbeats = 0
  private var earlier = ThreadStates()

  init(timeout: Duration) { self.timeout = timeout / .seconds(1) }

  var isResponsive: Bool { heartbeats > 0 && silence < timeout - 1 }

  mutating func processStarted() { (silence, heartbeats, earlier) = (0, 0, ThreadStates()) }

  /// A check that has found a heartbeat.
  mutating func heartbeat() {
    (silence, earlier) = (0, ThreadStates())
    heartbeats += 1
    if heartbeats == Self.stableHeartbeats { timeoutFactor = 1 }
  }

  /// A check that has found none. Returns whether the process must be killed.
  mutating func missedHeartbeat(_ states: ThreadStates) -> Bool {
    silence += weight(of: states)
    earlier = states
    guard silence > timeout * timeoutFactor else { return false }
    if !states.has(.stopped) { timeoutFactor = min(2 * timeoutFactor, Self.maxTimeoutFactor) }
    processStarted()
    return true
  }

  private func weight(of states: ThreadStates) -> Double {
    if states.has(.stopped) { return 1 }
    // Before its first heartbeat, it may be a program that sends none.
    if heartbeats == 0 || states.has(.waitingForDisk) { return 0 }
    let shares = states.threads.filter { $0.value.state == .runnable }.map { id, thread in
      earlier.threads[id].map { min(max(thread.cpuSeconds - $0.cpuSeconds, 0), 1) } ?? 0
    }
    return shares.min().map { $0 * Self.busyWeight } ?? (states.threads.isEmpty ? Self.busyWeight : 1)
  }
}
