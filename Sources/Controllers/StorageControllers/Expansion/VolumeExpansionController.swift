internal import ControllerRuntime
internal import KubeClient
internal import KubeHelpers
internal import KubeObject
internal import KubeTypes

/// Hands claims that ask for more storage to the external resizer of their driver, and says so in an event.
struct VolumeExpansionController: Reconciler {
  let name = "persistentvolume-expander-controller"
  let serviceAccount = "expand-controller"
  let eventSource = "volume_expand"
  let queueName = "volume_expand"

  func register(_ watches: inout Watches) {
    watches.watch(PersistentVolumeClaim.self) { old, new, _ in
      guard let new, Self.needsExpansion(new) else { return [] }
      let isKnown =
        old.map { Self.needsExpansion($0) && $0.requestedStorage == new.requestedStorage } ?? false
      return isKnown ? [] : [new.key]
    }
    watches.watch(PersistentVolume.self) { old, new, _ in
      guard let key = new?.claimKey, old?.spec.claimRef?.uid != new?.spec.claimRef?.uid else { return [] }
      return [key]
    }
  }

  private static func needsExpansion(_ claim: PersistentVolumeClaim) -> Bool {
    claim.status.phase == ClaimPhase.bound
      && claim.requestedStorage > claim.status.capacity["storage"] ?? Quantity(0)
  }

  func reconcile(_ key: ObjectKey, in context: ReconcileContext) -> Plan {
    var plan = Plan()
    guard let claim = context.cache.get(PersistentVolumeClaim.self, key), Self.needsExpansion(claim),
      let volume = context.cache.get(PersistentVolume.self, name: claim.spec.volumeName),
      volume.spec.claimRef?.uid == claim.uid
    else { return plan }
    guard let plugin = CSIMigration.plugin(of: volume), let driver = CSIMigration.driver(forPlugin: plugin)
    else {
      let message = "waiting for an external controller to expand this PVC"
      plan.event(claim, .normal, reason: "ExternalExpanding", message: message)
      return plan
    }
    let message = "CSI migration enabled for \(plugin); waiting for external resizer to expand the pvc"
    plan.event(claim, .normal, reason: "ExternalExpanding", message: message)
    if claim.annotations[VolumeAnnotation.storageResizer] != driver {
      // The role allows only the status subresource, through which annotations can be written too.
      let patch: JSONValue = ["metadata": ["annotations": [VolumeAnnotation.storageResizer: .string(driver)]]]
      plan.send(.patch(claim, .merge, patch, subresource: "status"), ignoring: { $0.code == 404 })
    }
    return plan
  }
}
