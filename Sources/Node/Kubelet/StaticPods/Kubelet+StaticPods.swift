internal import ControllerRuntime
internal import KubeClient
internal import KubeHelpers
internal import KubeObject
internal import KubeSchema
internal import KubeTypes
internal import PlantedBugs

/// The place of one static pod in the API. It is kept while there is a manifest, a mirror pod or a request.
struct MirrorSlot: Sendable {
  enum Request: Sendable {
    case creation
    case other(sentVersion: String)
  }

  var pod: Pod?
  var gate: RequestGate
  var request: Request?
}

extension Kubelet {
  // MARK: - Manifests

  mutating func observe(manifests: [Pod], at time: ComponentTime, _ effects: inout KubeletEffects) {
    var pods: [Pod] = []
    for pod in manifests.map({ StaticPod.pod(from: $0, nodeName: name) }) {
      let ignored = "ignoring a manifest of static pod \(pod.namespace)/\(pod.name)"
      if let reference = StaticPod.apiReference(of: pod) {
        effects.logs.append((.error, "\(ignored): it may not refer to an API object, such as \(reference)"))
      } else if pods.contains(where: { $0.key == pod.key }) {
        effects.logs.append((.error, "\(ignored): another has the same name"))
      } else {
        pods.append(pod)
      }
    }
    for old in staticPods ?? [] where !pods.contains(where: { $0.uid == old.uid }) {
      step(old.uid, at: time, &effects) { entry, _ in entry.worker.remove(within: old.gracePeriod) }
    }
    staticPods = pods
    needsReview = true
    touchMirrors(&effects)
  }

  /// Gives a worker to each static pod that has none. It starts when the former pod of its name is gone.
  mutating func addStaticPods(at time: ComponentTime, _ effects: inout KubeletEffects) {
    for pod in staticPods ?? [] where entries[pod.uid] == nil {
      var entry = Entry(pod)
      entry.isStatic = true
      entry.predecessors = entries.filter { $0.value.worker.isRemoved && $0.value.worker.pod.key == pod.key }
        .keys.sorted()
      if PlantedKubeletBug.overlapsStaticPods.isPlanted { entry.predecessors = [] }
      if !entry.references.isComplete { entry.gate.markDirty(&effects) }
      entries[pod.uid] = entry
      if let mirror = mirrors[pod.key]?.pod { adoptStatus(of: mirror, at: time, &effects) }
    }
  }

  // MARK: - Mirror pods

  mutating func observe(mirror: Pod, at time: ComponentTime, _ effects: inout KubeletEffects) {
    changeSlot(mirror.key) {
      $0.pod = mirror
      $0.gate.objectChanged(&effects)
    }
    adoptStatus(of: mirror, at: time, &effects)
  }

  mutating func removeMirrors(where isGone: (String) -> Bool, _ effects: inout KubeletEffects) {
    for key in mirrors.keys.sorted() where mirrors[key]?.pod.map({ isGone($0.uid) }) == true {
      mirrors[key]?.pod = nil
      mirrors[key]?.gate.objectChanged(&effects)
    }
  }

  /// Lets each mirror pod be compared with its static pod again.
  mutating func touchMirrors(_ effects: inout KubeletEffects) {
    for key in Set(mirrors.keys).union((staticPods ?? []).map(\.key)).sorted() {
      changeSlot(key) { $0.gate.objectChanged(&effects) }
    }
  }

  mutating func takeMirrorRequest(for key: ObjectKey) -> APIRequest? {
    guard mirrors[key]?.gate.take() == true, hasListedPods, let staticPods, let node = registration.node
    else {
      return nil
    }
    let pod = staticPods.first { $0.key == key }
    let request: APIRequest
    if let mirror = mirrors[key]?.pod {
      if let pod, mirror.mirroredUID == pod.uid, !mirror.isDeleting {
        guard let status = mirrorStatus(of: pod.uid, mirror), status != mirror.status else { return nil }
        request = .updateStatus(mirror.with { $0.status = status })
      } else {
        request = .delete(mirror, gracePeriodSeconds: 0)
      }
      mirrors[key]?.request = .other(sentVersion: mirror.resourceVersion)
    } else if let pod {
      request = .create(StaticPod.mirror(of: pod, on: node))
      mirrors[key]?.request = .creation
    } else {
      mirrors[key] = nil
      return nil
    }
    mirrors[key]?.gate.send()
    return request
  }

  mutating func receive(
    _ response: APIResponse, forMirror key: ObjectKey, at time: ComponentTime, _ effects: inout KubeletEffects
  ) {
    guard let request = mirrors[key]?.request.take() else { return }
    let outcome: RequestGate.Outcome
    switch (request, response) {
    case (.other(let version), _):
      let mirror = mirrors[key]?.pod
      let pod = staticPods?.first { $0.key == key && $0.uid == mirror?.mirroredUID }
      outcome = RequestGate.Outcome(
        response, sentVersion: version, stored: mirror,
        wanted: pod.flatMap { entries[$0.uid]?.worker.pod.status })
    case (.creation, .success): outcome = .superseded
    // The namespace may be missing, or the name be taken by a pod that this node does not see.
    case (.creation, .failure): outcome = .failed
    }
    if outcome == .failed, mirrors[key]?.gate.failures == 0, case .failure(let status) = response {
      let name = "\(key.namespace)/\(key.name)"
      effects.logs.append((.warning, "cannot write mirror pod \(name), and keeps trying: \(status.message)"))
    }
    mirrors[key]?.gate.finish(outcome, at: time.uptime, &effects)
  }

  private func mirrorStatus(of uid: String, _ mirror: Pod) -> PodStatus? {
    guard let worker = entries[uid]?.worker, !worker.pod.status.phase.isEmpty, !worker.isRemoved else {
      return nil
    }
    // The API lets nobody change the class.
    return worker.pod.status.with {
      if !mirror.status.qosClass.isEmpty { $0.qosClass = mirror.status.qosClass }
    }
  }

  private mutating func adoptStatus(of mirror: Pod, at time: ComponentTime, _ effects: inout KubeletEffects) {
    guard let uid = mirror.mirroredUID, entries[uid]?.isStatic == true,
      entries[uid]?.worker.pod.key == mirror.key
    else { return }
    step(uid, at: time, &effects) { $0.worker.adopt(mirror.status, &$1) }
  }

  private mutating func changeSlot(_ key: ObjectKey, _ change: (inout MirrorSlot) -> Void) {
    change(&mirrors[key, default: MirrorSlot(gate: RequestGate(.mirrorPod(key)))])
  }
}
