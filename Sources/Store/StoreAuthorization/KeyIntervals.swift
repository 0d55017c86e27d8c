import Primitives

/// The union of the ranges of some permissions, for checks in logarithmic time and without allocation.
///
/// Invariant: the intervals are sorted, and no two of them overlap or touch.
struct KeyIntervals: Hashable, Sendable {
  private struct Interval: Hashable {
    let start: [UInt8]
    /// The first key outside, or nil if there is none.
    var end: [UInt8]?
  }

  private var intervals: [Interval] = []

  init(_ permissions: [Permission]) {
    for permission in permissions.filter(\.isValid).sorted(by: { Self.precedes($0.key, $1.key) }) {
      let end = permission.end == [0] ? nil : permission.end.isEmpty ? permission.key + [0] : permission.end
      if let last = intervals.last {
        guard let lastEnd = last.end else { return }
        if !Self.precedes(lastEnd, permission.key) {
          if end.map({ Self.precedes(lastEnd, $0) }) ?? true { intervals[intervals.count - 1].end = end }
          continue
        }
      }
      intervals.append(Interval(start: permission.key, end: end))
    }
  }

  /// Whether every key of the range is inside. `end` follows the conventions of `Permission.end`. An empty range
  /// counts as its first key, as in etcd.
  func contains(key: [UInt8], end: [UInt8]) -> Bool {
    let low = intervals.partitioningIndex { Self.precedes(key, $0.start) }
    guard low > 0 else { return false }
    guard let limit = intervals[low - 1].end else { return true }
    let isUnbounded = end.count == 1 && end[0] == 0
    return !isUnbounded && Self.precedes(key, limit) && !Self.precedes(limit, end)
  }

  private static func precedes(_ left: [UInt8], _ right: [UInt8]) -> Bool {
    left.lexicographicallyPrecedes(right)
  }
}
