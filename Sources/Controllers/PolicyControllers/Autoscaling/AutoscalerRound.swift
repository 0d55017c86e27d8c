internal import KubeObject
internal import KubeTypes

/// One round of an autoscaler: the status and the warnings that it has collected so far.
struct AutoscalerRound {
  enum ConditionType: String {
    case ableToScale = "AbleToScale"
    case scalingActive = "ScalingActive"
    case scalingLimited = "ScalingLimited"
  }

  struct Warning: Hashable {
    let reason: String
    let message: String
  }

  let autoscaler: HorizontalPodAutoscaler
  let metrics: [AutoscalerMetric]
  var status: HorizontalPodAutoscalerStatus
  private(set) var warnings: [Warning] = []
  private let now: Timestamp

  init(_ autoscaler: HorizontalPodAutoscaler, now: Timestamp) {
    self.autoscaler = autoscaler
    metrics = autoscaler.spec.metrics.map(AutoscalerMetric.init)
    status = autoscaler.status
    self.now = now
  }

  mutating func set(_ type: ConditionType, _ holds: Bool, _ reason: String, _ message: String) {
    let index = status.conditions.firstIndex { $0.type == type.rawValue }
    // A condition that changes and changes back within a round keeps its time.
    let stored = autoscaler.status.conditions.first {
      $0.type == type.rawValue && $0.status == ConditionStatus(holds)
    }
    let condition = HorizontalPodAutoscalerCondition.with {
      $0.type = type.rawValue
      $0.status = ConditionStatus(holds)
      $0.lastTransitionTime = stored?.lastTransitionTime ?? now
      $0.reason = reason
      $0.message = message
    }
    if let index { status.conditions[index] = condition } else { status.conditions.append(condition) }
  }

  mutating func warn(_ reason: String, _ message: String) {
    warnings.append(Warning(reason: reason, message: message))
  }

  /// Returns the highest proposal. Returns nil if that would scale down although a metric is unavailable, since the
  /// missing one might be the highest.
  mutating func choose(
    among results: [Result<AutoscalerMetric.Proposal, PolicyError>], current: Int
  ) -> AutoscalerMetric.Proposal? {
    var failures: [(metric: AutoscalerMetric, error: PolicyError)] = []
    for case (let metric, .failure(let error)) in zip(metrics, results) {
      failures.append((metric, error))
      warn(metric.failure.reason, error.description)
    }
    let proposals = results.map { try? $0.get() }
    status.currentMetrics = proposals.map { $0?.status ?? MetricStatus.with { $0.type = "" } }
    if let best = proposals.compactMap({ $0 }).max(by: { $0.replicas < $1.replicas }),
      failures.isEmpty || best.replicas >= current
    {
      let message = "the HPA was able to successfully calculate a replica count from \(best.description)"
      set(.scalingActive, true, "ValidMetricFound", message)
      return best
    }
    guard let (metric, error) = failures.first else { return nil }
    set(
      .scalingActive, false, metric.failure.reason,
      "the HPA was unable to compute the replica count: \(error)")
    warn(
      "FailedComputeMetricsReplicas",
      "invalid metrics (\(failures.count) invalid out of \(metrics.count)), first error is: failed to get "
        + "\(metric.failure.subject) metric value: \(metric.failurePrefix)\(error)")
    return nil
  }
}
