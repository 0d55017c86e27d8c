internal import Timing

/// Slows down the replacement of a DaemonSet's failed pods, node by node. A kubelet that rejects the pod
/// would otherwise get new ones without end.
struct FailureBackoff: Sendable {
  private static let backoff = Backoff(initial: .seconds(1), maximum: .seconds(15 * 60))

  /// The DaemonSet's UID and generation. A changed spec deserves a fresh start.
  let version: String
  private var entries: [String: (since: Duration, delay: Duration)] = [:]

  init(version: String) { self.version = version }

  var isEmpty: Bool { entries.isEmpty }

  /// Returns how long the failed pod of this node must stay. Nil means that it may go now, and doubles the
  /// next wait.
  mutating func wait(on node: String, at uptime: Duration) -> Duration? {
    let entry = entries[node]
    if let entry, entry.since + entry.delay > uptime { return entry.since + entry.delay - uptime }
    entries[node] = (uptime, Self.backoff.delay(after: entry?.delay ?? .zero))
    return nil
  }

  /// Forgets the nodes that have had no failure for a long time.
  mutating func expire(at uptime: Duration) {
    entries = entries.filter { uptime - $0.value.since <= Self.backoff.maximum * 2 }
  }
}
