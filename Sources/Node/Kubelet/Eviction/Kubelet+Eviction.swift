internal import ControllerRuntime
internal import KubeObject
internal import KubeTypes

/// What the kubelet has done about shortages. It does one thing at a time, and measures again before the next.
struct EvictionProgress: Sendable {
  /// The last pod that was evicted, and until when its removal is waited for.
  var victim: (uid: String, deadline: Duration)?
  var hasReclaimedImages = false
}

extension Kubelet {
  mutating func observe(_ usage: ResourceUsage, at time: ComponentTime, _ effects: inout KubeletEffects) {
    let before = pressure.conditions
    let allocatable = registration.description.allocatable["memory"].map { Int($0.value) }
    let shortages = pressure.observe(usage, settings, allocatableMemory: allocatable, at: time.uptime)
    if pressure.conditions != before {
      registration.health.pressure = pressure.conditions
      registration.markDirty(&effects)
    }
    let candidates: [EvictionCandidate] = usage.pods.compactMap { usage in
      guard let worker = entries[usage.uid]?.worker, worker.startTime != nil, !worker.hasEnded,
        !worker.isEvicted, !worker.pod.isCritical
      else { return nil }
      return EvictionCandidate(pod: worker.pod, usage: usage)
    }
    for candidate in candidates {
      guard let message = candidate.exceededLimit else { continue }
      evict(candidate.pod, message, isDisruption: false, at: time, &effects)
    }
    if !shortages.contains(where: { $0.signal.condition == .disk }) { eviction.hasReclaimedImages = false }
    if let (uid, deadline) = eviction.victim {
      // This measurement may have begun before the pod was removed, so it is the next one that decides.
      if entries[uid]?.worker.isCleanedUp ?? true || deadline <= time.uptime { eviction.victim = nil }
      return
    }
    guard let shortage = shortages.first else { return }
    if shortage.signal.condition == .disk, !eviction.hasReclaimedImages {
      (effects.reclaimImages, eviction.hasReclaimedImages) = (true, true)
      return
    }
    guard let victim = EvictionCandidate.first(of: candidates, for: shortage.signal) else { return }
    if let node = registration.node {
      let message = "Attempting to reclaim \(shortage.signal.resource)"
      var event = RecordedEvent(
        node, .warning, reason: "EvictionThresholdMet", message: message, source: "kubelet")
      event.host = name
      effects.events.append(event)
    }
    evict(victim.pod, victim.message(for: shortage), isDisruption: true, at: time, &effects)
  }

  private mutating func evict(
    _ pod: Pod, _ message: String, isDisruption: Bool, at time: ComponentTime, _ effects: inout KubeletEffects
  ) {
    eviction = EvictionProgress(victim: (pod.uid, time.uptime + .seconds(30)))
    effects.logs.append((.warning, "evicting pod \(pod.namespace)/\(pod.name): \(message)"))
    let failure = PodWorker.Failure(
      reason: PodWorker.Failure.evicted, message: message, isDisruption: isDisruption)
    step(pod.uid, at: time, &effects) { $0.worker.fail(failure, within: .zero, &$1) }
  }
}
