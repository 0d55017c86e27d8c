import Host
import Reporting
import StoreMonitor

/// A failover's timeline in one line.
enum FailoverSummary {
  /// Each step is counted from the first that is known. `now` is in Unix milliseconds.
  static func text(_ failover: StoreView.Failover, now: Int64) -> String {
    let timeline: [(name: String, time: Int64?)] = [
      ("lost", failover.leaderLost), ("suspected", failover.suspected), ("elected", failover.elected),
      ("first write", failover.firstWrite),
    ]
    let leaders = "\(name(failover.oldLeader) ?? "?") → \(name(failover.newLeader) ?? "no leader yet")"
    let steps = timeline.compactMap { step in step.time.map { (name: step.name, time: Double($0)) } }
    guard let start = steps.first?.time else { return "Failover \(leaders)" }
    let age = Text.fixed(max(Double(now) - start, 0) / 1_000, 0)
    // The times come from the clocks of several members, so a later step may seem earlier.
    let offsets = steps.dropFirst().map { "\($0.name) +\(Text.fixed(max($0.time - start, 0), 0))" }
    return "Failover \(leaders), \(age) s ago"
      + (offsets.isEmpty ? "" : ": \(offsets.joined(separator: ", ")) ms")
  }

  private static func name(_ member: String?) -> String? { member?.escapingControlCharacters }
}
