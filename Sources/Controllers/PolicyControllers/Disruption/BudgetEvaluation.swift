internal import KubeHelpers
internal import KubeObject
internal import KubeTypes
internal import PlantedBugs

/// The status of a disruption budget for its pods.
///
/// The API server lists a pod in `disruptedPods` before it evicts it. Such a pod is not healthy, although the cache
/// may not show its deletion yet.
struct BudgetEvaluation {
  /// After this many seconds an eviction that has not deleted its pod is taken to have failed.
  static let evictionTimeout: Int64 = 120

  private(set) var status: PodDisruptionBudgetStatus
  /// The pods whose eviction timed out.
  private(set) var notDeleted: [Pod] = []
  private(set) var nextTimeout: Timestamp?

  /// `scale` is the number of pods that their controllers want. It is nil if the budget doesn't depend on that.
  init(_ budget: PodDisruptionBudget, pods: [Pod], scale: Int?, now: Timestamp) throws(PolicyError) {
    status = budget.status
    let evicted = status.disruptedPods.dictionary
    var pending: [(key: String, value: Timestamp)] = []
    var healthy = 0
    for pod in pods where !pod.isDeleting {
      if !evicted.isEmpty, let time = evicted[pod.name] {
        if time.adding(seconds: Self.evictionTimeout) > now {
          pending.append((pod.name, time))
          continue
        }
        notDeleted.append(pod)
      }
      if pod.isReady { healthy += 1 }
    }
    if PlantedControllerBug.budgetCountsEvictedPods.isPlanted { healthy = pods.count(where: \.isReady) }
    nextTimeout = pending.map(\.value).min()?.adding(seconds: Self.evictionTimeout)

    let expected = scale ?? (budget.spec.minAvailable == nil ? 0 : pods.count)
    let desired = try Self.desiredHealthy(budget.spec, of: expected)
    let allowed = expected > 0 ? max(0, healthy - desired) : 0
    status.observedGeneration = budget.metadata.generation
    status.disruptedPods = FieldMap(pending)
    status.expectedPods = expected
    status.desiredHealthy = desired
    status.currentHealthy = healthy
    status.allow(allowed, reason: allowed > 0 ? "SufficientPods" : "InsufficientPods", at: now)
  }

  private static func desiredHealthy(_ spec: PodDisruptionBudgetSpec, of expected: Int) throws(PolicyError)
    -> Int
  {
    guard let limit = spec.maxUnavailable ?? spec.minAvailable else { return 0 }
    guard let count = limit.scaled(to: expected, roundingUp: true) else {
      throw PolicyError("invalid value for IntOrString: invalid type: string is not a percentage")
    }
    return spec.maxUnavailable == nil ? count : max(0, expected - count)
  }
}

extension PodDisruptionBudgetSpec {
  var dependsOnScale: Bool {
    if case .string? = minAvailable { true } else { maxUnavailable != nil }
  }
}

extension PodDisruptionBudgetStatus {
  /// Sets `disruptionsAllowed` and the condition that explains it.
  mutating func allow(_ count: Int, reason: String, message: String = "", at now: Timestamp) {
    disruptionsAllowed = count
    let type = "DisruptionAllowed"
    let index = conditions.firstIndex { $0.type == type }
    var condition = index.map { conditions[$0] } ?? Condition()
    if condition.status != ConditionStatus(count > 0) { condition.lastTransitionTime = now }
    condition.type = type
    condition.status = ConditionStatus(count > 0)
    condition.observedGeneration = observedGeneration
    condition.reason = reason
    condition.message = message
    if let index { conditions[index] = condition } else { conditions.append(condition) }
  }
}
