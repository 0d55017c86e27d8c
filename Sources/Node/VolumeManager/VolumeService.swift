/// How far a pod's volume has come, on its way up or down.
package enum VolumeProgress: Equatable, Sendable {
  case done
  /// A call is on its way.
  case pending
  case awaitsAttachment
  /// The manager keeps trying.
  case failed(String)
  /// The node cannot attach one more volume, and the pod has to go elsewhere (KEP-4876).
  case exceedsAttachmentLimit
}

/// A volume's capacity and use. A driver may report any part of it.
package struct VolumeUsage: Equatable, Sendable {
  package var capacityBytes, availableBytes, usedBytes: Int64?
  package var inodes, inodesFree, inodesUsed: Int64?

  package init() {}
}

/// A running `VolumeManager`, as those see it that prepare pods.
package protocol VolumeService: Sendable {
  /// Asks for the volume until its pod is released. Returns at once.
  func request(_ use: VolumeUse) async
  /// Returns when the volume is ready or has failed, or at the timeout.
  func progress(of use: VolumeUse, timeout: Duration) async -> VolumeProgress
  /// The directory or device for containers, and whether the kubelet has to apply `fsGroup` to it.
  func target(of use: VolumeUse) async -> (path: String, needsOwnership: Bool)
  /// Gives up the pod's volumes. Returns when none is published for it, when that has failed, or at the timeout.
  func release(podUID: String, timeout: Duration) async -> VolumeProgress
  /// Measures a target, or any other directory. It takes long if the storage hangs.
  func usage(at path: String, podUID: String) async -> VolumeUsage?
  /// Counts the set-up of a volume that needs no manager, such as an `emptyDir`.
  func recordSetUp(plugin: String, hasFailed: Bool, _ duration: Duration)
  /// In Prometheus' text format. `others` has the number of volumes that need no manager, by plugin.
  func metrics(others: [String: Int]) async -> [UInt8]
}
