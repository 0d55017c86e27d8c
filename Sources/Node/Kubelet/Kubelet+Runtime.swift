internal import ControllerRuntime
internal import KubeObject
internal import KubeTypes
internal import PlantedBugs

extension Kubelet {
  mutating func observe(_ status: RuntimeStatus, at time: ComponentTime, _ effects: inout KubeletEffects) {
    guard status != registration.health.runtime else { return }
    registration.health.observe(status, at: time.uptime)
    registration.markDirty(&effects)
    if registration.health.outageStart == time.uptime {
      effects.timers.append((.node, time.uptime + NodeHealth.runtimeGracePeriod))
    }
    stepAll(at: time, &effects) { _, _ in }
  }

  mutating func observe(_ images: [RuntimeImage], at time: ComponentTime, _ effects: inout KubeletEffects) {
    guard images != registration.health.images else { return }
    registration.health.images = images
    registration.markDirty(&effects)
    stepAll(at: time, &effects) { entry, _ in entry.worker.imagesChanged() }
  }

  mutating func observe(_ pods: [RuntimePod], at time: ComponentTime, _ effects: inout KubeletEffects) {
    let states = Dictionary(pods.map { ($0.uid, $0.state) }) { first, _ in first }
    if orphans == nil { recoverDeviceHolders(among: pods) }
    orphans = pods.filter { entries[$0.uid] == nil }
    inheritedUIDs = Set(
      pods.filter { $0.state.sandbox != nil && entries[$0.uid]?.awaitsAdmission != false }.map(\.uid))
    needsReview = true
    stepAll(at: time, &effects) { entry, actions in
      if let state = states[entry.worker.pod.uid] { entry.worker.observe(state, &actions) }
    }
  }

  /// Gives the pods that nobody wants a worker, which removes them. A former static pod can be told by its UID,
  /// so it does not wait for an API server.
  mutating func removeOrphans(at time: ComponentTime, _ effects: inout KubeletEffects) {
    guard let staticPods, let found = orphans, !found.isEmpty else { return }
    orphans = []
    if PlantedKubeletBug.keepsOrphans.isPlanted { return }
    for orphan in found
    where entries[orphan.uid] == nil && !staticPods.contains(where: { $0.uid == orphan.uid }) {
      guard
        hasListedPods || StaticPod.isStatic(uid: orphan.uid)
          || PlantedKubeletBug.removesPodsBeforeList.isPlanted
      else {
        orphans?.append(orphan)
        continue
      }
      var pod = Pod()
      (pod.metadata.namespace, pod.metadata.name, pod.metadata.uid) = (
        orphan.namespace, orphan.name, orphan.uid
      )
      pod.spec.containers = Set(orphan.state.containers.map(\.name)).sorted().map { name in
        Container.with { $0.name = name }
      }
      effects.logs.append((.info, "removing what is left of pod \(pod.namespace)/\(pod.name) (\(pod.uid))"))
      entries[pod.uid] = Entry(pod)
      entries[pod.uid]?.isOrphan = true
      step(pod.uid, at: time, &effects) { entry, _ in entry.worker.remove() }
    }
  }
}
