internal import ControllerRuntime
internal import KubeObject
internal import KubeTypes

/// Keeps a deleted VolumeAttributesClass until no volume or claim refers to it (KEP-3751).
struct AttributesClassProtectionController: Reconciler {
  private static let volumes = CacheIndex<PersistentVolume>("volumes-by-attributes-class") { classes(of: $0) }
  private static let claims = CacheIndex<PersistentVolumeClaim>("claims-by-attributes-class") {
    classes(of: $0)
  }

  let name = "volumeattributesclass-protection-controller"
  let queueName = "vacprotection"

  func register(_ watches: inout Watches) {
    watches.reconcile(VolumeAttributesClass.self)
    watches.index(Self.volumes)
    watches.index(Self.claims)
    watches.watch(PersistentVolume.self) { old, _, _ in
      old.map { Self.classes(of: $0) }?.map { ObjectKey(name: $0) } ?? []
    }
    watches.watch(PersistentVolumeClaim.self) { old, _, _ in
      old.map { Self.classes(of: $0) }?.map { ObjectKey(name: $0) } ?? []
    }
  }

  func reconcile(_ key: ObjectKey, in context: ReconcileContext) -> Plan {
    let cache = context.cache
    return ProtectionFinalizer.attributesClass.plan(
      for: cache.get(VolumeAttributesClass.self, key),
      isInUse: cache.count(Self.volumes, key.name) + cache.count(Self.claims, key.name) > 0)
  }

  private static func classes(of volume: PersistentVolume) -> [String] {
    [volume.spec.volumeAttributesClassName ?? ""].filter { !$0.isEmpty }
  }

  private static func classes(of claim: PersistentVolumeClaim) -> [String] {
    let names = [
      claim.spec.volumeAttributesClassName, claim.status.currentVolumeAttributesClassName,
      claim.status.modifyVolumeStatus?.targetVolumeAttributesClassName,
    ]
    return Set(names.compactMap { $0 }).subtracting([""]).sorted()
  }
}
