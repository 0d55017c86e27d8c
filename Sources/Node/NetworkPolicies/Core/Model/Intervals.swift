/// A set of addresses or ports.
///
/// Invariant: the ranges are in order, and no two overlap or touch, which nftables demands of a set.
struct Intervals<Bound: FixedWidthInteger & Sendable>: Hashable, Sendable {
  private(set) var ranges: [ClosedRange<Bound>] = []

  init(_ unordered: [ClosedRange<Bound>] = []) {
    for range in unordered.sorted(by: { $0.lowerBound < $1.lowerBound }) {
      if let last = ranges.last, last.upperBound == .max || range.lowerBound <= last.upperBound + 1 {
        ranges[ranges.count - 1] = last.lowerBound...max(last.upperBound, range.upperBound)
      } else {
        ranges.append(range)
      }
    }
  }

  var isEmpty: Bool { ranges.isEmpty }

  func contains(_ value: Bound) -> Bool { ranges.contains { $0.contains(value) } }

  func covers(_ range: ClosedRange<Bound>) -> Bool { gaps(in: range).isEmpty }

  /// The parts of `whole` that are not in this set.
  func gaps(in whole: ClosedRange<Bound>) -> [ClosedRange<Bound>] {
    var gaps: [ClosedRange<Bound>] = []
    var next = whole.lowerBound
    for range in ranges where range.overlaps(whole) {
      if range.lowerBound > next { gaps.append(next...range.lowerBound - 1) }
      guard range.upperBound < whole.upperBound else { return gaps }
      next = range.upperBound + 1
    }
    return gaps + [next...whole.upperBound]
  }

  /// In the syntax of nft.
  func literal(_ text: (Bound) -> String) -> String {
    let parts = ranges.map {
      $0.lowerBound == $0.upperBound ? text($0.lowerBound) : "\(text($0.lowerBound))-\(text($0.upperBound))"
    }
    return parts.count == 1 ? parts[0] : "{ \(parts.joined(separator: ", ")) }"
  }
}
