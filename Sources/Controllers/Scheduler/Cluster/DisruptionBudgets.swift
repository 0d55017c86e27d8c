import KubeObject
import KubeTypes

/// How many more of their pods the disruption budgets allow to go.
struct DisruptionBudgets: Sendable {
  struct Budget: Sendable {
    var selector: LabelSelector
    var allowed: Int
    /// The names of the pods that the budget has already counted as gone.
    var disrupted: Set<String>

    init(_ budget: PodDisruptionBudget) {
      selector = LabelSelector(lenient: budget.spec.selector)
      allowed = max(budget.status.disruptionsAllowed, 0)
      disrupted = Set(budget.status.disruptedPods.keys)
    }
  }

  private(set) var budgets: [ObjectKey: Budget] = [:]
  private var index = SelectorIndex<ObjectKey>()

  mutating func set(_ key: ObjectKey, to budget: Budget?) {
    budgets[key] = budget
    index.insert(key, selector: budget?.selector ?? .nothing, namespace: key.namespace)
  }

  /// Returns for each pod whether it would violate a budget if it went after the pods before it.
  func violations(_ pods: [PodInfo]) -> [Bool] {
    var spent: [ObjectKey: Int] = [:]
    return pods.map { pod in
      var violates = false
      for key in index.candidates(for: pod.labels.value) {
        guard let budget = budgets[key], budget.selector.matches(pod.labels.value.labels),
          !budget.disrupted.contains(pod.key.name)
        else { continue }
        spent.adjust(key, by: 1)
        if spent[key, default: 0] > budget.allowed { violates = true }
      }
      return violates
    }
  }
}
