internal import ControllerRuntime
internal import HostNetworking
internal import KubeHelpers
internal import KubeObject
internal import KubeTypes

/// How far the kubelet is in stopping its pods before the machine goes down. Each phase ends by its deadline at the
/// latest, so neither a pod nor the lack of an API server holds up the machine.
enum NodeShutdown: Equatable, Sendable {
  /// Until the Node is tainted, the scheduler would send the replacements of its pods back to it.
  case announcing(until: Duration)
  case stopping(stage: Int, until: Duration)
  /// The volumes of the stage's pods are unmounted and unstaged, while their drivers still run.
  case unmounting(stage: Int, until: Duration)
  /// The pods' last status is written, and their addresses and volumes are released.
  case cleaningUp(until: Duration)
  case finished

  static let announcementTimeout = Duration.seconds(2)
  /// The least time for a stage's volumes, since its pods may use up its whole period.
  static let unmountTimeout = Duration.seconds(10)
  static let cleanupTimeout = Duration.seconds(5)
  static let rejection = PodWorker.Failure(reason: "NodeShutdown", message: "The node is shutting down.")
  static let termination = PodWorker.Failure(
    reason: "Terminated", message: "Pod was terminated in response to imminent node shutdown.",
    isDisruption: true)
}

extension Kubelet {
  /// The machine may go down now.
  package var hasShutDown: Bool { shutdown == .finished }

  /// When the whole cluster goes off, no other node could run a replacement.
  var failsPodsAtShutdown: Bool {
    settings.failsPodsAtShutdown && registration.node?.isInClusterShutdown != true
  }

  mutating func beginShutdown(at time: ComponentTime, _ effects: inout KubeletEffects) {
    guard shutdown == nil else { return }
    effects.logs.append((.info, "the machine is shutting down; stopping its pods"))
    registration.health.isShuttingDown = true
    registration.markDirty(&effects)
    enter(NodeShutdown.announcing, for: NodeShutdown.announcementTimeout, at: time, &effects)
  }

  mutating func advanceShutdown(at time: ComponentTime, _ effects: inout KubeletEffects) {
    guard shutdown != nil, !hasShutDown else { return }
    let stages = settings.shutdownStages
    for entry in entries.values where entry.hasMountedVolumes {
      lastVolumeStage = max(lastVolumeStage ?? 0, ShutdownStage.index(of: entry.worker.pod, in: stages))
    }
    while true {
      var next = 0
      switch shutdown {
      case nil, .finished: return
      case .announcing(let deadline):
        let isTainted = registration.node?.spec.taints.contains { $0.key == "node.kubernetes.io/not-ready" }
        guard (isTainted == true && hasListedPods && canAdmit) || deadline <= time.uptime else { return }
      case .stopping(let stage, let deadline):
        // A kubelet that has just started may learn of further pods.
        let new = running(upTo: stage).filter {
          entries[$0].map { $0.worker.ending == nil && !$0.worker.isSuspended } == true
        }
        stop(new, by: deadline, at: time, &effects)
        guard running(upTo: stage).isEmpty || deadline <= time.uptime else { return }
        let period = max(deadline - time.uptime, NodeShutdown.unmountTimeout)
        enter({ .unmounting(stage: stage, until: $0) }, for: period, at: time, &effects)
        continue
      case .unmounting(let stage, let deadline):
        unmountVolumes(upTo: stage, &effects)
        if !areVolumesFree(of: stage) {
          guard deadline <= time.uptime else { return }
          effects.logs.append((.warning, "the shutdown goes on, although volumes are still in use"))
        }
        next = stage + 1
      case .cleaningUp(let deadline):
        let isClean = entries.values.allSatisfy(\.isReadyForPowerOff)
        guard isClean || deadline <= time.uptime else { return }
        effects.logs.append((.info, "the pods have stopped"))
        return shutdown = .finished
      }
      guard next < stages.count || running(upTo: next) != running(upTo: next - 1) else {
        enter(NodeShutdown.cleaningUp, for: NodeShutdown.cleanupTimeout, at: time, &effects)
        continue
      }
      let period = stages[min(next, stages.count - 1)].period
      enter({ .stopping(stage: next, until: $0) }, for: period, at: time, &effects)
      stop(running(upTo: next), by: time.uptime + period, at: time, &effects)
    }
  }

