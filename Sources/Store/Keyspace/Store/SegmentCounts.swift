internal import Primitives

/// The numbers of live keys in the pages that have been counted so far, at one revision.
///
/// A range reports the count of all its keys, even with a limit of 1. With these segments, any number of overlapping
/// ranges cost one pass over the keys, and two pages each for their ends.
///
/// Invariant: the segments ascend and do not overlap.
struct SegmentCounts {
  /// The result of counting a range's first page. `last` is the key to go on after, or nil at the range's end.
  typealias Page = (count: Int64, last: [UInt8]?)

  /// Both bounds are inclusive.
  private struct Segment {
    let first: [UInt8]
    let last: [UInt8]
    var count: Int64
  }

  private var segments: [Segment] = []

  /// Returns the number of keys in `range`, and asks `countPage` for the parts that no whole segment covers.
  mutating func count(
    _ range: KeyRange, countPage: (KeyRange) throws(KeyspaceError) -> Page
  ) throws(KeyspaceError) -> Int64 {
    var total: Int64 = 0
    var rest: KeyRange? = range
    while let range = rest {
      let index = firstSegment(reaching: range.start)
      var (part, isGap) = (range, true)
      rest = nil
      if index < segments.count {
        let next = segments[index]
        if next.first == range.start, range.contains(next.last) {
          total += next.count
          rest = range.rest(after: next.last)
          continue
        }
        isGap = KeyOrder.precedes(range.start, next.first)
        let boundary = isGap ? next.first : KeyOrder.successor(of: next.last)
        if range.contains(boundary) {
          (part.end, rest) = (.before(boundary), KeyRange(start: boundary, end: range.end))
        }
      }
      let page = try countPage(part)
      total += page.count
      guard let last = page.last else { continue }
      if isGap { segments.insert(Segment(first: part.start, last: last, count: page.count), at: index) }
      rest = range.rest(after: last)
    }
    return total
  }

  /// Records that `key` was created (1) or deleted (-1).
  mutating func add(_ change: Int64, at key: [UInt8]) {
    let index = firstSegment(reaching: key)
    guard index < segments.count, !KeyOrder.precedes(key, segments[index].first) else { return }
    segments[index].count += change
  }

  private func firstSegment(reaching key: [UInt8]) -> Int {
    segments.partitioningIndex { !KeyOrder.precedes($0.last, key) }
  }
}
