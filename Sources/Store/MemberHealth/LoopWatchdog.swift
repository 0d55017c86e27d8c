/// Lets another thread speak for a `ReadinessMonitor` whose own thread, the consensus loop, hangs, as when its log
/// messages go to a frozen disk. A loop that hangs appends nothing to the log, and cannot say so itself.
package struct LoopWatchdog: Sendable {
  private var checks: UInt64 = 0
  /// Whether another member was ready in the last round.
  private var hasReadyPeer = false

  package init() {}

  /// To be called whenever the monitor has closed a round.
  package mutating func recordRound(of monitor: ReadinessMonitor) {
    (checks, hasReadyPeer) = (0, !monitor.readyVoters.isEmpty)
  }

  /// To be called once in each `ReadinessMonitor.period`. Returns the verdict that replaces the monitor's, if the loop
  /// hangs. Checks are counted, so a pause of the whole process is no hang.
  package mutating func check() -> (readiness: Readiness, isWithdrawn: Bool)? {
    checks += 1
    return checks > ReadinessMonitor.stallRounds ? (.logStalled, hasReadyPeer) : nil
  }
}