  private mutating func enter(
    _ phase: (Duration) -> NodeShutdown, for period: Duration, at time: ComponentTime,
    _ effects: inout KubeletEffects
  ) {
    shutdown = phase(time.uptime + period)
    effects.timers.append((.node, time.uptime + period))
  }

  private func running(upTo stage: Int) -> [String] {
    entries.filter { _, entry in
      entry.worker.startTime != nil && !entry.worker.hasStopped && self.stage(of: entry) <= stage
    }.keys.sorted()
  }

  /// A pod that volumes may depend on outlasts the last pod with such volumes, whatever their priorities. For that
  /// there is one more stage than the settings have.
  private func stage(of entry: Entry) -> Int {
    let pod = entry.worker.pod
    let own = ShutdownStage.index(of: pod, in: settings.shutdownStages)
    guard let lastVolumeStage, !pod.needsVolumeManager, pod.mayServeVolumes else { return own }
    return max(own, lastVolumeStage + 1)
  }

  /// A suspended pod is never torn down, and a failed one only once the API shows its end. Their volumes cannot wait.
  private mutating func unmountVolumes(upTo stage: Int, _ effects: inout KubeletEffects) {
    let uids = entries.filter { _, entry in
      entry.hasMountedVolumes && entry.worker.hasStopped && entry.unmounting == nil
        && self.stage(of: entry) <= stage
    }.keys.sorted()
    for uid in uids { entries[uid]?.unmounting = .requested }
    effects.unmounts += uids
  }

  /// Another node gets a volume only when the Node no longer lists it as in use, and a static pod may be the API server.
  private func areVolumesFree(of stage: Int) -> Bool {
    var (own, others) = (Set<String>(), Set<String>())
    for entry in entries.values {
      let (names, itsStage) = (entry.references.attachable, self.stage(of: entry))
      if itsStage == stage {
        guard !entry.hasMountedVolumes else { return false }
        own.formUnion(names)
      } else if itsStage > stage, !entry.worker.isTornDown {
        others.formUnion(names)
      }
    }
    let busy = heldVolumes.union(registration.node?.status.volumesInUse ?? []).subtracting(others)
    // The first stage also waits for the volumes of pods that have just been deleted.
    return stage == 0 ? busy.isEmpty : busy.isDisjoint(with: own)
  }

  private mutating func stop(
    _ uids: [String], by deadline: Duration, at time: ComponentTime, _ effects: inout KubeletEffects
  ) {
    let failsPods = failsPodsAtShutdown
    for uid in uids {
      step(uid, at: time, &effects) { entry, actions in
        let period = min(deadline - time.uptime, entry.worker.pod.gracePeriod)
        if failsPods || entry.worker.ending != nil || entry.worker.pod.spec.restartPolicy == .never {
          entry.worker.fail(NodeShutdown.termination, within: period, &actions)
        } else {
          entry.worker.suspend(within: period, &actions)
        }
      }
    }
  }
}

extension Kubelet.Entry {
  fileprivate var isReadyForPowerOff: Bool {
    guard worker.isSuspended else { return worker.startTime == nil || worker.isTornDown }
    return worker.hasStopped && !worker.pod.status.containerStatuses.contains { $0.state.running != nil }
  }

  fileprivate var hasMountedVolumes: Bool {
    worker.startTime != nil && !worker.isTornDown && unmounting != .done && worker.pod.needsVolumeManager
  }
}

extension Pod {
  private static let nodeCriticalPriority = 2_000_001_000

  fileprivate var needsVolumeManager: Bool {
    spec.volumes.contains { $0.csi != nil || $0.nfs != nil || claimName(of: $0) != nil }
  }

  /// A CSI driver, whose mounts have to reach the node, or a part of the node such as its network or an API server.
  fileprivate var mayServeVolumes: Bool {
    StaticPod.isStatic(uid: uid) || spec.priority ?? 0 >= Self.nodeCriticalPriority
      || spec.volumes.contains { $0.hostPath?.path.split(separator: "/").last == "plugins_registry" }
      || spec.containers.contains { $0.volumeMounts.contains { $0.mountPropagation == "Bidirectional" } }
  }
}
