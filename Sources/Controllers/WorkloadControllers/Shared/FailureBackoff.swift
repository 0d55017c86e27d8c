internal import KubeTypes
internal import Timing

/// Slows down the replacement of finished pods, slot by slot: a DaemonSet's node, or a StatefulSet's pod name. A
/// kubelet that rejects the pod would otherwise get new ones without end.
struct FailureBackoff: Sendable {
  private let backoff: Backoff
  /// The owner's UID and generation. A changed spec deserves a fresh start.
  private let version: String
  private var entries: [String: (since: Duration, delay: Duration)] = [:]

  /// Continues `previous`, without the slots that have had no failure for a long time.
  init(for owner: some ResourceView, maximum: Duration, continuing previous: Self?, at uptime: Duration) {
    backoff = Backoff(initial: .seconds(1), maximum: maximum)
    version = "\(owner.uid)/\(owner.metadata.generation)"
    guard let previous, previous.version == version else { return }
    entries = previous.entries.filter { uptime - $0.value.since <= maximum * 2 }
  }

  var isEmpty: Bool { entries.isEmpty }

  /// Returns how long the finished pod of this slot must stay. Nil means that it may go now, and doubles the
  /// next wait.
  mutating func wait(on slot: String, at uptime: Duration) -> Duration? {
    let entry = entries[slot]
    if let entry, entry.since + entry.delay > uptime { return entry.since + entry.delay - uptime }
    entries[slot] = (uptime, backoff.delay(after: entry?.delay ?? .zero))
    return nil
  }
}
