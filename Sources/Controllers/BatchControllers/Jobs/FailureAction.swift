internal import KubeTypes

/// What a Job's pod failure policy makes of a failed pod (KEP-3329).
enum FailureAction: Equatable {
  case count
  case ignore
  case failIndex
  case failJob(message: String)

  /// The first rule that matches decides.
  init(for pod: Pod, policy: PodFailurePolicy?) {
    self = .count
    for (index, rule) in (policy?.rules ?? []).enumerated() {
      guard let cause = Self.match(rule, pod) else { continue }
      switch rule.action {
      case "Count": self = .count
      case "Ignore": self = .ignore
      case "FailIndex": self = .failIndex
      case "FailJob": self = .failJob(message: "\(cause) matching FailJob rule at index \(index)")
      default: continue
      }
      return
    }
  }

  /// Returns what about the pod matches the rule.
  private static func match(_ rule: PodFailurePolicyRule, _ pod: Pod) -> String? {
    guard let requirement = rule.onExitCodes else {
      let patterns = rule.onPodConditions
      let condition = pod.status.conditions.first { condition in
        patterns.contains { $0.type == condition.type && $0.status == condition.status }
      }
      return condition.map { "Pod \(pod.key) has condition \($0.type)" }
    }
    for container in pod.status.containerStatuses + pod.status.initContainerStatuses {
      guard let code = container.state.terminated?.exitCode, code != 0,
        requirement.containerName ?? container.name == container.name,
        requirement.operator == (requirement.values.contains(code) ? "In" : "NotIn")
      else { continue }
      return "Container \(container.name) for pod \(pod.key) failed with exit code \(code)"
    }
    return nil
  }
}
