internal import ControllerRuntime
internal import KubeHelpers
internal import KubeObject
internal import KubeTypes

extension Pod {
  var claimKeys: [ObjectKey] { claimNames.map { ObjectKey(namespace: namespace, name: $0) } }

  /// Whether the pod has ended, or is being deleted and runs no container.
  var hasReleasedVolumes: Bool {
    if isTerminal { return true }
    guard isDeleting else { return false }
    let lists = [status.initContainerStatuses, status.containerStatuses, status.ephemeralContainerStatuses]
    return lists.joined().allSatisfy { $0.state.terminated != nil || $0.state.waiting != nil }
  }

  /// Those of `claimNames` that do not come from ephemeral volumes.
  var ordinaryClaimNames: [String] { spec.volumes.compactMap { $0.persistentVolumeClaim?.claimName } }
}

extension CacheIndex<Pod> {
  /// By `namespace/name` of each claim.
  static let podsByClaim = CacheIndex("pods-by-volume-claim") { $0.claimKeys.map(\.description) }
  /// The same without ephemeral volumes. It saves a scan of a pod's volumes for each of its claims.
  static let podsByOrdinaryClaim = CacheIndex("pods-by-ordinary-volume-claim") { pod in
    pod.ordinaryClaimNames.map { ObjectKey(namespace: pod.namespace, name: $0).description }
  }
}

extension Cache {
  /// The pods that really use the claim. An ephemeral volume counts only if the claim is the pod's. It needs both
  /// indexes of pods by claim.
  func pods(using claim: PersistentVolumeClaim) -> [Pod] {
    let ordinary = Set(keys(.podsByOrdinaryClaim, claim.key.description))
    return list(.podsByClaim, claim.key.description).filter {
      ordinary.contains($0.key) || claim.isOwned(by: $0)
    }
  }
}
