internal import ControllerRuntime
internal import KubeHelpers
internal import KubeObject
internal import KubeTypes

/// How far the kubelet is in stopping its pods before the machine goes down. Each phase ends by its deadline at the
/// latest, so neither a pod nor the lack of an API server holds up the machine.
enum NodeShutdown: Equatable, Sendable {
  /// Until the Node is tainted, the scheduler would send the replacements of its pods back to it.
  case announcing(until: Duration)
  case stopping(stage: Int, until: Duration)
  /// The pods' last status is written, and their addresses and volumes are released.
  case cleaningUp(until: Duration)
  case finished

  static let announcementTimeout = Duration.seconds(2)
  static let cleanupTimeout = Duration.seconds(5)
  static let rejection = PodWorker.Failure(reason: "NodeShutdown", message: "The node is shutting down.")
  static let termination = PodWorker.Failure(
    reason: "Terminated", message: "Pod was terminated in response to imminent node shutdown.",
    isDisruption: true)
}

extension Kubelet {
  /// The machine may go down now.
  package var hasShutDown: Bool { shutdown == .finished }

  mutating func beginShutdown(at time: ComponentTime, _ effects: inout KubeletEffects) {
    guard shutdown == nil else { return }
    effects.logs.append((.info, "the machine is shutting down; stopping its pods"))
    registration.health.isShuttingDown = true
    registration.markDirty(&effects)
    enter(NodeShutdown.announcing, for: NodeShutdown.announcementTimeout, at: time, &effects)
  }

  mutating func advanceShutdown(at time: ComponentTime, _ effects: inout KubeletEffects) {
    while true {
      var next = 0
      switch shutdown {
      case nil, .finished: return
      case .announcing(let deadline):
        let isTainted = registration.node?.spec.taints.contains { $0.key == "node.kubernetes.io/not-ready" }
        guard (isTainted == true && hasListedPods && canAdmit) || deadline <= time.uptime else { return }
      case .stopping(let stage, let deadline):
        // A kubelet that has just started may learn of further pods.
        stop(
          running(upTo: stage).filter { entries[$0]?.worker.ending == nil }, by: deadline, at: time, &effects)
        guard running(upTo: stage).isEmpty || deadline <= time.uptime else { return }
        next = stage + 1
      case .cleaningUp(let deadline):
        let isClean = entries.values.allSatisfy { $0.worker.startTime == nil || $0.worker.isTornDown }
        guard isClean || deadline <= time.uptime else { return }
        effects.logs.append((.info, "the pods have stopped"))
        return shutdown = .finished
      }
      guard next < settings.shutdownStages.count else {
        enter(NodeShutdown.cleaningUp, for: NodeShutdown.cleanupTimeout, at: time, &effects)
        continue
      }
      let period = settings.shutdownStages[next].period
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
      entry.worker.startTime != nil && !entry.worker.hasEnded
        && ShutdownStage.index(of: entry.worker.pod, in: settings.shutdownStages) <= stage
    }.keys.sorted()
  }

  private mutating func stop(
    _ uids: [String], by deadline: Duration, at time: ComponentTime, _ effects: inout KubeletEffects
  ) {
    for uid in uids {
      step(uid, at: time, &effects) { entry, actions in
        let period = min(deadline - time.uptime, entry.worker.pod.gracePeriod)
        entry.worker.fail(NodeShutdown.termination, within: period, &actions)
      }
    }
  }
}
