internal import HostNetworking
internal import KubeTypes

/// Divides the volumes that a node has in use after the evictions. No other node can attach them meanwhile.
struct VolumeRelease {
  /// Those that the kubelet will release, however long their unmounts take.
  private(set) var obstacles: [String] = []
  /// Those for which waiting does not help.
  private(set) var warnings: [String] = []

  /// `staying` are the volumes of the pods that stay on the node.
  init(_ node: Node, staying: [PersistentVolume]) {
    let suffixes = staying.compactMap(\.spec.csi).map { "/\($0.driver)^\($0.volumeHandle)" }
    for name in node.status.volumesInUse {
      let text = "volume \(name) is still in use"
      if suffixes.contains(where: name.hasSuffix) {
        warnings.append(text + " by a pod that stays")
      } else if node.isUnreachable || node.silence == .lost {
        warnings.append(text + ", and the node is unreachable")
      } else {
        obstacles.append(text)
      }
    }
  }
}
