import Keyspace

/// The number of keys in recent ranges that had a limit.
///
/// Each page of a list reports how many keys remain, and counting them anew would make a list quadratic. A later
/// page need only count the keys since an earlier one. The keys at one revision never change, so no entry is stale.
struct RangeCounts {
  struct Entry: Equatable {
    var range: KeyRange
    var revision: Int64
    var count: Int64
  }

  static let capacity = 256
  static let maxKeyBytes = 1024

  /// Oldest first.
  private var entries: [Entry] = []

  /// Returns the smallest known range that contains `range` and has the same end.
  func enclosing(_ range: KeyRange, at revision: Int64) -> Entry? {
    entries
      .filter { $0.revision == revision && $0.range.end == range.end }
      .filter { !KeyOrder.precedes(range.start, $0.range.start) }
      .max { KeyOrder.precedes($0.range.start, $1.range.start) }
  }

  mutating func record(_ entry: Entry) {
    guard entry.range.start.count <= Self.maxKeyBytes else { return }
    if case .before(let end) = entry.range.end, end.count > Self.maxKeyBytes { return }
    if entries.count == Self.capacity { entries.removeFirst() }
    entries.append(entry)
  }
}
