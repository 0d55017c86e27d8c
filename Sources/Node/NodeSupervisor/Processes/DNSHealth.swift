/// Decides whether this node's pods should ask its DNS server, or those of the other nodes.
///
/// It counts heartbeats in place of time, so a server that keeps hanging is judged like one that keeps exiting.
struct DNSHealth {
  /// One failure is repaired faster than the endpoints could follow.
  private static let maxFailures = 3
  private static let stableHeartbeats = 10

  /// Nil until it is known.
  private(set) var isAvailable: Bool?
  private var heartbeats = 0
  private var failures = 0

  mutating func heartbeat() {
    heartbeats += 1
    if heartbeats >= Self.stableHeartbeats { (isAvailable, failures) = (true, 0) }
  }

  /// The process has ended, or could not be started.
  mutating func failed() {
    heartbeats = 0
    failures += 1
    if failures >= Self.maxFailures { isAvailable = false }
  }
}
