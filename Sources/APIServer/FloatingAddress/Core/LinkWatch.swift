/// Finds out, without the store, whether this machine is on the link and no other has the address.
///
/// Each round of probes asks for the address and for some neighbors. The link is *clear* while neighbors respond and
/// nobody responds for the address. A machine that is cut off hears no neighbor, so its link is never clear.
struct LinkWatch: Sendable {
  private static let interval = Duration.milliseconds(500)
  /// Two rounds in a row may be lost.
  private static let maxGap = Duration.milliseconds(1700)

  private var lastProbeAt: Duration?
  private var rivalProbeAt: Duration?
  /// When the first and the last of the clear rounds began. A response may be read late, so its own time is not used.
  private(set) var clear: ClosedRange<Duration>?

  /// Returns whether a round is due. It is urgent for a holder whose lease is running out.
  mutating func advance(to now: Duration, isUrgent: Bool) -> Bool {
    if let clear, now - clear.upperBound > Self.maxGap { self.clear = nil }
    guard lastProbeAt.map({ now >= $0 + Self.interval / (isUrgent ? 5 : 1) }) ?? true else { return false }
    lastProbeAt = now
    return true
  }

  mutating func neighborResponded() {
    guard let lastProbeAt, lastProbeAt != rivalProbeAt else { return }
    clear = (clear?.lowerBound ?? lastProbeAt)...lastProbeAt
  }

  mutating func addressResponded() {
    clear = nil
    rivalProbeAt = lastProbeAt
  }

  func isClear(for duration: Duration) -> Bool {
    clear.map { $0.upperBound - $0.lowerBound >= duration } ?? false
  }
}
