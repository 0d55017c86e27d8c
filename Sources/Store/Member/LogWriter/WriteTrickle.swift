internal import NIOCore

/// Recognizes a steady trickle of writes, such as Lease renewals. The next of them will save the commit hint, so a
/// pause between two needs only the log's proof, and no empty batch.
struct WriteTrickle {
  /// A trickle has ended after so long without a write.
  static let endMilliseconds = 12_000
  /// Pauses that follow each other sooner belong to one burst.
  private static let burst = TimeAmount.milliseconds(100)
  private static let steadyPauses = 16

  private var lastPause: NIODeadline?
  private var pauses = 0

  /// Records that the log is idle, and returns whether another write is expected soon.
  mutating func pause(at now: NIODeadline) -> Bool {
    let gap = now - (lastPause ?? now)
    lastPause = now
    if gap >= .milliseconds(Int64(Self.endMilliseconds)) {
      pauses = 0
    } else if gap >= Self.burst {
      pauses += 1
    }
    return pauses >= Self.steadyPauses
  }
}
