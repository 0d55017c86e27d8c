import KubeHelpers
import KubeObject
import KubeTypes

/// The claims, volumes and CSI objects, including the changes that the scheduler has sent but not yet seen.
struct StorageState: Sendable {
  struct VolumeEntry: Sendable {
    var volume: PersistentVolume
    var nodes: NodeMatcher

    init(_ volume: PersistentVolume) {
      self.volume = volume
      nodes = NodeMatcher(volume.spec.nodeAffinity?.required)
    }
  }

  /// How large a volume a driver can provision for some nodes (KEP-1472).
  struct Capacity: Equatable, Sendable {
    var className: String
    var nodes: LabelSelector
    var largestVolume: Quantity?

    init(_ capacity: CSIStorageCapacity) {
      className = capacity.storageClassName
      nodes = LabelSelector(lenient: capacity.nodeTopology)
      largestVolume = capacity.maximumVolumeSize ?? capacity.capacity
    }
  }

  struct Attachment: Equatable, Sendable {
    var node: String
    var volume: String
  }

  var claims: [ObjectKey: PersistentVolumeClaim] = [:]
  var classes: [String: StorageClass] = [:]
  var capacities: [ObjectKey: Capacity] = [:]
  var driversWithCapacity: Set<String> = []
  /// How many volumes can be attached, by node and driver.
  var attachLimits: [String: [String: Int]] = [:]

  private(set) var volumes: [String: VolumeEntry] = [:]
  private(set) var freeVolumesByClass: [String: Set<String>] = [:]
  private(set) var volumesByClaim: [ObjectKey: Set<String>] = [:]
  /// The number of VolumeAttachments, by node and volume name.
  private(set) var attachedVolumes: [String: [String: Int]] = [:]
  private var attachments: [String: Attachment] = [:]

  mutating func setVolume(_ name: String, to volume: PersistentVolume?) {
    if let old = volumes[name]?.volume {
      if let claim = old.claimKey {
        volumesByClaim.remove(name, at: claim)
      } else {
        freeVolumesByClass.remove(name, at: old.className)
      }
    }
    volumes[name] = volume.map(VolumeEntry.init)
    guard let volume else { return }
    if let claim = volume.claimKey {
      volumesByClaim[claim, default: []].insert(name)
    } else {
      freeVolumesByClass[volume.className, default: []].insert(name)
    }
  }

  mutating func setAttachment(_ name: String, to attachment: Attachment?) {
    if let old = attachments[name] {
      attachedVolumes[old.node]?.adjust(old.volume, by: -1)
      if attachedVolumes[old.node]?.isEmpty == true { attachedVolumes[old.node] = nil }
    }
    attachments[name] = attachment
    if let attachment { attachedVolumes[attachment.node, default: [:]].adjust(attachment.volume, by: 1) }
  }

  /// Applies a write before the watch shows it. The next version of the object replaces it, whatever that is.
  mutating func assume(_ write: VolumePlan.Write) {
    switch write {
    case .reserve(_, let new): setVolume(new.name, to: new)
    case .provision(_, let new): claims[new.key] = new
    }
  }

  /// Undoes `assume`, unless a newer version of the object has arrived.
  mutating func forget(_ write: VolumePlan.Write) {
    switch write {
    case .reserve(let old, _):
      if volumes[old.name]?.volume.resourceVersion == old.resourceVersion { setVolume(old.name, to: old) }
    case .provision(let old, _):
      if claims[old.key]?.resourceVersion == old.resourceVersion { claims[old.key] = old }
    }
  }
}

extension Dictionary {
  /// Removes a member from a set, and keeps no entry for an empty set.
  mutating func remove<Member>(_ member: Member, at key: Key) where Value == Set<Member> {
    self[key]?.remove(member)
    if self[key]?.isEmpty == true { self[key] = nil }
  }
}
