internal import MetricTypes

/// The metrics of all authorization webhooks, with kube-apiserver's names.
struct AuthorizerMetrics: Sendable {
  private static let prefix = "apiserver_authorization_"

  let calls = LabelledMetric(
    counter: prefix + "webhook_evaluations_total", "Calls of authorization webhooks.")
  let failOpen = LabelledMetric(
    counter: prefix + "webhook_evaluations_fail_open_total", "Failed calls that counted as no opinion.")
  let callSeconds = LabelledMetric(
    histogram: prefix + "webhook_duration_seconds", "Duration of calls of authorization webhooks.",
    milliseconds: [5, 10, 25, 50, 100, 250, 500, 1000, 2500, 5000, 10000])
  let exclusions = LabelledMetric(
    counter: prefix + "match_condition_exclusions_total",
    "Requests that match conditions kept from a webhook.")
  let conditionErrors = LabelledMetric(
    counter: prefix + "match_condition_evaluation_errors_total",
    "Requests for which a match condition failed.")
  let conditionSeconds = LabelledMetric(
    histogram: prefix + "match_condition_evaluation_seconds", "Duration of a webhook's match conditions.",
    milliseconds: [1, 5, 10, 25, 100, 200, 250])

  func write(into text: inout MetricText) {
    for counter in [calls, failOpen, exclusions, conditionErrors] { counter.write(into: &text) }
    for histogram in [callSeconds, conditionSeconds] { histogram.write(into: &text) }
  }
}
