package import Metrics

/// Histograms that differ in their labels. Each appears with its first duration, and copies of a family share it.
package struct DurationFamily: Sendable {
  private let name: String
  private let help: String
  private let bounds: [UInt64]
  private var histograms: [String: Histogram] = [:]

  /// - Parameter bounds: In seconds. The default is that of Prometheus' Go client.
  package init(
    _ name: String, _ help: String,
    bounds: [Double] = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10]
  ) {
    (self.name, self.help) = (name, help)
    self.bounds = bounds.map { UInt64(($0 * 1e9).rounded()) }
  }

  /// `labels` is the text between the braces. The caller bounds their number.
  package mutating func record(_ duration: Duration, _ labels: String = "") {
    let histogram = histograms[labels] ?? Histogram(boundsInNanoseconds: bounds)
    histograms[labels] = histogram
    histogram.record(nanoseconds: UInt64(clamping: duration.attoseconds / 1_000_000_000))
  }

  package mutating func remove(_ labels: String) { histograms[labels] = nil }

  package func write(into text: inout MetricText) {
    text.family(name, .histogram, help)
    for (labels, histogram) in histograms.sorted(by: { $0.key < $1.key }) {
      histogram.write(name, labels: labels, into: &text)
    }
  }
}
