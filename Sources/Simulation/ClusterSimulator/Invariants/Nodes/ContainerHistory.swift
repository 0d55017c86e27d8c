internal import InMemoryCluster
internal import KubeObject
internal import KubeTypes
internal import Kubelet
internal import SimulatedNodes

/// All that has really happened to each container, whatever its kubelet knows of it and its runtime still has.
final class ContainerHistory {
  struct Run {
    var instance: ContainerInstance
    /// The kubelet has begun to stop it.
    var isStopping = false
    var hasPassedStartupProbe = false
    /// Its liveness probe, startup probe or postStart hook has failed, which is a reason to stop it.
    var hasFailed = false
    /// It has failed a readiness probe, or has stopped serving.
    var hasBeenUnready = false

    var hasStarted: Bool { instance.startedAt != nil }
  }

  /// A request to create a container.
  struct Creation {
    var name: String
    var attempt: Int
    var resources: ResourceRequirements
    /// In `World.activeTime`.
    var time: Duration
  }

  struct PodRecord {
    /// In the order of their creation.
    var runs: [Run] = []
    /// Its kubelet has reported a terminal phase.
    var hasEnded = false
    /// Its kubelet has begun to stop its sidecars for good.
    var isStoppingSidecars = false
    var creations: [Creation] = []
    /// When a user last resized the pod, in `World.activeTime`.
    var resizeTime: Duration?

    func run(_ id: String) -> Run? { runs.first { $0.instance.id == id } }

    func runs(of name: String) -> [Run] { runs.filter { $0.instance.name == name } }

    fileprivate mutating func change(_ id: String, _ body: (inout Run) -> Void) {
      if let index = runs.firstIndex(where: { $0.instance.id == id }) { body(&runs[index]) }
    }
  }

  private var pods: [String: PodRecord] = [:]

  subscript(uid: String) -> PodRecord {
    get { pods[uid] ?? PodRecord() }
    set { pods[uid] = newValue }
  }

  func add(_ event: MachineEvent, on machine: SimulatedMachine, _ audit: Audit) {
    switch event {
    case .submitted(let call):
      switch call.operation {
      case .stopContainer(let id, _), .runHook(let id, .preStop, _, _):
        self[call.podUID].change(id) { $0.isStopping = true }
      case .createContainer(let container, _, let attempt, _):
        self[call.podUID].creations.append(
          Creation(
            name: container.spec.name, attempt: attempt, resources: container.spec.resources,
            time: audit.world.activeTime))
      default: break
      }
    case .finished(let result): add(result, on: machine, audit)
    case .changed(let uid):
      for instance in machine.runtime.state(of: uid).containers { add(instance, of: uid) }
    case .lost(let uid): forget(uid, audit)
    case .performed, .driverActed: break
    }
  }

  private func add(_ instance: ContainerInstance, of uid: String) {
    guard self[uid].run(instance.id) != nil else { return self[uid].runs.append(Run(instance: instance)) }
    self[uid].change(instance.id) { run in
      if run.instance.isRunning, run.instance.isServing, !instance.isServing { run.hasBeenUnready = true }
      run.instance = instance
    }
  }

  private func add(_ result: RuntimeResult, on machine: SimulatedMachine, _ audit: Audit) {
    let (uid, hasFailed) = (result.call.podUID, result.error != nil)
    switch result.call.operation {
    case .probe(let id, let kind, _) where result.errorReason != .probeError:
      self[uid].change(id) { run in
        if kind == .startup, !hasFailed { run.hasPassedStartupProbe = true }
        // A startup probe is expected to fail for a while, and no workload's fails for long enough to count.
        if kind == .liveness, hasFailed { run.hasFailed = true }
        if kind == .readiness, hasFailed { run.hasBeenUnready = true }
      }
    case .runHook(let id, .postStart, _, _) where hasFailed:
      self[uid].change(id) { $0.hasFailed = true }
    case .startContainer(let id) where hasFailed && self[uid].run(id)?.hasStarted == true:
      audit.world.reach(.startOfUnknownOutcome)
    default: break
    }
  }

  /// When a runtime has lost its state, the pod's status is the only record that is left. A kubelet cannot be blamed
  /// for running again what that does not show, so the history is cut down to it.
  private func forget(_ uid: String, _ audit: Audit) {
    if self[uid].runs.contains(where: \.instance.isRunning) { audit.world.reach(.runningContainerLost) }
    let status = audit.history.current(uid).map { Pod($0).status }
    let reported = status.map {
      $0.initContainerStatuses + $0.containerStatuses + $0.ephemeralContainerStatuses
    }
    self[uid].runs = self[uid].runs.compactMap { run in
      guard let state = reported?.first(where: { $0.containerID == run.instance.id })?.state,
        state.running != nil || state.terminated != nil
      else { return nil }
      var run = run
      run.instance.sandboxID = ""
      run.instance.exit = .init(code: state.terminated?.exitCode ?? 137, finishedAt: audit.cluster.now)
      return run
    }
  }
}

extension ContainerHistory.PodRecord {
  /// Whether a resize explains a restart of this instance. It does if the instance was created with other resources,
  /// or so early that its kubelet may have seen a resize which a later one has undone.
  func mayNeedResize(_ instance: ContainerInstance, to wanted: ResourceRequirements) -> Bool {
    guard let resizeTime else { return false }
    return creations.contains { creation in
      creation.name == instance.name && creation.attempt == instance.attempt
        && (creation.resources.requests != wanted.requests || creation.time <= resizeTime + History.window)
    }
  }

  /// Whether a regular container has done its work, or has failed for good. One that the kubelet has stopped in order
  /// to replace it has not done its work, however it exits.
  func hasFinished(_ name: String, policy: RestartPolicy) -> Bool {
    runs(of: name).contains { run in
      guard let code = run.instance.exit?.code else { return false }
      return policy == .never || (policy == .onFailure && code == 0 && !run.isStopping)
    }
  }
}
