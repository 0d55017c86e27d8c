internal import ControllerRuntime
internal import KubeHelpers
internal import KubeObject
internal import KubeTypes

extension Kubelet {
  /// A node first has to know what runs on it, and gives its static pods the first turn.
  var canAdmit: Bool { orphans != nil && staticPods != nil }

  /// Admits the pod if nothing stands against it. Otherwise it goes on waiting, unless `node` is known to be
  /// current: then it preempts others or is rejected.
  mutating func decideAdmission(
    of uid: String, on node: Node, isCurrent: Bool, at time: ComponentTime, _ effects: inout KubeletEffects
  ) {
    guard canAdmit, entries[uid]?.awaitsAdmission == true, let pod = entries[uid]?.worker.pod else { return }
    // The API does not show every pod as started: a static one, or one whose status was yet to be written.
    if inheritedUIDs.remove(uid) != nil { return admit(pod, after: [], at: time, &effects) }
    let allocatable = allocatableForAdmission(on: node)
    var obstacle =
      (shutdown != nil && failsPodsAtShutdown ? NodeShutdown.rejection : nil)
      ?? PodSupport.obstacle(to: pod, runtime: registration.health.runtime, settings)
      ?? pressure.obstacle(to: pod) ?? admission.mismatch(of: pod, with: node)
    var victims: [String] = []
    if obstacle == nil, let shortage = admission.shortage(for: pod, allocatable: allocatable) {
      if isCurrent, pod.isCritical {
        victims = admission.victims(for: pod, among: preemptible(by: pod), allocatable: allocatable)
      }
      if victims.isEmpty { obstacle = shortage.failure }
    }
    if let obstacle {
      if isCurrent { step(uid, at: time, &effects) { $0.worker.reject(obstacle, &$1) } }
      return
    }
    for victim in victims { preempt(victim, at: time, &effects) }
    admit(pod, after: victims, at: time, &effects)
  }

  private mutating func admit(
    _ pod: Pod, after victims: [String], at time: ComponentTime, _ effects: inout KubeletEffects
  ) {
    admission.reserve(pod)
    step(pod.uid, at: time, &effects) { entry, actions in
      entry.predecessors += victims
      entry.worker.admit(at: time)
      actions.changesStatus = true
    }
  }

  /// Allocates the resources that the API wants for a running pod, or says why not.
  mutating func decideResize(of uid: String, at time: ComponentTime, _ effects: inout KubeletEffects) {
    guard let wanted = entries[uid]?.worker.resize.wanted, entries[uid]?.worker.ending == nil,
      let node = registration.node
    else { return }
    if let pod = entries[uid]?.worker.pod,
      let obstacle = PodSupport.obstacle(toResizing: pod, to: wanted, settings)
    {
      return step(uid, at: time, &effects) { $0.worker.holdResize(obstacle, &$1) }
    }
    let allocatable = registration.description.allocatable(of: node)
    guard let shortage = admission.shortage(for: wanted, allocatable: allocatable) else {
      admission.reserve(wanted)
      needsReview = true
      return step(uid, at: time, &effects) { $0.worker.allocate(&$1) }
    }
    let obstacle = PodWorker.Failure(
      reason: shortage.requested > shortage.capacity ? "Infeasible" : "Deferred",
      message: shortage.failure.message)
    step(uid, at: time, &effects) { $0.worker.holdResize(obstacle, &$1) }
  }

  private func preemptible(by pod: Pod) -> [Pod] {
    entries.values.filter { !$0.isStatic && $0.worker.startTime != nil && !$0.worker.hasEnded }.map(
      \.worker.pod
    )
    .filter { !$0.isCritical || $0.spec.priority ?? 0 < pod.spec.priority ?? 0 }
  }

  private mutating func preempt(_ uid: String, at time: ComponentTime, _ effects: inout KubeletEffects) {
    let failure = PodWorker.Failure(
      reason: "Preempting", message: "Preempted in order to admit critical pod", isDisruption: true)
    admission.release(uid)
    step(uid, at: time, &effects) { entry, actions in
      entry.worker.fail(failure, within: entry.worker.pod.gracePeriod, &actions)
    }
  }
}
