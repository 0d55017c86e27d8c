internal import ControllerRuntime
internal import KubeHelpers
internal import KubeObject
internal import KubeSchema
internal import KubeTypes

/// An external provisioner of volumes that store nothing, and their StorageClass.
///
/// Any number of them may run: a volume is named after its claim's UID, and deleted only if unchanged.
struct SimulatedProvisioner: Sendable {
  enum Task: Hashable, Sendable {
    case storageClass
    case claim(ObjectKey)
    case volume(name: String)
  }

  static let name = "tern.dev/simulated"
  static let className = "simulated"
  private static let defaultAnnotation = "storageclass.kubernetes.io/is-default-class"

  private var classes: [String: StorageClass] = [:]
  /// The class is created once after a start, so that it can be deleted or replaced.
  private var hasOwnClass = false
  /// The claims that wait for this provisioner, and its volumes that are to be deleted.
  private var claims: [ObjectKey: PersistentVolumeClaim] = [:]
  private var volumes: [String: PersistentVolume] = [:]

  /// Returns the tasks that may have a request now.
  mutating func observe(_ update: WatchUpdate, of resource: GroupVersionResource) -> [Task] {
    switch update {
    case .replace(let objects, _):
      if resource == StorageClass.resource { classes = [:] }
      if resource == PersistentVolumeClaim.resource { claims = [:] }
      if resource == PersistentVolume.resource { volumes = [:] }
      let tasks = objects.flatMap { observe($0, of: resource, exists: true) }
      return resource == StorageClass.resource ? tasks + [.storageClass] : tasks
    case .put(let object): return observe(object, of: resource, exists: true)
    case .remove(let object): return observe(object, of: resource, exists: false)
    default: return []
    }
  }

  private mutating func observe(_ object: PackedObject, of resource: GroupVersionResource, exists: Bool)
    -> [Task]
  {
    switch resource {
    case PersistentVolumeClaim.resource:
      let claim = PersistentVolumeClaim(object)
      let isWaiting =
        exists && !claim.isDeleting && claim.spec.volumeName.isEmpty
        && claim.annotations[VolumeAnnotation.storageProvisioner] == Self.name
      claims[claim.key] = isWaiting ? claim : nil
      return isWaiting ? [.claim(claim.key)] : []
    case PersistentVolume.resource:
      let volume = PersistentVolume(object)
      let isDue =
        exists && !volume.isDeleting && volume.status.phase == "Released"
        && volume.spec.persistentVolumeReclaimPolicy == "Delete"
        && volume.annotations[VolumeAnnotation.provisionedBy] == Self.name
      volumes[volume.name] = isDue ? volume : nil
      return isDue ? [.volume(name: volume.name)] : []
    default:
      let storageClass = StorageClass(object)
      classes[storageClass.name] = exists ? storageClass : nil
      if storageClass.name == Self.className { hasOwnClass = true }
      return claims.filter { $0.value.className == storageClass.name }.keys.sorted().map { .claim($0) }
    }
  }

  func request(for task: Task) -> APIRequest? {
    switch task {
    case .storageClass: hasOwnClass ? nil : .create(ownClass)
    case .claim(let key): claims[key].flatMap(volume).map { .create($0) }
    case .volume(let name): volumes[name].map { .delete($0, ifUnchanged: true) }
    }
  }

  /// It is the default class unless there is one.
  private var ownClass: StorageClass {
    .with {
      $0.metadata.name = Self.className
      if !classes.values.contains(where: { $0.annotations[Self.defaultAnnotation] == "true" }) {
        $0.metadata.annotations = [Self.defaultAnnotation: "true"]
      }
      $0.provisioner = Self.name
    }
  }

  private func volume(for claim: PersistentVolumeClaim) -> PersistentVolume? {
    guard let storageClass = classes[claim.className] else { return nil }
    var volume = PersistentVolume()
    volume.metadata.name = "pvc-" + claim.uid
    volume.metadata.annotations = [VolumeAnnotation.provisionedBy: Self.name]
    volume.spec.capacity = ["storage": claim.requestedStorage]
    volume.spec.accessModes = claim.spec.accessModes
    volume.spec.volumeMode = claim.spec.volumeMode
    volume.spec.storageClassName = storageClass.name
    volume.spec.persistentVolumeReclaimPolicy = storageClass.reclaimPolicy ?? "Delete"
    volume.spec.claimRef = .with {
      ($0.apiVersion, $0.kind) = ("v1", "PersistentVolumeClaim")
      ($0.namespace, $0.name, $0.uid) = (claim.namespace, claim.name, claim.uid)
    }
    // A volume must have a source. The affinity keeps real nodes from ever mounting it.
    volume.spec.hostPath = .with { $0.path = "/simulated/pvc-" + claim.uid }
    let requirement = NodeSelectorRequirement.with {
      ($0.key, $0.operator, $0.values) = (SimulatedNodes.label, "In", ["true"])
    }
    let term = NodeSelectorTerm.with { $0.matchExpressions = [requirement] }
    volume.spec.nodeAffinity = .with { $0.required = NodeSelector.with { $0.nodeSelectorTerms = [term] } }
    return volume
  }
}
