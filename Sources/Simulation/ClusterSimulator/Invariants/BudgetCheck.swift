internal import InMemoryCluster
internal import KubeObject
internal import KubeTypes

/// An eviction never leaves fewer healthy pods than a disruption budget asks for.
///
/// Relaxed: a pod that has just become unhealthy for another reason than an eviction still counts, since the
/// budget's status cannot show it yet. The status is exact at rest.
struct BudgetCheck: WriteCheck {
  func check(_ write: Write, in audit: Audit) {
    guard write.subresource == "eviction", write.beginsDeletion, let pod = write.pod.old, pod.isHealthy else {
      return
    }
    let budgets = audit.cluster.list(PodDisruptionBudget.self, in: pod.namespace)
    guard let budget = budgets.first(where: { $0.spec.selector?.matchLabels["app"] == pod.app }),
      case .int(let required)? = budget.spec.minAvailable
    else { return }
    audit.world.reach(.evictionWithinBudget)
    let lost = audit.history.recentPodWrites.filter { write in
      write.pod.new?.isHealthy != true && write.subresource != "eviction"
    }
    let healthy = (audit.history.pods + lost.compactMap(\.pod.old)).filter {
      $0.app == pod.app && $0.isHealthy && $0.uid != pod.uid
    }
    let left = Set(healthy.map(\.uid)).count
    guard left < required else { return }
    audit.world.violate(
      .disruptionBudget, "evicting \(pod.name) leaves \(left) healthy pods, and \(required) are required",
      about: pod.app)
  }
}
