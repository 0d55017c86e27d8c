internal import ControllerRuntime
internal import KubeObject
internal import KubeTypes

/// What the kubelet has done about shortages. It does one thing at a time, and measures again before the next.
struct EvictionProgress: Sendable {
  /// The last pod that was evicted, and until when its removal is waited for.
  var victim: (uid: String, deadline: Duration)?
  var hasReclaimedImages = false
  /// Until when the next eviction waits for disk space to be reclaimed. Pods that keep finishing cannot put it off.
  var reclaimDeadline: Duration?

  static let cleanupTimeout = Duration.seconds(30)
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
    let candidates = enforceStorageLimits(usage, at: time, &effects)
    let disks = shortages.map(\.signal).filter { $0.condition == .disk }
    if disks.isEmpty { eviction = EvictionProgress(victim: eviction.victim) }
    if let (uid, deadline) = eviction.victim {
      if shortages.first?.isHard == true, let failure = entries[uid]?.worker.ending?.failure {
        // A hard threshold ends the grace period that a soft one has given.
        step(uid, at: time, &effects) { $0.worker.fail(failure, within: .zero, &$1) }
      }
      // This measurement may have begun before the pod was removed, so it is the next one that decides.
      if entries[uid]?.worker.isCleanedUp ?? true || deadline <= time.uptime { eviction.victim = nil }
      return
    }
    guard let shortage = shortages.first else { return }
    if let node = registration.node {
      let message = "Attempting to reclaim \(shortage.signal.resource)"
      var event = RecordedEvent(
        node, .warning, reason: "EvictionThresholdMet", message: message, source: "kubelet")
      event.host = name
      effects.events.append(event)
    }
    if shortage.signal.condition == .disk, reclaim(disks, usage, at: time, &effects) { return }
    guard let victim = EvictionCandidate.first(of: candidates, for: shortage.signal) else {
      // Images that become unused later are still to be removed.
      return eviction = EvictionProgress()
    }
    let period = shortage.isHard ? .zero : min(settings.maxEvictionGracePeriod, victim.pod.gracePeriod)
    eviction = EvictionProgress(
      victim: (victim.pod.uid, time.uptime + period + EvictionProgress.cleanupTimeout))
    effects.observations.append(.evicted(signal: shortage.signal.rawValue))
    evict(victim.pod, victim.failure(for: shortage), within: period, at: time, &effects)
  }

  /// Evicts the pods that are beyond their own limits, and returns the others that may be evicted.
  private mutating func enforceStorageLimits(
    _ usage: ResourceUsage, at time: ComponentTime, _ effects: inout KubeletEffects
  ) -> [EvictionCandidate] {
    var candidates: [EvictionCandidate] = []
    for used in usage.pods {
      guard let worker = entries[used.uid]?.worker, worker.startTime != nil, !worker.hasEnded,
        !worker.isEvicted, !worker.pod.isCritical
      else { continue }
      let candidate = EvictionCandidate(
        pod: worker.pod, usage: used, hasDedicatedImageFileSystem: usage.hasDedicatedImageFileSystem)
      if let (signal, message) = candidate.exceededLimit {
        effects.observations.append(.evicted(signal: signal))
        let failure = PodWorker.Failure(reason: PodWorker.Failure.evicted, message: message)
        evict(worker.pod, failure, within: .zero, at: time, &effects)
      } else {
        candidates.append(candidate)
      }
    }
    return candidates
  }

  /// Frees the disk space that no running pod needs: first that of finished pods, and then the images, of which
  /// those held some. Returns whether eviction waits for the next measurement.
  private mutating func reclaim(
    _ signals: [EvictionThreshold.Signal], _ usage: ResourceUsage, at time: ComponentTime,
    _ effects: inout KubeletEffects
  ) -> Bool {
    let deadline = eviction.reclaimDeadline ?? time.uptime + EvictionProgress.cleanupTimeout
    eviction.reclaimDeadline = deadline
    // Only its containers tell the next kubelet that a static pod has finished.
    let finished = entries.filter { _, entry in
      !entry.isStatic && (entry.worker.hasEnded || entry.worker.isEvicted)
        && entry.worker.runtime?.sandbox != nil
    }
    for uid in finished.keys.sorted() {
      step(uid, at: time, &effects) { entry, _ in entry.worker.isReclaimed = true }
    }
    if !finished.isEmpty, time.uptime < deadline {
      eviction.hasReclaimedImages = false
      return true
    }
    guard !eviction.hasReclaimedImages else { return usage.isCollectingImages && time.uptime < deadline }
    eviction.hasReclaimedImages = true
    effects.reclaimImages =
      !usage.hasDedicatedImageFileSystem || signals.contains(where: \.isOfImageFileSystem)
    return true
  }

  private mutating func evict(
    _ pod: Pod, _ failure: PodWorker.Failure, within gracePeriod: Duration, at time: ComponentTime,
    _ effects: inout KubeletEffects
  ) {
    effects.logs.append((.warning, "evicting pod \(pod.namespace)/\(pod.name): \(failure.message)"))
    step(pod.uid, at: time, &effects) { $0.worker.fail(failure, within: gracePeriod, &$1) }
  }
}
