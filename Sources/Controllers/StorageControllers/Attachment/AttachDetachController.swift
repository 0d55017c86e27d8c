internal import ControllerRuntime
internal import KubeClient
internal import KubeHelpers
internal import KubeObject
internal import KubeTypes

/// Attaches CSI volumes to the nodes of their pods through VolumeAttachments, and detaches them afterwards.
///
/// A kubelet lists a volume in `volumesInUse` before it looks for it in `volumesAttached`. So a volume is safe to
/// detach if it was first taken out of `volumesAttached`, and a live read then does not find it in use.
///
/// All attachments of a volume have one key, so an exclusive volume is never attached twice. The status of a node
/// has another.
struct AttachDetachController: Reconciler {
  /// How long an unhealthy node gets to unmount a volume.
  static let unmountTimeout = Duration.seconds(6 * 60)
  /// How long an attacher may take. After that, the pods are told.
  static let attachTimeout = Duration.seconds(2 * 60)

  /// The live reads of the nodes of these attachments, in the same order.
  struct Step: Sendable {
    var attachments: [VolumeAttachment]
  }

  /// A pod that needs a volume, and the PersistentVolume through which it refers to it.
  struct Use {
    var pod: Pod
    var volume: PersistentVolume
  }

  static let volumesByUniqueName = CacheIndex<PersistentVolume>("volumes-by-unique-name") { volume in
    CSIVolume(volume).map { [$0.uniqueName] } ?? []
  }
  static let volumesByDriver = CacheIndex<PersistentVolume>("volumes-by-driver") { volume in
    CSIVolume(volume).map { [$0.driver] } ?? []
  }
  static let attachmentsByVolume = CacheIndex<VolumeAttachment>("attachments-by-volume") { attachment in
    attachment.spec.source.persistentVolumeName.map { [$0] } ?? []
  }
  static let attachmentsByNode = CacheIndex<VolumeAttachment>("attachments-by-node") { [$0.spec.nodeName] }

  let name = "persistentvolume-attach-detach-controller"
  let serviceAccount = "attachdetach-controller"
  let eventSource = "attachdetach-controller"
  let queueName = "pvcs"

  let settings: StorageControllerSet.Settings
  /// The deleted PersistentVolumes that attachments still refer to.
  var deletedVolumes: [String: CSIVolume] = [:]
  /// Since when no pod needs each attachment, by its name.
  var unneededSince: [String: Duration] = [:]
  /// The attachments whose deletion may be under way. Their nodes must not list them again.
  var detaching: Set<String> = []
  /// The last event about each volume, by the UID of the pod that got it.
  var reports: [CSIVolume: [String: String]] = [:]

  init(_ settings: StorageControllerSet.Settings) { self.settings = settings }

  /// The key of a volume has a namespace, and that of a node has none.
  static func key(_ volume: CSIVolume) -> ObjectKey {
    ObjectKey(namespace: "volume", name: volume.uniqueName)
  }

  func register(_ watches: inout Watches) {
    watches.index(Self.volumesByUniqueName)
    watches.index(Self.volumesByDriver)
    watches.index(Self.attachmentsByVolume)
    watches.index(Self.attachmentsByNode)
    watches.index(.podsByClaim)
    watches.index(.podsByOrdinaryClaim)
    watches.observe(PersistentVolume.self)
    watches.observe(VolumeAttachment.self)
    watches.observe(Node.self)
    watches.watch(Pod.self) { old, new, cache in
      guard cache.count(PersistentVolume.self) > 0, let pod = new ?? old, !pod.spec.nodeName.isEmpty else {
        return []
      }
      if let old, let new, !old.spec.nodeName.isEmpty, old.hasReleasedVolumes == new.hasReleasedVolumes {
        return []
      }
      return Self.volumeKeys(of: pod, in: cache)
    }
    watches.watch(PersistentVolumeClaim.self) { old, new, cache in
      (new ?? old).flatMap { Self.volumeKey(of: $0, in: cache) }.map { [$0] } ?? []
    }
    watches.watch(CSIDriver.self) { old, new, cache in
      cache.list(Self.volumesByDriver, (new ?? old)?.name ?? "").compactMap { CSIVolume($0).map(Self.key) }
    }
  }

  private static func volumeKey(of claim: PersistentVolumeClaim, in cache: Cache) -> ObjectKey? {
    cache.get(PersistentVolume.self, name: claim.spec.volumeName).flatMap { CSIVolume($0) }.map(key)
  }

  private static func volumeKeys(of pod: Pod, in cache: Cache) -> [ObjectKey] {
    pod.claimKeys.compactMap {
      cache.get(PersistentVolumeClaim.self, $0).flatMap { volumeKey(of: $0, in: cache) }
    }
  }

