internal import PKI

/// What the disk keeps of a volume, which is enough to take it down without the API server.
package struct VolumeRecord: Hashable, Sendable {
  /// The raw value is the name of upstream's plugin, which is part of paths and metrics.
  package enum Plugin: String, CaseIterable, Sendable {
    case csi
    case local = "local-volume"
    case nfs
  }

  package var plugin: Plugin
  /// The name of the PersistentVolume, or that of an inline volume in its pod.
  package var name: String
  /// Empty unless the plugin is `csi`.
  package var driver = ""
  package var handle: String
  package var isBlock = false
  package var isInline = false

  package init(driver: String, handle: String, name: String, isBlock: Bool = false, isInline: Bool = false) {
    (plugin, self.name, self.driver, self.handle) = (.csi, name, driver, handle)
    (self.isBlock, self.isInline) = (isBlock, isInline)
  }

  package init(local name: String, isBlock: Bool) {
    (plugin, self.name, handle, self.isBlock) = (.local, name, name, isBlock)
  }

  /// Each pod has its own mount of an export, so they share nothing that needs ordering.
  package init(nfs name: String, podUID: String) {
    (plugin, self.name, handle) = (.nfs, name, "\(podUID)-\(name)")
  }

  /// The name in a node's `volumesAttached` and `volumesInUse`. Several PersistentVolumes can have the same.
  package var uniqueName: String {
    "kubernetes.io/\(plugin.rawValue)/" + (plugin == .csi ? "\(driver)^\(handle)" : handle)
  }

  /// Whether it is of a kind that a controller may have to attach.
  package var isAttachable: Bool { plugin == .csi && !isInline }

  /// The name of the VolumeAttachment that the attach and detach controller makes.
  package func attachmentName(on node: String) -> String {
    "csi-" + Hex.encode(SHA256.hash(Array("\(handle)\(driver)\(node)".utf8)))
  }
}

/// A volume that may be published for a pod or, without a pod, staged.
package struct FoundVolume: Hashable, Sendable {
  package var record: VolumeRecord
  package var podUID: String?

  package init(_ record: VolumeRecord, podUID: String?) {
    self.record = record
    self.podUID = podUID
  }
}
