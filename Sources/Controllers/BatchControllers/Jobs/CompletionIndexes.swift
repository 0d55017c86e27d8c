internal import Primitives

/// A set of completion indexes, written as `1,3-5,7` in a Job's status (KEP-2214).
///
/// Invariant: the ranges are in increasing order, and neither overlap nor touch.
struct CompletionIndexes: Equatable, CustomStringConvertible {
  private let ranges: [ClosedRange<Int>]

  private init(merging unsorted: [ClosedRange<Int>]) {
    var ranges: [ClosedRange<Int>] = []
    for range in unsorted.sorted(by: { $0.lowerBound < $1.lowerBound }) {
      if let last = ranges.last, range.lowerBound - 1 <= last.upperBound {
        ranges[ranges.count - 1] = last.lowerBound...max(last.upperBound, range.upperBound)
      } else {
        ranges.append(range)
      }
    }
    self.ranges = ranges
  }

  init(_ indexes: [Int] = []) { self.init(merging: indexes.map { $0...$0 }) }

  /// Leaves out malformed items, and the indexes that an elastic Job was scaled down by.
  init(_ text: String, below limit: Int) {
    self.init(
      merging: text.split(separator: ",").compactMap { item in
        let ends = item.split(separator: "-", omittingEmptySubsequences: false)
        guard ends.count <= 2, let first = Int(ends[0]), let last = Int(ends[ends.count - 1]), first <= last,
          first < limit
        else { return nil }
        return first...min(last, limit - 1)
      })
  }

  var count: Int { ranges.reduce(0) { $0 + $1.count } }
  var isEmpty: Bool { ranges.isEmpty }

  var description: String {
    ranges.map { range in
      range.count == 1
        ? "\(range.lowerBound)" : "\(range.lowerBound)\(range.count == 2 ? "," : "-")\(range.upperBound)"
    }.joined(separator: ",")
  }

  func contains(_ index: Int) -> Bool {
    let place = ranges.partitioningIndex { $0.upperBound >= index }
    return place < ranges.count && ranges[place].contains(index)
  }

  func union(_ other: Self) -> Self { Self(merging: ranges + other.ranges) }

  func count(sharedWith other: Self) -> Int { count + other.count - union(other).count }

  /// Returns the lowest indexes that are not in the set.
  func firstMissing(_ wanted: Int, below limit: Int) -> [Int] {
    var missing: [Int] = []
    var start = 0
    for range in ranges + [limit...limit] where missing.count < wanted && start < limit {
      missing += (start..<min(range.lowerBound, limit)).prefix(wanted - missing.count)
      start = range.upperBound + 1
    }
    return missing
  }
}
