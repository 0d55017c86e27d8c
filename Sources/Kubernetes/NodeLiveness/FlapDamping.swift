internal import Timing

/// Decides how long a node that falls silent again and again stays avoided after it has returned. Each return sends
/// it requests that its next silence delays, and rewrites the EndpointSlices of all its pods.
package struct FlapDamping: Sendable {
  private struct History {
    var silences = 1
    /// Nil while the node is silent.
    var heldUntil: Duration?
  }

  package static let longestHold = Duration.seconds(16)
  private static let freeSilences = 2
  private static let hold = Backoff(initial: .seconds(2), maximum: longestHold)
  /// A node that has been in use for this long starts afresh.
  private static let memory = Duration.seconds(10)

  private var histories: [String: History] = [:]

  /// Takes the nodes that are silent now. Returns the others that are held, each with the end of its hold.
  mutating func update(silent: Set<String>, at uptime: Duration) -> [String: Duration] {
    histories = histories.filter { uptime < ($0.value.heldUntil ?? uptime) + Self.memory }
    for (name, history) in histories {
      if silent.contains(name), history.heldUntil != nil {
        histories[name] = History(silences: history.silences + 1)
      } else if !silent.contains(name), history.heldUntil == nil {
        let hold = Self.hold.delay(afterFailures: history.silences - Self.freeSilences)
        histories[name]?.heldUntil = uptime + hold
      }
    }
    for name in silent where histories[name] == nil { histories[name] = History() }
    return histories.compactMapValues(\.heldUntil).filter { $0.value > uptime }
  }
}
