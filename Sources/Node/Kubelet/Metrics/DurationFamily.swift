internal import ComponentMetrics
package import MetricTypes

/// Histograms that differ in their labels. Each appears with its first duration.
package struct DurationFamily: Sendable {
  private let name: String
  private let help: String
  private let bounds: [Double]
  private var histograms: [String: Distribution] = [:]

  /// - Parameter bounds: In seconds. The default is that of Prometheus' Go client.
  package init(
    _ name: String, _ help: String,
    bounds: [Double] = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10]
  ) {
    (self.name, self.help) = (name, help)
    self.bounds = bounds
  }

  /// `labels` is the text between the braces. The caller bounds their number.
  package mutating func record(_ duration: Duration, _ labels: String = "") {
    histograms[labels, default: Distribution(bounds: bounds)].record(duration / .seconds(1))
  }

  package mutating func remove(_ labels: String) { histograms[labels] = nil }

  package func write(into text: inout MetricText) {
    text.family(name, .histogram, help)
    for (labels, histogram) in histograms.sorted(by: { $0.key < $1.key }) {
      histogram.write(name, labels, into: &text)
    }
  }
}
