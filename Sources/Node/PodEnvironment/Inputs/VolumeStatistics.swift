package import KubeObject

/// How full a claim or an inline `csi` or `nfs` volume of a pod is.
package struct VolumeStatistics: Equatable, Sendable {
  package var podUID: String
  package var namespace: String
  /// Its name in the pod.
  package var volume: String
  /// Nil for an inline volume.
  package var claim: String?
  package var time: Timestamp
  package var capacityBytes, availableBytes, usedBytes: Int64?
  package var inodes, inodesFree, inodesUsed: Int64?

  package init(podUID: String, namespace: String, volume: String, claim: String?, time: Timestamp) {
    (self.podUID, self.namespace, self.volume, self.claim, self.time) = (
      podUID, namespace, volume, claim, time
    )
  }
}
