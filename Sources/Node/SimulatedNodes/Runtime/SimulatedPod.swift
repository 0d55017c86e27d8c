internal import ControllerRuntime
internal import KubeObject
internal import KubeTypes
internal import Kubelet

/// What a simulated machine has of one pod: its directory, and perhaps volumes, a sandbox and containers.
///
/// Invariant: `processes` has exactly the instances of `state` that run.
struct SimulatedPod: Sendable {
  /// A call that completes later.
  struct PendingCall: Sendable {
    var call: RuntimeCall
    var instanceID: String
    /// It completes when the instance exits, or else at this uptime.
    var time: Duration?
  }

  private(set) var pod: Pod
  private(set) var steering: Steering
  var state = PodRuntimeState()
  /// Whether its volumes are mounted.
  var hasVolumes = false
  var processes: [String: SimulatedProcess] = [:]
  var pendingCalls: [PendingCall] = []
  var files = SimulatedFiles()
  /// The uptime of the earliest timer that is set.
  var wakeTime: Duration?

  init(_ pod: Pod) {
    self.pod = pod
    steering = Steering(pod)
  }

  /// Returns whether the pod is steered differently now.
  mutating func update(_ new: Pod) -> Bool {
    let former = steering
    (pod, steering) = (new, Steering(new))
    return steering != former
  }

  func sandboxID(attempt: Int) -> String { "\(pod.uid)-\(attempt)" }

  func instance(of name: String, image: String, sandboxID: String, attempt: Int) -> ContainerInstance {
    ContainerInstance(
      id: "simulated://\(pod.uid)-\(name)-\(attempt)", name: name, sandboxID: sandboxID, attempt: attempt,
      image: image, imageID: "simulated://" + image)
  }

  /// Ends the running instances that match, as SIGKILL or a power loss does.
  mutating func kill(
    code: Int = SimulatedProcess.killed, reason: String? = nil, at time: ComponentTime,
    where matches: (ContainerInstance) -> Bool = { _ in true }
  ) {
    for (index, instance) in state.containers.enumerated() where instance.isRunning && matches(instance) {
      state.containers[index].exit = ContainerInstance.Exit(code: code, reason: reason, finishedAt: time.now)
      processes[instance.id] = nil
    }
  }

  /// Starts the program of an instance whose start time is set.
  mutating func launch(
    _ index: Int, _ container: PodContainer, nodeFiles: inout SimulatedFiles, at time: ComponentTime
  ) {
    let instance = state.containers[index]
    let startTime = time.uptime(at: instance.startedAt ?? time.now)
    let command = container.spec.command + container.spec.args
    let (outcome, elapsed) = run(
      command, in: instance.id, container.spec, isProbe: false, nodeFiles: &nodeFiles, at: startTime)
    processes[instance.id] = SimulatedProcess(
      container, startTime: startTime, outcome: outcome, after: elapsed)
  }

  /// A probe may look at a file that the image's real program would have made, so for a probe a file is
  /// missing only if some command creates or removes it.
  mutating func run(
    _ command: [String], in instanceID: String, _ container: Container, isProbe: Bool,
    nodeFiles: inout SimulatedFiles, at uptime: Duration
  ) -> (outcome: ShellInterpreter.Outcome, elapsed: Duration) {
    guard !command.isEmpty else { return (.unknown, .zero) }
    let environment = ContainerEnvironment(pod: pod, container: container, instanceID: instanceID)
    var interpreter = ShellInterpreter(variable: environment.variable) { [files, nodeFiles] path in
      let exists =
        switch environment.location(of: path) {
        case .pod(let name): files.exists(name, at: uptime)
        case .node(let name): nodeFiles.exists(name, at: uptime)
        }
      return isProbe ? exists : exists ?? false
    }
    let outcome = interpreter.run(command)
    for change in interpreter.fileChanges {
      switch environment.location(of: change.path) {
      case .pod(let name): files.set(name, exists: change.exists, at: uptime + change.time)
      case .node(let name): nodeFiles.set(name, exists: change.exists, at: uptime + change.time)
      }
    }
    return (outcome, interpreter.elapsed)
  }

  /// Lets happen what is due. Returns the calls that are complete, and when something happens next.
  mutating func advance(to time: ComponentTime) -> (completed: [RuntimeCall], next: Duration?) {
    var future: [Duration] = []
    for index in state.containers.indices where state.containers[index].isRunning {
      guard let process = processes[state.containers[index].id] else {
        preconditionFailure("no process runs")
      }
      let end = process.end(steering)
      if let end, end.time <= time.uptime {
        state.containers[index].exit = ContainerInstance.Exit(code: end.code, finishedAt: time.now)
        processes[state.containers[index].id] = nil
        continue
      }
      let readyTime = process.readyTime(steering)
      state.containers[index].isServing = readyTime.map { $0 <= time.uptime } ?? false
      future += [end?.time, readyTime].compactMap { $0 }
    }
    var completed: [RuntimeCall] = []
    var waiting: [PendingCall] = []
    for pending in pendingCalls {
      let isDue = processes[pending.instanceID] == nil || pending.time.map { $0 <= time.uptime } == true
      if isDue { completed.append(pending.call) } else { waiting.append(pending) }
    }
    pendingCalls = waiting
    return (completed, (future + waiting.compactMap(\.time)).filter { $0 > time.uptime }.min())
  }

  /// Takes over the containers that the pod's status reports. Without a ready sandbox they have been lost, as
  /// in a reboot.
  mutating func restoreContainers(
    in sandbox: Sandbox, nodeFiles: inout SimulatedFiles, at time: ComponentTime
  ) {
    (state.sandbox, hasVolumes) = (sandbox, true)
    let status = pod.status
    let statuses = status.initContainerStatuses + status.containerStatuses + status.ephemeralContainerStatuses
    for container in PodContainer.all(of: pod) {
      guard let known = statuses.first(where: { $0.name == container.name }) else { continue }
      let runs = [known.lastState, known.state].filter { $0.running != nil || $0.terminated != nil }
      for (position, run) in runs.enumerated() {
        let attempt = known.restartCount - (runs.count - 1 - position)
        var instance = instance(
          of: container.name, image: known.image, sandboxID: sandbox.id, attempt: attempt)
        instance.startedAt = run.running?.startedAt ?? run.terminated?.startedAt ?? time.now
        if let exit = run.terminated {
          instance.exit = ContainerInstance.Exit(
            code: exit.exitCode, reason: exit.reason, finishedAt: exit.finishedAt ?? time.now)
        } else if !sandbox.isReady || position < runs.count - 1 {
          instance.exit = ContainerInstance.Exit(code: 255, reason: "Unknown", finishedAt: time.now)
        }
        state.containers.append(instance)
        if instance.isRunning {
          launch(state.containers.count - 1, container, nodeFiles: &nodeFiles, at: time)
        }
      }
    }
  }
}
