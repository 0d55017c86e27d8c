internal import KubeHelpers
internal import KubeObject
internal import KubeTypes

/// The way from a pod's volume through its claim to a path on the node.
struct ClaimedVolume: Equatable, Sendable {
  var key: ObjectKey
  var isReadOnly: Bool
  var isEphemeral: Bool

  /// Returns the name of the claim's persistent volume, if the pod may use it.
  func volumeName(in claim: PersistentVolumeClaim, for pod: Pod) throws(PodEnvironmentError) -> String {
    if isEphemeral, let problem = claim.ownershipProblem(for: pod) { throw PodEnvironmentError(problem) }
    guard claim.status.phase == "Bound", !claim.spec.volumeName.isEmpty else {
      throw PodEnvironmentError("PVC \(key) is not bound")
    }
    return claim.spec.volumeName
  }

  /// The node is needed only if the volume has a node affinity.
  func path(of volume: PersistentVolume, claim: PersistentVolumeClaim, node: Node?, for pod: Pod)
    throws(PodEnvironmentError) -> NodePath
  {
    let spec = volume.spec
    func refusal(_ reason: String) -> PodEnvironmentError {
      PodEnvironmentError("PersistentVolume \(goQuoted(volume.name)) \(reason)")
    }
    guard spec.claimRef?.uid == claim.uid else { throw refusal("is not bound to PVC \(key)") }
    guard spec.volumeMode != "Block" else {
      throw refusal("is a block volume, which this node does not support")
    }
    guard spec.mountOptions.isEmpty else {
      throw refusal("has mount options, which this node does not support")
    }
    guard volume.isReachable(from: node ?? Node()) else {
      throw refusal("belongs to another node: NodeAffinity check failed")
    }
    var path: NodePath
    if let local = spec.local {
      path = try NodePath(local.path, type: .local)
      if !isReadOnly, let group = pod.fsGroup {
        let policy = pod.spec.securityContext?.fsGroupChangePolicy
        path.ownership = GroupOwnership(group: group, trustsRoot: policy == "OnRootMismatch")
      }
    } else if let hostPath = spec.hostPath {
      path = try NodePath(hostPath)
    } else {
      throw refusal("is of a type that this node does not support. Use a local or hostPath volume")
    }
    path.isReadOnly = isReadOnly
    return path
  }
}
