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

  /// Whether one of the pod's volumes is this claim. An ephemeral volume counts only if the claim is the pod's.
  func uses(_ claim: PersistentVolumeClaim, countingEphemeral: Bool = true) -> Bool {
    spec.volumes.contains { volume in
      claimName(of: volume) == claim.name
        && (volume.ephemeral == nil || (countingEphemeral && claim.isOwned(by: self)))
    }
  }
}

extension CacheIndex<Pod> {
  /// By `namespace/name` of each claim.
  static let podsByClaim = CacheIndex("pods-by-volume-claim") { $0.claimKeys.map(\.description) }
}
