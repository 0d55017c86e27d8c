package import KubeObject

/// How full one of a pod's volumes is. What its driver does not tell is nil.
package struct VolumeUsage: Sendable {
  package let podUID: String
  package let namespace: String
  /// In the pod's spec.
  package let name: String
  package let time: Timestamp
  package var claim: String?
  package var capacityBytes: Int?
  package var availableBytes: Int?
  package var usedBytes: Int?
  package var inodes: Int?
  package var inodesFree: Int?
  package var inodesUsed: Int?

  package init(podUID: String, namespace: String, name: String, time: Timestamp) {
    (self.podUID, self.namespace, self.name, self.time) = (podUID, namespace, name, time)
  }
}
