internal import Host
internal import MetricTypes
internal import Synchronization

/// A family of counters or histograms. Its labels come from the configuration, so their number is bounded.
final class LabelledMetric<Series: Sendable>: Sendable {
  private let name: String
  private let help: String
  private let make: @Sendable () -> Series
  private let series = Mutex<[String: Series]>([:])

  subscript(labels: String) -> Series {
    series.withLock { series in
      if let known = series[labels] { return known }
      let new = make()
      series[labels] = new
      return new
    }
  }

  private init(_ name: String, _ help: String, make: @escaping @Sendable () -> Series) {
    self.name = name
    self.help = help
    self.make = make
  }

  private func write(
    _ kind: MetricText.Kind, into text: inout MetricText, each: (String, Series, inout MetricText) -> Void
  ) {
    let all = series.withLock { $0.sorted { $0.key < $1.key } }
    if !all.isEmpty { text.family(name, kind, help) }
    for (labels, series) in all { each(labels, series, &text) }
  }
}

extension LabelledMetric<Counter> {
  convenience init(counter name: String, _ help: String) { self.init(name, help) { Counter() } }

  func write(into text: inout MetricText) {
    write(.counter, into: &text) { $2.sample(name, $0, Double($1.current)) }
  }
}

extension LabelledMetric<Histogram> {
  convenience init(histogram name: String, _ help: String, milliseconds: [UInt64]) {
    self.init(name, help) { Histogram(boundsInNanoseconds: milliseconds.map { $0 * 1_000_000 }) }
  }

  /// - start: a time of the monotonic clock.
  func record(_ labels: String, since start: UInt64) {
    self[labels].record(nanoseconds: Clocks.monotonicNanoseconds() - start)
  }

  func write(into text: inout MetricText) {
    write(.histogram, into: &text) { $1.write(name, labels: $0, into: &$2) }
  }
}
