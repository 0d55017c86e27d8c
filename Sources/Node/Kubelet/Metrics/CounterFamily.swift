package import MetricTypes

/// Counters that differ in their labels. Each appears with its first count.
package struct CounterFamily: Sendable {
  private let name: String
  private let help: String
  private var counts: [String: Int] = [:]

  package init(_ name: String, _ help: String) { (self.name, self.help) = (name, help) }

  /// `labels` is the text between the braces. The caller bounds their number.
  package mutating func add(_ labels: String) { counts[labels, default: 0] += 1 }

  package mutating func remove(_ labels: String) { counts[labels] = nil }

  package func write(into text: inout MetricText) {
    text.family(name, .counter, help)
    for (labels, count) in counts.sorted(by: { $0.key < $1.key }) { text.sample(name, labels, Double(count)) }
  }
}
