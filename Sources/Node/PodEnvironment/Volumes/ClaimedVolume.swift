internal import KubeHelpers
internal import KubeObject
internal import KubeTypes
internal import VolumeManager

/// The way from a pod's volume through its claim to its source.
struct ClaimedVolume: Equatable, Sendable {
  var key: ObjectKey
  var isReadOnly: Bool
  var isEphemeral: Bool
  /// One of the pod's volumes with this claim is not read-only.
  var hasWriter = false

  /// Returns the name of the claim's persistent volume, if the pod may use it.
  func volumeName(in claim: PersistentVolumeClaim, for pod: Pod) throws(PodEnvironmentError) -> String {
    if isEphemeral, let problem = claim.ownershipProblem(for: pod) { throw PodEnvironmentError(problem) }
    guard claim.status.phase == "Bound", !claim.spec.volumeName.isEmpty else {
      throw PodEnvironmentError("PVC \(key) is not bound")
    }
    return claim.spec.volumeName
  }

  /// The node is needed only if the volume has a node affinity.
  func source(of volume: PersistentVolume, claim: PersistentVolumeClaim, node: Node?, for pod: Pod)
    throws(PodEnvironmentError) -> VolumeSource
  {
    let spec = volume.spec
    func refusal(_ reason: String) -> PodEnvironmentError {
      PodEnvironmentError("PersistentVolume \(goQuoted(volume.name)) \(reason)")
    }
    guard spec.claimRef?.uid == claim.uid else { throw refusal("is not bound to PVC \(key)") }
    guard volume.isReachable(from: node ?? Node()) else {
      throw refusal("belongs to another node: NodeAffinity check failed")
    }
    _ = try volume.name.checkedAsFileName()
    var source = VolumeSource(isReadOnly: isReadOnly, isBlock: spec.volumeMode == "Block")
    source.use = VolumeUse(volume, claim: key, isReadOnly: isReadOnly && !hasWriter, for: pod)
    if let local = spec.local {
      source.location = (try NodePath(local.path, type: .local).path, volume.uid)
    } else if let hostPath = spec.hostPath, !source.isBlock {
      guard spec.mountOptions.isEmpty else {
        throw refusal("has mount options, which a hostPath cannot have")
      }
      let path = try NodePath(hostPath)
      (source.path, source.location) = (path, (path.path, volume.uid))
    } else if source.use == nil {
      throw refusal("is of a type that this node does not support. Use a csi, local, nfs or hostPath volume")
    }
    source.path?.isReadOnly = isReadOnly
    return source
  }
}
