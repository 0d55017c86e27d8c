internal import Admission
package import MetricTypes
internal import Synchronization

/// kube-apiserver's metrics of admission webhooks.
package final class WebhookMetrics: Sendable {
  struct Labels {
    let name: String
    let phase: WebhookPhase
    let operation: AdmissionRequest.Operation

    fileprivate var webhook: String { "name=\"\(MetricText.escaped(name))\",type=\"\(phase.rawValue)\"" }
    fileprivate var call: String { "\(webhook),operation=\"\(operation.rawValue)\"" }
    fileprivate var condition: String { "kind=\"webhook\",\(call)" }
  }

  enum Rejection: String {
    case denied = "no_error"
    case callFailed = "calling_webhook_error"
    case internalError = "apiserver_internal_error"
  }

  private enum Family: String, CaseIterable {
    case requests = "webhook_request_total"
    case rejections = "webhook_rejection_count"
    case failOpen = "webhook_fail_open_count"
    case duration = "webhook_admission_duration_seconds"
    case conditionErrors = "match_condition_evaluation_errors_total"
    case exclusions = "match_condition_exclusions_total"
    case conditionDuration = "match_condition_evaluation_seconds"

    var help: String {
      switch self {
      case .requests: "Calls to admission webhooks."
      case .rejections: "Requests that were refused by an admission webhook, or because it failed."
      case .failOpen: "Failures of admission webhooks that were ignored."
      case .duration: "The latency of admission webhooks."
      case .conditionErrors: "Evaluations of match conditions that failed."
      case .exclusions: "Requests that match conditions kept from a webhook."
      case .conditionDuration: "The time to evaluate the match conditions of a webhook."
      }
    }
  }

  private struct Key: Hashable {
    let webhook: String
    let labels: String
  }

  private let counters = Mutex<[Family: [Key: UInt64]]>([:])
  private let histograms = Mutex<[Family: [Key: Histogram]]>([:])

  /// Drops the series of webhooks that are in none of the sets, including those of calls that outlasted theirs.
  package func keep(only sets: [WebhookSet]) {
    let names = Set(sets.flatMap(\.names))
    counters.withLock { $0 = $0.mapValues { $0.filter { names.contains($0.key.webhook) } } }
    histograms.withLock { $0 = $0.mapValues { $0.filter { names.contains($0.key.webhook) } } }
  }

  func recordCall(_ labels: Labels, code: Int, rejection: Rejection?, duration: Duration) {
    let call = "\(labels.call),rejected=\"\(rejection != nil)\""
    count(.requests, of: labels.name, "code=\"\(min(code, 600))\",\(call)")
    observe(
      .duration, of: labels.name, call, duration, milliseconds: [5, 25, 100, 500, 1000, 2500, 10000, 25000])
    guard let rejection else { return }
    count(
      .rejections, of: labels.name,
      "error_type=\"\(rejection.rawValue)\",\(labels.call),rejection_code=\"\(min(code, 600))\"")
  }

  func recordFailOpen(_ labels: Labels) { count(.failOpen, of: labels.name, labels.webhook) }
  func recordConditionError(_ labels: Labels) { count(.conditionErrors, of: labels.name, labels.condition) }
  func recordExclusion(_ labels: Labels) { count(.exclusions, of: labels.name, labels.condition) }

  func recordConditions(_ labels: Labels, duration: Duration) {
    observe(
      .conditionDuration, of: labels.name, labels.condition, duration,
      milliseconds: [1, 5, 10, 25, 100, 200, 250])
  }

  package func write(into text: inout MetricText) {
    let (counters, histograms) = (counters.withLock { $0 }, histograms.withLock { $0 })
    for family in Family.allCases {
      let name = "apiserver_admission_" + family.rawValue
      if let series = counters[family] {
        text.family(name, .counter, family.help)
        for (key, count) in series.sorted(by: { $0.key.labels < $1.key.labels }) {
          text.sample(name, key.labels, Double(count))
        }
      } else if let series = histograms[family] {
        text.family(name, .histogram, family.help)
        for (key, histogram) in series.sorted(by: { $0.key.labels < $1.key.labels }) {
          histogram.write(name, labels: key.labels, into: &text)
        }
      }
    }
  }

  private func count(_ family: Family, of webhook: String, _ labels: String) {
    counters.withLock { $0[family, default: [:]][Key(webhook: webhook, labels: labels), default: 0] += 1 }
  }

  private func observe(
    _ family: Family, of webhook: String, _ labels: String, _ duration: Duration, milliseconds: [UInt64]
  ) {
    let key = Key(webhook: webhook, labels: labels)
    let histogram = histograms.withLock { histograms in
      if let known = histograms[family]?[key] { return known }
      let new = Histogram(boundsInNanoseconds: milliseconds.map { $0 * 1_000_000 })
      histograms[family, default: [:]][key] = new
      return new
    }
    histogram.record(nanoseconds: UInt64(max(duration / .nanoseconds(1), 0)))
  }
}
