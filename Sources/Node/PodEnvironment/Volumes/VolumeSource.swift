internal import VolumeManager

/// Where a claim or an inline `csi` or `nfs` volume comes from. One of `path` and `use` is set.
struct VolumeSource: Sendable {
  var isReadOnly: Bool
  var isBlock = false
  /// A hostPath, which containers get as it is.
  var path: NodePath?
  /// What the volume manager is asked for.
  var use: VolumeUse?
  /// Where a `local` or `hostPath` PersistentVolume is on the node.
  var location: (path: String, volumeUID: String)?

  /// Checks that the containers take the volume as what it is.
  func checkMode(of plan: VolumePlan) throws(PodEnvironmentError) {
    guard isBlock ? plan.isDirectory : plan.isDevice else { return }
    throw PodEnvironmentError(
      "Unable to attach or mount volumes: volume \(plan.name) has volumeMode "
        + (isBlock
          ? "Block, but is specified in volumeMounts" : "Filesystem, but is specified in volumeDevices"))
  }
}
