internal import Synchronization

/// What `/metrics` shows. Anyone may register at start; reading a metric never locks what records it.
package final class MetricsRegistry: Sendable {
  package typealias Kind = MetricText.Kind

  private struct Family: Sendable {
    var name: String
    var help: String
    var kind: Kind
    var render: @Sendable (inout MetricText) -> Void
  }

  /// Guards the list alone; it changes at start only.
  private let families = Mutex<[Family]>([])

  package init() {}

  package func counter(_ name: String, _ help: String, _ counter: Counter = Counter()) -> Counter {
    register(name, help, .counter) { "\(counter.current)" }
    return counter
  }

  package func histogram(_ name: String, _ help: String, _ histogram: Histogram = Histogram()) -> Histogram {
    add(Family(name: name, help: help, kind: .histogram) { histogram.write(name, into: &$0) })
    return histogram
  }

  /// A metric that is read when it is asked for; `read` gives the number as text.
  package func register(
    _ name: String, _ help: String, _ kind: Kind, _ read: @escaping @Sendable () -> String
  ) {
    add(Family(name: name, help: help, kind: kind) { $0.sample(name, "", formatted: read()) })
  }

  /// A metric of several series; `read` gives labels (without braces) and numbers.
  package func register(
    _ name: String, _ help: String, _ kind: Kind,
    series read: @escaping @Sendable () -> [(labels: String, value: String)]
  ) {
    add(
      Family(name: name, help: help, kind: kind) { text in
        for series in read() { text.sample(name, series.labels, formatted: series.value) }
      })
  }

  /// A histogram of several series; `read` gives labels (without braces) and their histograms.
  package func register(
    _ name: String, _ help: String,
    histograms read: @escaping @Sendable () -> [(labels: String, histogram: Histogram)]
  ) {
    add(
      Family(name: name, help: help, kind: .histogram) { text in
        for series in read() { series.histogram.write(name, labels: series.labels, into: &text) }
      })
  }

  /// Drops all metrics, and with them what their closures keep alive.
  package func removeAll() {
    families.withLock { $0 = [] }
  }

  private func add(_ family: Family) {
    families.withLock { $0.append(family) }
  }

  /// Reads all metrics and writes them in the order of their names.
  package func write(into text: inout MetricText) {
    for family in families.withLock({ $0 }).sorted(by: { $0.name < $1.name }) {
      text.family(family.name, family.kind, family.help)
      family.render(&text)
    }
  }

  package func text() -> String {
    var text = MetricText()
    write(into: &text)
    return String(decoding: text.bytes, as: UTF8.self)
  }
}
