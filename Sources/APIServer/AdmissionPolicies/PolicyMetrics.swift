internal import AdmissionExpressions
package import MetricTypes
internal import Synchronization

/// The `apiserver_validating_admission_policy_*` and `apiserver_mutating_admission_policy_*` metrics.
package final class PolicyMetrics: Sendable {
  enum ErrorType: String {
    case none = "no_error"
    case compile = "compile_error"
    case invalid = "invalid_error"
    case outOfBudget = "out_of_budget"

    init(_ error: ExpressionError) {
      switch error {
      case .compilation: self = .compile
      case .evaluation: self = .invalid
      case .outOfBudget: self = .outOfBudget
      }
    }
  }

  private struct Key: Hashable {
    let policy: String
    let binding: String
    let error: ErrorType
    let action: String?

    /// The names have been validated, so they need no escaping.
    var labels: String {
      (action.map { #"enforcement_action="\#($0)","# } ?? "")
        + #"error_type="\#(error.rawValue)",policy="\#(policy)",policy_binding="\#(binding)""#
    }
  }

  private struct Series {
    let count = Counter()
    let durations = Histogram(boundsInNanoseconds: [500, 1_000_000, 10_000_000, 100_000_000, 1_000_000_000])
  }

  private let series = Mutex<[Key: Series]>([:])

  /// The action is nil for a mutation.
  func record(_ binding: PolicyBinding, _ error: ErrorType, action: String?, _ duration: Duration) {
    let key = Key(policy: binding.policyName, binding: binding.name, error: error, action: action)
    let found: Series = series.withLock { series in
      if let found = series[key] { return found }
      let new = Series()
      series[key] = new
      return new
    }
    found.count.add()
    found.durations.record(nanoseconds: UInt64(duration / .nanoseconds(1)))
  }

  /// Drops the series of all other bindings, including those that a request recorded after an earlier call.
  func keep(where isBound: (_ binding: String, _ policy: String) -> Bool) {
    series.withLock { $0 = $0.filter { isBound($0.key.binding, $0.key.policy) } }
  }

  package func write(into text: inout MetricText) {
    let all = series.withLock { $0 }
    for kind in ["validating", "mutating"] {
      let own = all.filter { ($0.key.action == nil) == (kind == "mutating") }
      let sorted: [(labels: String, series: Series)] = own.map { ($0.key.labels, $0.value) }.sorted {
        $0.0 < $1.0
      }
      let name = "apiserver_\(kind)_admission_policy_check"
      text.family(name + "_total", .counter, "Checks by \(kind) admission policies.")
      for (labels, series) in sorted { text.sample(name + "_total", labels, Double(series.count.current)) }
      text.family(
        name + "_duration_seconds", .histogram, "The duration of checks by \(kind) admission policies.")
      for (labels, series) in sorted {
        series.durations.write(name + "_duration_seconds", labels: labels, into: &text)
      }
    }
  }
}
