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

  /// Whether the pod, whose `claimNames` must include the claim's, really uses it. An ephemeral volume counts only if
  /// the claim is the pod's.
  func uses(_ claim: PersistentVolumeClaim, countingEphemeral: Bool = true) -> Bool {
    // No ephemeral volume has another name. This saves a scan of the pod's volumes for each of its claims.
    guard claim.name.utf8.starts(with: "\(name)-".utf8) else { return true }
    if countingEphemeral, claim.isOwned(by: self) { return true }
    return spec.volumes.contains { $0.persistentVolumeClaim?.claimName == claim.name }
  }
}

extension CacheIndex<Pod> {
  /// By `namespace/name` of each claim.
  static let podsByClaim = CacheIndex("pods-by-volume-claim") { $0.claimKeys.map(\.description) }
}
