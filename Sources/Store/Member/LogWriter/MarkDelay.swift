internal import NIOCore

/// How long the log must be idle before it is marked.
///
/// That is about one heartbeat: much longer than a busy member's gap between two batches, and short enough that a
/// disk is unlikely to fail within it. With slow disks the gaps grow, since members wait for each other's syncs. A
/// mark in each gap would make every write wait for a second sync, so the delay grows with them.
struct MarkDelay {
  private static let bounds = 20...10_000
  private static let slowSync = TimeAmount.milliseconds(100)

  private(set) var milliseconds = MarkDelay.bounds.lowerBound

  mutating func synced(in duration: TimeAmount) {
    let wanted = duration < Self.slowSync ? 0 : 4 * Int(duration.nanoseconds / 1_000_000)
    milliseconds = min(max(wanted, milliseconds / 2, Self.bounds.lowerBound), Self.bounds.upperBound)
  }
}
