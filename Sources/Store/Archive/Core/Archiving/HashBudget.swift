/// Limits an archiver's calls of `HashKV`, which reads a member's whole index, to a hundredth of the time. A small store
/// is then hashed at every revision at which a restore can end, and a large one now and then. Times are uptimes.
struct HashBudget {
  private static let ratio = 100
  /// So much time of hashing can be saved up.
  private static let burst = Duration.seconds(1)

  private var paidUntil = Self.burst * -Self.ratio

  /// Returns the revisions at which a restore can end in this segment, the last one first.
  static func revisions(of cut: ChangeRecorder.Cut) -> [Int64] {
    Set(cut.marks.map(\.revision) + [cut.entry.last]).filter { $0 >= cut.entry.first }.sorted(by: >)
  }

  func allowsHash(at now: Duration) -> Bool { paidUntil <= now }

  mutating func recordHash(from started: Duration, to now: Duration) {
    paidUntil = max(paidUntil, started - Self.burst * Self.ratio) + (now - started) * Self.ratio
  }
}
