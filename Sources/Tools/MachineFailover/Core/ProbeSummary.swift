import Reporting
import StoreAdministration

/// What one probe has seen in all rounds. The property names are keys of `--output json`.
struct ProbeSummary<Probe: Encodable & Sendable>: Encodable, Sendable {
  /// Absent for the loss of a node.
  let fault: MachineFault?
  let probe: Probe
  let rounds: Int
  /// The rounds without a gap. The median and the maximum are those of the others.
  let unrecovered: Int
  let median: Double?
  let max: Double?
  let requests: Int
  let failures: Int

  init(_ probe: Probe, fault: MachineFault? = nil, of measurements: [ProbeMeasurement]) {
    let gaps = measurements.compactMap(\.gap)
    (self.fault, self.probe) = (fault, probe)
    (rounds, unrecovered) = (measurements.count, measurements.count - gaps.count)
    (median, max) = (Milliseconds.median(of: gaps), gaps.max())
    requests = measurements.map(\.requests).reduce(0, +)
    failures = measurements.map(\.failures).reduce(0, +)
  }

  /// An empty table with columns for the labels, and then for `cells`.
  static func table(labels: [String], median: String) -> NarrowTable {
    let figures = [median, "max", "failed requests", "recovered"]
    return NarrowTable(labels.map { ($0, .left) } + figures.map { ($0, .right) })
  }

  /// `failed` replaces the count of failed requests.
  func cells(failed: String?) -> [String] {
    let gaps = [median, max].map { $0.map(Milliseconds.text) ?? "-" }
    let share = failed ?? "\(Text.grouped(failures)) of \(Text.grouped(requests))"
    return gaps + [share, "\(rounds - unrecovered) of \(rounds)"]
  }
}
