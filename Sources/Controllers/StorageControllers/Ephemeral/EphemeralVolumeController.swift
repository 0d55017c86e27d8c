internal import ControllerRuntime
internal import KubeHelpers
internal import KubeObject
internal import KubeTypes

/// Creates the claims of generic ephemeral volumes (KEP-1698). The pod owns them, so they are deleted with it.
struct EphemeralVolumeController: Reconciler {
  let name = "ephemeral-volume-controller"
  let eventSource = "ephemeral_volume"
  let queueName = "ephemeral_volume"

  func register(_ watches: inout Watches) {
    watches.index(.podsByClaim)
    // The volumes of a pod cannot change.
    watches.watch(Pod.self) { old, new, _ in
      guard old == nil, let new, new.spec.volumes.contains(where: { $0.ephemeral != nil }) else { return [] }
      return [new.key]
    }
    watches.watch(PersistentVolumeClaim.self) { old, new, cache in
      guard let old, new == nil else { return [] }
      return cache.keys(.podsByClaim, old.key.description)
    }
  }

  func reconcile(_ key: ObjectKey, in context: ReconcileContext) -> Plan {
    var plan = Plan()
    guard let pod = context.cache.get(Pod.self, key), !pod.isDeleting else { return plan }
    for volume in pod.spec.volumes {
      guard let template = volume.ephemeral?.volumeClaimTemplate, let name = pod.claimName(of: volume) else {
        continue
      }
      let prefix = "ephemeral volume \(volume.name): "
      if let claim = context.cache.get(PersistentVolumeClaim.self, namespace: pod.namespace, name: name) {
        if let problem = claim.ownershipProblem(for: pod) {
          plan.event(pod, .warning, reason: "FailedBinding", message: prefix + problem)
        }
        continue
      }
      let claim = PersistentVolumeClaim.with {
        $0.metadata.namespace = pod.namespace
        $0.metadata.name = name
        $0.metadata.labels = template.metadata.labels
        $0.metadata.annotations = template.metadata.annotations
        $0.metadata.ownerReferences = [OwnerReference(controller: pod)]
        $0.spec = template.spec
      }
      let failure = FailureEvent(pod, reason: "FailedBinding", prefix: prefix + "create PVC \(name): ")
      plan.send(.create(claim), onFailure: failure)
    }
    return plan
  }
}
