/// Counts durations in buckets. Recording takes two atomic additions and no lock, so a scrape may see a count
/// that is one ahead of its sum.
///
/// Invariant: `bounds` ascend, and there is one more bucket than there are bounds.
package final class Histogram: Sendable {
  /// Inclusive upper bounds in nanoseconds.
  private let bounds: [UInt64]
  private let buckets: [Counter]
  private let sum = Counter()
  private let nanosecondsPerUnit: Double

  /// The buckets of etcd's disk metrics: 1 ms, doubled 13 times.
  package static let etcdBounds = (0..<14).map { UInt64(1_000_000) << UInt64($0) }

  package init(boundsInNanoseconds bounds: [UInt64] = etcdBounds, writesMilliseconds: Bool = false) {
    precondition(zip(bounds, bounds.dropFirst()).allSatisfy(<), "the bounds of a histogram must ascend")
    self.bounds = bounds
    nanosecondsPerUnit = writesMilliseconds ? 1e6 : 1e9
    buckets = (0...bounds.count).map { _ in Counter() }
  }

  package func record(nanoseconds: UInt64) {
    buckets[bounds.firstIndex { nanoseconds <= $0 } ?? bounds.count].add()
    sum.add(nanoseconds)
  }

  /// For each bound, the number of durations up to it, and last the number of all durations.
  package var cumulativeCounts: [UInt64] {
    var total: UInt64 = 0
    return buckets.map { bucket in
      total += bucket.current
      return total
    }
  }

  /// Writes the cumulative buckets, the sum and the count, in seconds unless it `writesMilliseconds`.
  package func write(_ name: String, labels: String = "", into text: inout MetricText) {
    let counts = cumulativeCounts
    for (index, count) in counts.enumerated() {
      let bound =
        index < bounds.count ? MetricText.number(Double(bounds[index]) / nanosecondsPerUnit) : "+Inf"
      text.sample(name + "_bucket", labels + (labels.isEmpty ? "" : ",") + "le=\"\(bound)\"", Double(count))
    }
    text.sample(name + "_sum", labels, Double(sum.current) / nanosecondsPerUnit)
    text.sample(name + "_count", labels, Double(counts[bounds.count]))
  }
}
