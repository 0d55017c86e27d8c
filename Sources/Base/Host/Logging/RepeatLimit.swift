/// Limits the lines of one log statement, so that a fault that hits every request does not fill the disk.
///
/// Equal lines have a lower limit of their own, so that one that repeats leaves room for those that differ.
struct RepeatLimit {
  private static let periodSeconds = 10.0
  private static let maxLines = 50
  private static let maxEqualLines = 5

  private var periodEnd = -Double.infinity
  /// The hashes of the lines that this period has admitted.
  private var admitted: [Int] = []
  private var suppressed = 0

  /// Returns nil to suppress the line, and otherwise how many were suppressed since the last one.
  /// - now: seconds of a monotonic clock.
  mutating func admit(hash: Int, at now: Double) -> Int? {
    if now >= periodEnd { (periodEnd, admitted) = (now + Self.periodSeconds, []) }
    guard admitted.count < Self.maxLines, admitted.count(where: { $0 == hash }) < Self.maxEqualLines else {
      suppressed += 1
      return nil
    }
    admitted.append(hash)
    return exchange(&suppressed, with: 0)
  }
}
