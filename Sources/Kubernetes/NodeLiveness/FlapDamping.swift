internal import Timing

/// Decides how long a node that falls silent again and again stays avoided after it has returned. Each return sends
/// it requests that its next silence delays, and rewrites the EndpointSlices of all its pods.
///
/// For example, a node returns from its third silence at 20 s, and is held until 22 s. If it falls silent again before
/// 32 s, its next hold is 4 s. Otherwise it is forgotten.
///
/// Invariant: no silent node is held, and no hold is longer than `longestHold`.
package struct FlapDamping: Sendable {
  /// Each state counts the node's silences in a row. A node without a state has been calm.
  private enum State {
    case silent(count: Int)
    case returned(count: Int, heldUntil: Duration)
  }

  package static let longestHold = Duration.seconds(16)
  private static let freeSilences = 2
  private static let hold = Backoff(initial: .seconds(2), maximum: longestHold)
  /// A node that has been in use for this long starts afresh.
  private static let memory = Duration.seconds(10)

  private var states: [String: State] = [:]

  /// Takes the nodes that are silent now. Returns the others that are held, each with the end of its hold.
  mutating func update(silent: Set<String>, at uptime: Duration) -> [String: Duration] {
    for (name, state) in states {
      switch state {
      case .silent(let count) where !silent.contains(name):
        let hold = Self.hold.delay(afterFailures: count - Self.freeSilences)
        states[name] = .returned(count: count, heldUntil: uptime + hold)
      case .returned(_, let end) where uptime >= end + Self.memory: states[name] = nil
      case .returned(let count, _) where silent.contains(name): states[name] = .silent(count: count + 1)
      case .silent, .returned: break
      }
    }
    for name in silent where states[name] == nil { states[name] = .silent(count: 1) }
    var held: [String: Duration] = [:]
    for case (let name, .returned(_, let end)) in states where end > uptime { held[name] = end }
    assert(silent.isDisjoint(with: held.keys) && held.values.allSatisfy { $0 <= uptime + Self.longestHold })
    return held
  }
}