  mutating func observe(_ change: CacheChange, in context: ReconcileContext) -> [ObjectKey] {
    let (cache, name) = (context.cache, change.key.name)
    if let (old, new) = change.as(PersistentVolume.self) {
      guard let volume = (new ?? old).flatMap({ CSIVolume($0) }) else { return [] }
      deletedVolumes[name] = new == nil && cache.count(Self.attachmentsByVolume, name) > 0 ? volume : nil
      return [Self.key(volume)]
    }
    if let (old, new) = change.as(VolumeAttachment.self), let attachment = new ?? old {
      let volume = volume(of: attachment, in: cache)
      if new == nil {
        unneededSince[name] = nil
        detaching.remove(name)
        let source = attachment.spec.source.persistentVolumeName ?? ""
        if cache.count(Self.attachmentsByVolume, source) == 0 { deletedVolumes[source] = nil }
      }
      return volume.map { [Self.key($0), ObjectKey(name: attachment.spec.nodeName)] } ?? []
    }
    guard let (old, new) = change.as(Node.self) else { return [] }
    let attachments = cache.keys(Self.attachmentsByNode, name)
    // The status of a node changes with each of its volumes, and matters only to those that are leaving.
    var keys = attachments.filter { unneededSince[$0.name] != nil }
      .compactMap { cache.get(VolumeAttachment.self, $0).flatMap { volume(of: $0, in: cache) }.map(Self.key) }
    if !attachments.isEmpty || new?.status.volumesAttached.isEmpty == false { keys.append(change.key) }
    if new?.leavesAttachingToController == true && old?.leavesAttachingToController != true {
      keys += cache.pods(onNode: name).flatMap { Self.volumeKeys(of: $0, in: cache) }
    }
    return keys
  }

  mutating func reconcile(_ key: ObjectKey, in context: ReconcileContext) -> ReconcilePlan<Step> {
    if key.namespace.isEmpty { return updateStatus(ofNode: key.name, in: context) }
    return CSIVolume(uniqueName: key.name).map { reconcile($0, in: context) } ?? .init()
  }

  /// Returns the volume of an attachment that this controller made. Those of other names are not its business.
  func volume(of attachment: VolumeAttachment, in cache: Cache) -> CSIVolume? {
    guard let name = attachment.spec.source.persistentVolumeName,
      let volume = cache.get(PersistentVolume.self, name: name).flatMap({ CSIVolume($0) })
        ?? deletedVolumes[name]
    else { return nil }
    return attachment.name == volume.attachmentName(on: attachment.spec.nodeName) ? volume : nil
  }

  /// Lists in the node's status the volumes that its kubelet may mount.
  private func updateStatus(ofNode name: String, in context: ReconcileContext) -> ReconcilePlan<Step> {
    var plan = ReconcilePlan<Step>()
    let cache = context.cache
    guard let node = cache.get(Node.self, name: name), node.leavesAttachingToController else { return plan }
    var wanted: [String] = []
    let inUse = Set(node.status.volumesInUse)
    for attachment in cache.list(Self.attachmentsByNode, name) {
      guard attachment.status.attached, !attachment.isDeleting, !detaching.contains(attachment.name),
        let volume = volume(of: attachment, in: cache)
      else { continue }
      let isLeaving = unneededSince[attachment.name].map {
        mayDetach(volume, from: node, after: context.uptime - $0, in: cache, inUse: inUse)
      }
      if isLeaving != true { wanted.append(volume.uniqueName) }
    }
    let listed = node.status.volumesAttached
    let (wantedNames, listedNames) = (Set(wanted), Set(listed.map(\.name)))
    var volumes = listed.filter { CSIVolume(uniqueName: $0.name) == nil || wantedNames.contains($0.name) }
    for name in wanted where !listedNames.contains(name) {
      volumes.append(AttachedVolume.with { $0.name = name })
    }
    guard volumes.map(\.name) != listed.map(\.name) else { return plan }
    plan.send(.updateStatus(node.with { $0.status.volumesAttached = volumes }), ignoring: { $0.code == 404 })
    return plan
  }

  /// Whether a volume that no pod has needed for this long can be taken from the node.
  ///
  /// An attachment from before its driver declared that it needs none goes even while it is in use. It first gets the
  /// time to complete, since the running driver may still refuse to stage a volume without it.
  func mayDetach(
    _ volume: CSIVolume, from node: Node, after time: Duration, in cache: Cache, inUse: Set<String>? = nil
  ) -> Bool {
    if mayForceDetach(from: node, after: time) { return true }
    if cache.get(CSIDriver.self, name: volume.driver)?.spec.attachRequired == false {
      return time >= Self.attachTimeout
    }
    return !(inUse?.contains(volume.uniqueName) ?? node.status.volumesInUse.contains(volume.uniqueName))
  }

  private func mayForceDetach(from node: Node, after time: Duration) -> Bool {
    // With this taint an administrator vouches that the node is shut down (KEP-2268).
    if node.spec.taints.contains(where: { $0.key == "node.kubernetes.io/out-of-service" }) { return true }
    return !node.isReady && !settings.disableForceDetachOnTimeout && time >= Self.unmountTimeout
  }
}

extension Node {
  var leavesAttachingToController: Bool { annotations[VolumeAnnotation.controllerManagedAttach] != nil }
}
