internal import InMemoryCluster
internal import KubeObject
internal import KubeTypes

/// A Deployment stays within `maxSurge` and `maxUnavailable`.
struct RolloutCheck: WriteCheck {
  func check(_ write: Write, in audit: Audit) {
    guard write.author == .controller("deployment-controller"),
      let (old, new) = write.change.views(ReplicaSet.self), let new, let owner = new.controller
    else { return }
    let (before, after) = (old?.spec.replicas ?? 0, new.spec.replicas ?? 0)
    let versions = audit.history.recent(Deployment.self, owner.uid)
    // A Deployment that is being deleted loses its ReplicaSets one by one.
    guard before != after, versions.last?.isDeleting == false else { return }
    let specs = versions.map(\.spec)
    let sets = audit.cluster.list(ReplicaSet.self, in: new.namespace).filter {
      $0.controller?.uid == owner.uid
    }
    if after > before {
      checkSurge(of: sets, owner.name, specs, audit)
    } else if let old, !isResizing(sets + [old], specs) {
      checkAvailability(of: sets, scaledDownFrom: old, owner.name, specs, audit)
    }
  }

  private func checkSurge(of sets: [ReplicaSet], _ name: String, _ specs: [DeploymentSpec], _ audit: Audit) {
    let sizes = sets.map { $0.spec.replicas ?? 0 }
    let limit = specs.map { ($0.replicas ?? 1) + Self.bounds(of: $0).surge }.max() ?? 0
    if sizes.reduce(0, +) > specs.last?.replicas ?? 1 { audit.world.reach(.surge) }
    guard sizes.reduce(0, +) > limit else { return }
    audit.world.violate(
      .surge, "the ReplicaSets of \(name) have the sizes \(sizes), and the limit is \(limit)", about: name)
  }

  /// Scaling a Deployment resizes its ReplicaSets in proportion, whichever of their pods are available.
  private func isResizing(_ sets: [ReplicaSet], _ specs: [DeploymentSpec]) -> Bool {
    let sizedFor = sets.filter { $0.spec.replicas != 0 }.map {
      $0.annotations["deployment.kubernetes.io/desired-replicas"].flatMap { Int($0) }
    }
    return Set(sizedFor + specs.map(\.replicas)).count > 1 || specs.contains { $0.paused }
  }

  /// A pod that has just become unavailable still counts, up to the size of its ReplicaSet. Removing a replica that
  /// is unavailable, in truth or by the status that the write is conditional on, is always allowed.
  private func checkAvailability(
    of sets: [ReplicaSet], scaledDownFrom old: ReplicaSet, _ name: String, _ specs: [DeploymentSpec],
    _ audit: Audit
  ) {
    guard let spec = specs.last, spec.strategy.type != "Recreate" else { return }
    func available(_ set: ReplicaSet, among pods: [PodFacts]) -> Int {
      let own = pods.filter {
        $0.owner == set.uid && $0.isAvailable(after: spec.minReadySeconds, at: audit.cluster.now)
      }
      return min(set.spec.replicas ?? 0, Set(own.map(\.uid)).count)
    }
    let size = sets.first { $0.uid == old.uid }?.spec.replicas ?? 0
    guard size < min(available(old, among: audit.history.pods), old.status.availableReplicas) else { return }
    let lost = audit.history.recentPodWrites.filter { $0.pod.new?.isHealthy != true }.compactMap(\.pod.old)
    let left = sets.map { available($0, among: audit.history.pods + lost) }.reduce(0, +)
    audit.world.reach(.rollingScaleDown)
    let required = (spec.replicas ?? 1) - Self.bounds(of: spec).unavailable
    guard left < required else { return }
    audit.world.violate(
      .availability, "scaling down \(old.name) leaves \(left) available pods, and \(required) are required",
      about: name)
  }

  private static func bounds(of spec: DeploymentSpec) -> (surge: Int, unavailable: Int) {
    guard let rolling = spec.strategy.rollingUpdate else { return (0, 0) }
    let surge = rolling.maxSurge?.scaled(to: spec.replicas ?? 1, roundingUp: true) ?? 0
    let unavailable = rolling.maxUnavailable?.scaled(to: spec.replicas ?? 1, roundingUp: false) ?? 0
    return (surge, surge == 0 && unavailable == 0 ? 1 : unavailable)
  }
}
