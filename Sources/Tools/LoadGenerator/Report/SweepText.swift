import Console
import Reporting

/// A sweep for a reader: a table that grows by a row for each step, and then a chart.
package enum SweepText {
  private static let barWidth = 24

  static func heading(_ first: BenchReport) -> String {
    let load = "\(first.workload): \(Text.grouped(first.keys)) keys, values of \(first.valueSize) B"
    return load + "\n\n" + label("clients", "") + columns(["per second", "p50", "p99", "errors"])
  }

  static func row(_ step: SweepReport.Step) -> String {
    let (result, latency) = (step.result, step.latency)
    let times = [latency?.p50, latency?.p99].map { $0.map(Text.microseconds) ?? "-" }
    let (rate, errors) = (Int(result.operationsPerSecond), result.errors.values.reduce(0, +))
    return label(step) + columns([Text.grouped(rate)] + times + [Text.grouped(errors)])
  }

  /// The chart, and the kinds of errors if there were any.
  package static func summary(_ report: SweepReport) -> String {
    let rates = bars(report.steps.map(\.result.operationsPerSecond))
    let latencies = bars(report.steps.map { $0.latency?.p99 ?? 0 })
    func line(_ label: String, _ rate: String, _ latency: String) -> String {
      "\(label)  \(Text.padded(rate, barWidth, .left))  \(latency)"
    }
    var lines = ["", line(label("clients", ""), "per second", "p99")]
    lines += report.steps.indices.map { line(label(report.steps[$0]), rates[$0], latencies[$0]) }
    let errors = Set(
      report.steps.flatMap { step in
        step.result.errors.keys.map { (step.cluster.isEmpty ? "" : step.cluster + ": ") + $0 }
      })
    if !errors.isEmpty { lines += ["", "errors:"] + errors.sorted().map { Message.wrapped($0) } }
    return lines.joined(separator: "\n")
  }

  /// Bars in eighths of a character, of which the longest has the full width. No positive value is invisible.
  static func bars(_ values: [Double]) -> [String] {
    let ends = ["", "▏", "▎", "▍", "▌", "▋", "▊", "▉"]
    return values.map { value in
      guard value > 0, let most = values.max() else { return "" }
      let eighths = Int((value / most * Double(8 * barWidth)).rounded(.up))
      return String(repeating: "█", count: eighths / 8) + ends[eighths % 8]
    }
  }

  private static func label(_ step: SweepReport.Step) -> String {
    label(Text.grouped(step.result.clients), step.cluster)
  }

  private static func label(_ clients: String, _ cluster: String) -> String {
    Text.padded(clients, 7, .right) + "  " + Text.padded(cluster, 4, .left)
  }

  private static func columns(_ cells: [String]) -> String {
    cells.map { Text.padded($0, 12, .right) }.joined()
  }
}

extension SweepReport.Step {
  /// Of a workload's operations, that with the highest p99.
  fileprivate var latency: BenchReport.Latency? { result.latencies.max { $0.p99 < $1.p99 } }
}
