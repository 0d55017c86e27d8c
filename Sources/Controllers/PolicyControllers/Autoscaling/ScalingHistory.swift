internal import KubeTypes

/// An autoscaler's recent recommendations and changes, which limit what it does next (KEP-853). Times are uptimes.
struct ScalingHistory {
  /// A number of replicas, and the condition that explains it.
  struct Verdict: Equatable {
    let replicas: Int
    let reason: String
    let message: String
  }

  /// The API server allows no longer period in a policy.
  private static let maxPeriod = Duration.seconds(1800)

  private var recommendations: [(time: Duration, replicas: Int)]
  private var changes: [(time: Duration, difference: Int)] = []

  /// The replicas at the start count as a recommendation, so a new leader doesn't scale down at once.
  init(replicas: Int, at time: Duration) { recommendations = [(time, replicas)] }

  mutating func recordChange(by difference: Int, at time: Duration) {
    changes.removeAll { time - $0.time >= Self.maxPeriod }
    changes.append((time, difference))
  }

  /// Records the recommendation, and returns what the stabilization windows leave of it.
  mutating func stabilize(
    _ desired: Int, current: Int, behavior: HorizontalPodAutoscalerBehavior?, defaultWindow: Duration,
    at time: Duration
  ) -> Verdict {
    let upWindow = Duration.seconds(behavior?.scaleUp?.stabilizationWindowSeconds ?? 0)
    let downWindow =
      behavior?.scaleDown?.stabilizationWindowSeconds.map { Duration.seconds($0) } ?? defaultWindow
    recommendations.removeAll { time - $0.time >= max(upWindow, downWindow) }
    func recent(_ window: Duration) -> [Int] {
      recommendations.filter { time - $0.time < window }.map(\.replicas)
    }
    let (lowest, highest) = (recent(upWindow).reduce(desired, min), recent(downWindow).reduce(desired, max))
    recommendations.append((time, desired))

    let replicas = behavior == nil ? highest : min(max(current, lowest), highest)
    if replicas == desired {
      return Verdict(
        replicas: replicas, reason: "ReadyForNewScale", message: "recommended size matches current size")
    }
    let (reason, comparison, extreme) =
      replicas < desired
      ? ("ScaleUpStabilized", "lower", "lowest") : ("ScaleDownStabilized", "higher", "highest")
    return Verdict(
      replicas: replicas, reason: reason,
      message:
        "recent recommendations were \(comparison) than current one, applying the \(extreme) recent recommendation"
    )
  }

  /// Applies the minimum, the maximum and the policies that limit the rate.
  func limit(_ desired: Int, current: Int, spec: HorizontalPodAutoscalerSpec, at time: Duration) -> Verdict {
    func verdict(_ replicas: Int, _ reason: String, _ cause: String) -> Verdict {
      Verdict(replicas: replicas, reason: reason, message: "the desired replica count is \(cause)")
    }
    let minimum = spec.minReplicas ?? 1
    var (floor, ceiling) = (0, max(2 * current, 4))
    if let behavior = spec.behavior {
      floor = current - allowedChange(by: behavior.scaleDown, direction: -1, from: current, at: time)
      ceiling = current + allowedChange(by: behavior.scaleUp, direction: 1, from: current, at: time)
    }
    if desired > min(ceiling, spec.maxReplicas) {
      return ceiling < spec.maxReplicas
        ? verdict(ceiling, "ScaleUpLimit", "increasing faster than the maximum scale rate")
        : verdict(spec.maxReplicas, "TooManyReplicas", "more than the maximum replica count")
    }
    if desired < max(floor, minimum) {
      return floor > minimum
        ? verdict(floor, "ScaleDownLimit", "decreasing faster than the maximum scale rate")
        : verdict(minimum, "TooFewReplicas", "less than the minimum replica count")
    }
    return Verdict(
      replicas: desired, reason: "DesiredWithinRange",
      message: "the desired count is within the acceptable range")
  }

  /// Returns by how many replicas the policies let the count move now. `direction` is 1 for up and -1 for down.
  private func allowedChange(by rules: HPAScalingRules?, direction: Int, from current: Int, at time: Duration)
    -> Int
  {
    guard let rules else { return Int(Int32.max) }
    let allowances = rules.policies.map { policy in
      let period = Duration.seconds(policy.periodSeconds)
      let start = changes.filter { time - $0.time < period }.reduce(current) { $0 - $1.difference }
      var end = start + direction * policy.value
      if policy.type == "Percent" {
        let scaled = Double(start) * (1 + Double(direction * policy.value) / 100)
        end = ReplicaCalculator.roundedUp(direction > 0 ? scaled : scaled.rounded(.down))
      }
      return max(0, direction * (end - current))
    }
    switch rules.selectPolicy {
    case "Disabled": return 0
    case "Min": return allowances.min() ?? 0
    default: return allowances.max() ?? 0
    }
  }
}
