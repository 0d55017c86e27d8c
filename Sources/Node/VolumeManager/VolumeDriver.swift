internal import KubeObject
package import KubeTypes

/// What mounts a kind of volume: a registered CSI driver, or the kubelet itself.
package struct VolumeDriver: Sendable {
  /// The raw values are those of CSI's `NodeServiceCapability.RPC.Type`.
  package enum Capability: Int32, Sendable {
    case staging = 1
    case statistics = 2
    case expansion = 3
    case singleNodeMultiWriter = 5
    case mountGroup = 6
  }

  package var capabilities: Set<Capability>
  /// That of its CSIDriver, or an empty one if it has none. Nil until the API server has said which.
  package var spec: CSIDriverSpec?

  package init(_ capabilities: Set<Capability>, spec: CSIDriverSpec?) {
    self.capabilities = capabilities
    self.spec = spec
  }

  init(builtInFor record: VolumeRecord) {
    let isFileSystem = record.plugin == .local && !record.isBlock
    let spec = CSIDriverSpec.with { $0.fsGroupPolicy = isFileSystem ? "File" : "None" }
    self.init(record.plugin == .nfs ? [] : isFileSystem ? [.staging, .expansion] : [.expansion], spec: spec)
  }

  package func needsAttachment(of record: VolumeRecord) -> Bool {
    record.isAttachable && spec?.attachRequired != false
  }

  func stages(_ record: VolumeRecord) -> Bool { capabilities.contains(.staging) && !record.isInline }

  func expands(_ use: VolumeUse) -> Bool {
    capabilities.contains(.expansion) && use.canGrow && !use.isReadOnly
  }

  /// Why the driver does not take such a volume.
  func refusal(of record: VolumeRecord) -> String? {
    let listed = spec?.volumeLifecycleModes ?? []
    let (mode, modes) = (
      record.isInline ? "Ephemeral" : "Persistent", listed.isEmpty ? ["Persistent"] : listed
    )
    guard !modes.contains(mode) else { return nil }
    return "volume mode \"\(mode)\" not supported by driver \(record.driver). "
      + "Its CSIDriver must list that in volumeLifecycleModes"
  }

  /// Whether the kubelet gives the volume's files to the pod's `fsGroup`.
  func leavesOwnershipToKubelet(_ use: VolumeUse) -> Bool {
    guard !use.isReadOnly, !use.record.isBlock, !capabilities.contains(.mountGroup) else { return false }
    switch spec?.fsGroupPolicy {
    case "None": return false
    case "File": return true
    default: return !use.fsType.isEmpty && use.accessModes.contains { $0.hasPrefix("ReadWriteOnce") }
    }
  }

  /// The value of CSI's `VolumeCapability.AccessMode.Mode`.
  package func accessMode(of use: VolumeUse) -> Int32 {
    let tellsWritersApart = capabilities.contains(.singleNodeMultiWriter)
    switch use.accessModes.first {
    case "ReadOnlyMany": return 3
    case "ReadWriteMany": return 5
    case "ReadWriteOncePod": return tellsWritersApart ? 6 : 1
    default: return tellsWritersApart ? 7 : 1
    }
  }

  /// The `volume_context` of NodePublishVolume, without tokens. A pod cannot pose as another through its attributes.
  package func publishAttributes(of use: VolumeUse) -> [String: String] {
    guard spec?.podInfoOnMount == true else { return use.attributes }
    let info = [
      "pod.name": use.pod.name, "pod.namespace": use.pod.namespace, "pod.uid": use.pod.uid,
      "serviceAccount.name": use.pod.spec.serviceAccountName, "ephemeral": "\(use.record.isInline)",
    ]
    return use.attributes.merging(info.map { ("csi.storage.k8s.io/\($0.key)", $0.value) }) { $1 }
  }
}
