internal import ControllerRuntime
internal import KubeObject
internal import KubeTypes

/// Keeps a deleted volume until it is no longer bound.
struct VolumeProtectionController: Reconciler {
  let name = "persistentvolume-protection-controller"
  let serviceAccount = "pv-protection-controller"
  let queueName = "pvprotection"

  func register(_ watches: inout Watches) { watches.reconcile(PersistentVolume.self) }

  func reconcile(_ key: ObjectKey, in context: ReconcileContext) -> Plan {
    let volume = context.cache.get(PersistentVolume.self, key)
    return ProtectionFinalizer.volume.plan(for: volume, isInUse: volume?.status.phase == VolumePhase.bound)
  }
}
