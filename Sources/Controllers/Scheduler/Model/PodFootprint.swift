import KubeHelpers
import KubeObject
import KubeTypes

/// What a pod takes of its node.
struct PodFootprint: Hashable, Sendable {
  var requests: Resources
  /// For scoring, a container without a request counts as a small one, so that such pods are spread too.
  var scoredCPU: Int
  var scoredMemory: Int
  var ports: [HostPort]
  var disks: [InlineDisk]

  private static let scoringDefaults = ["cpu": Quantity(milli: 100), "memory": Quantity(200 << 20)]

  init(_ pod: Pod) {
    let spec = pod.spec
    let amounts = pod.requests(.includingStatus)
    var defaults = Self.scoringDefaults
    if pod.hasPodLevelRequests { defaults = defaults.filter { amounts[$0.key] == nil } }
    let scored = Resources(
      pod.requests(.includingStatus, defaults: defaults), limit: Resources.largestRequest)
    requests = Resources(amounts, limit: Resources.largestRequest)
    scoredCPU = scored.cpu
    scoredMemory = scored.memory
    ports = spec.hostPorts
    disks = spec.volumes.compactMap(InlineDisk.init)
  }
}

/// A disk that a pod names directly, without a claim.
struct InlineDisk: Hashable, Sendable {
  enum Sharing: Hashable, Sendable {
    case never
    case amongReaders(isReadOnly: Bool)
    case always
  }

  /// The in-tree plugin, such as `kubernetes.io/aws-ebs`.
  var plugin: String
  var id: String
  var sharing = Sharing.always
  /// Ceph images of one name are the same disk only if their clusters have a monitor in common.
  var monitors: [String]?

  func conflicts(with other: InlineDisk) -> Bool {
    guard plugin == other.plugin, id == other.id else { return false }
    if let monitors, Set(monitors).isDisjoint(with: other.monitors ?? []) { return false }
    return switch (sharing, other.sharing) {
    case (.always, _), (.amongReaders(true), .amongReaders(true)): false
    default: true
    }
  }
}

extension InlineDisk {
  init?(_ volume: Volume) {
    if let disk = volume.gcePersistentDisk {
      self.init(
        plugin: "kubernetes.io/gce-pd", id: disk.pdName, sharing: .amongReaders(isReadOnly: disk.readOnly))
    } else if let disk = volume.awsElasticBlockStore {
      self.init(plugin: "kubernetes.io/aws-ebs", id: disk.volumeID, sharing: .never)
    } else if let disk = volume.iscsi {
      self.init(
        plugin: "kubernetes.io/iscsi", id: disk.iqn, sharing: .amongReaders(isReadOnly: disk.readOnly))
    } else if let disk = volume.rbd {
      self.init(
        plugin: "kubernetes.io/rbd", id: "\(disk.pool)/\(disk.image)",
        sharing: .amongReaders(isReadOnly: disk.readOnly), monitors: disk.monitors)
    } else if let disk = volume.azureDisk {
      self.init(plugin: "kubernetes.io/azure-disk", id: disk.diskURI)
    } else if let disk = volume.cinder {
      self.init(plugin: "kubernetes.io/cinder", id: disk.volumeID)
    } else if let disk = volume.portworxVolume {
      self.init(plugin: "kubernetes.io/portworx-volume", id: disk.volumeID)
    } else if let disk = volume.vsphereVolume {
      self.init(plugin: "kubernetes.io/vsphere-volume", id: disk.volumePath)
    } else {
      return nil
    }
  }
}
