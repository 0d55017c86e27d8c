package import MetricTypes

/// A histogram that is a value, and whose unit need not be seconds.
///
/// Invariant: `bounds` ascend, and each has a bucket.
package struct Distribution: Sendable {
  private let bounds: [Double]
  private var buckets: [Int]
  private var sum = 0.0
  package private(set) var count = 0

  package init(bounds: [Double]) {
    self.bounds = bounds
    buckets = [Int](repeating: 0, count: bounds.count)
  }

  /// Each bound is twice the one before it.
  package init(from lowest: Double, buckets count: Int) {
    self.init(bounds: (0..<count).map { lowest * Double(1 << $0) })
  }

  package mutating func record(_ value: Double) {
    if let index = bounds.firstIndex(where: { value <= $0 }) { buckets[index] += 1 }
    sum += value
    count += 1
  }

  /// Adds the values of a distribution with the same bounds.
  package mutating func add(_ other: Distribution) {
    precondition(other.bounds == bounds)
    for index in buckets.indices { buckets[index] += other.buckets[index] }
    sum += other.sum
    count += other.count
  }

  package func write(_ name: String, _ labels: String = "", into text: inout MetricText) {
    let prefix = labels.isEmpty ? "" : labels + ","
    var total = 0
    for (bound, bucket) in zip(bounds, buckets) {
      total += bucket
      let limit = bound == bound.rounded() ? String(Int(bound)) : String(bound)
      text.sample(name + "_bucket", "\(prefix)le=\"\(limit)\"", Double(total))
    }
    text.sample(name + "_bucket", "\(prefix)le=\"+Inf\"", Double(count))
    text.sample(name + "_sum", labels, sum)
    text.sample(name + "_count", labels, Double(count))
  }
}
