/// Limits the bytes that were written to a connection and have not left this process.
///
/// Tracking a write costs a promise. Writes leave in order, so one in each MiB is tracked, for all before it.
struct UnsentBytes {
  private static let limit = 256 << 20
  private static let stride = 1 << 20

  private var tracked = 0
  private var untracked = 0

  var isFull: Bool { tracked >= Self.limit }

  /// Counts a write. If it is to be tracked, returns the bytes to `remove` once it has left.
  mutating func add(_ count: Int) -> Int? {
    untracked += count
    guard untracked >= Self.stride else { return nil }
    tracked += untracked
    return exchange(&untracked, with: 0)
  }

  mutating func remove(_ count: Int) { tracked -= count }
}
