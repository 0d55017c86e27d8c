internal import HostNetworking
internal import KubeObject
internal import KubeTypes

/// The taints that mirror the conditions of a node. All other taints are left as they are.
enum ConditionTaints {
  static let notReady = "node.kubernetes.io/not-ready"
  static let unreachable = "node.kubernetes.io/unreachable"
  static let unschedulable = "node.kubernetes.io/unschedulable"

  /// By the type of the condition that is true while the node has the problem.
  private static let problems = [
    "MemoryPressure": "node.kubernetes.io/memory-pressure",
    "DiskPressure": "node.kubernetes.io/disk-pressure",
    "PIDPressure": "node.kubernetes.io/pid-pressure",
    "NetworkUnavailable": "node.kubernetes.io/network-unavailable",
  ]
  private static let noScheduleKeys = Set(problems.values).union([notReady, unreachable, unschedulable])

  /// Whether the taint evicts pods because of the node's Ready condition.
  static func isEvicting(_ taint: Taint) -> Bool {
    taint.effect == .noExecute && (taint.key == notReady || taint.key == unreachable)
  }

  /// Returns the taints that the node should have. Those that it has already keep their place and time.
  static func taints(of node: Node, evicting: Bool, at now: Timestamp) -> [Taint] {
    var wanted: [(key: String, effect: TaintEffect)] = []
    // A node may repeat a condition any number of times, and each entry is compared with all of its taints.
    func want(_ key: String, _ effect: TaintEffect) {
      if !wanted.contains(where: { $0.key == key && $0.effect == effect }) { wanted.append((key, effect)) }
    }
    for condition in node.status.conditions {
      if condition.type == "Ready", condition.status != .true {
        let key = condition.status == .false ? notReady : unreachable
        want(key, .noSchedule)
        if evicting { want(key, .noExecute) }
      } else if condition.status == .true, let key = problems[condition.type] {
        want(key, .noSchedule)
      }
    }
    if node.silence == .lost { want(unreachable, .noSchedule) }
    if node.spec.unschedulable { want(unschedulable, .noSchedule) }

    var taints = node.spec.taints.filter { taint in
      let isManaged = isEvicting(taint) || (taint.effect == .noSchedule && noScheduleKeys.contains(taint.key))
      return !isManaged || wanted.contains { $0.key == taint.key && $0.effect == taint.effect }
    }
    for (key, effect) in wanted where !taints.contains(where: { $0.key == key && $0.effect == effect }) {
      taints.append(
        Taint.with {
          $0.key = key
          $0.effect = effect
          $0.timeAdded = now
        })
    }
    return taints
  }
}
