internal import KubeHelpers
package import KubeObject
package import KubeTypes
internal import PKI
internal import Primitives

/// A pod's need of a volume that has to be mounted.
package struct VolumeUse: Sendable {
  package let pod: Pod
  package let record: VolumeRecord
  package let isReadOnly: Bool
  /// Nil for an inline volume.
  package private(set) var claim: ObjectKey?
  package private(set) var accessModes = ["ReadWriteOnce"]
  package private(set) var fsType = ""
  package private(set) var mountOptions: [String] = []
  /// The path of a local volume, or `SERVER:PATH` of an export.
  package private(set) var location = ""
  package private(set) var attributes: [String: String] = [:]
  package private(set) var stageSecret: ObjectKey?
  package private(set) var publishSecret: ObjectKey?
  package private(set) var expandSecret: ObjectKey?
  /// False for an inline volume, and for one of the class `local-path`, whose size means nothing.
  private(set) var canGrow = false

  /// Nil unless the volume is of the type `csi`, `local` or `nfs`.
  package init?(_ volume: PersistentVolume, claim: ObjectKey, isReadOnly: Bool, for pod: Pod) {
    let spec = volume.spec
    let isBlock = spec.volumeMode == "Block"
    func key(_ secret: SecretReference?) -> ObjectKey? {
      secret.map { ObjectKey(namespace: $0.namespace, name: $0.name) }
    }
    if let csi = spec.csi {
      record = VolumeRecord(driver: csi.driver, handle: csi.volumeHandle, name: volume.name, isBlock: isBlock)
      (fsType, attributes) = (csi.fsType, csi.volumeAttributes.dictionary)
      (stageSecret, publishSecret) = (key(csi.nodeStageSecretRef), key(csi.nodePublishSecretRef))
      expandSecret = key(csi.nodeExpandSecretRef)
    } else if let local = spec.local {
      record = VolumeRecord(local: volume.name, isBlock: isBlock)
      (fsType, location) = (local.fsType ?? "", local.path)
    } else if let nfs = spec.nfs, !isBlock {
      record = VolumeRecord(nfs: volume.name, podUID: pod.uid)
      location = Self.location(of: nfs)
    } else {
      return nil
    }
    self.pod = pod
    self.isReadOnly = isReadOnly || spec.nfs?.readOnly == true
    (self.claim, mountOptions) = (claim, spec.mountOptions)
    canGrow = volume.annotations[VolumeAnnotation.provisionedBy] != WellKnownKey.localPathProvisioner
    if !spec.accessModes.isEmpty { accessModes = spec.accessModes }
  }

  /// Nil unless the volume is of the type `csi` or `nfs`.
  package init?(inline volume: Volume, of pod: Pod) {
    self.pod = pod
    if let csi = volume.csi {
      let handle = "csi-" + Hex.encode(SHA256.hash(Array((pod.uid + volume.name).utf8)))
      record = VolumeRecord(driver: csi.driver, handle: handle, name: volume.name, isInline: true)
      isReadOnly = csi.readOnly ?? false
      (fsType, attributes) = (csi.fsType ?? "", csi.volumeAttributes.dictionary)
      publishSecret = csi.nodePublishSecretRef.map { ObjectKey(namespace: pod.namespace, name: $0.name) }
    } else if let nfs = volume.nfs {
      record = VolumeRecord(nfs: volume.name, podUID: pod.uid)
      isReadOnly = nfs.readOnly
      location = Self.location(of: nfs)
    } else {
      return nil
    }
  }

  private static func location(of nfs: NFSVolumeSource) -> String {
    (nfs.server.hasPrefix("[") ? nfs.server : HostText.bracketed(nfs.server)) + ":" + nfs.path
  }

  package var fsGroup: Int? { pod.spec.securityContext?.fsGroup.map { Int($0) } }
}
