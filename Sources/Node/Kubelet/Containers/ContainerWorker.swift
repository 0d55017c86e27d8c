internal import ControllerRuntime
internal import KubeObject
internal import KubeTypes
internal import PlantedBugs
internal import Timing

/// Drives one container of a pod: its image, its instances and their restarts, probes, hooks and its stop.
///
/// Invariant: an instance is created only when no instance of the container runs, and no call that could change
/// that is in flight.
struct ContainerWorker: Sendable {
  struct Waiting: Equatable, Sendable {
    var reason: String
    var message = ""
  }

  private enum PostStart: Sendable {
    /// The hook runs once the start has returned, even with an error, and the instance is seen to run.
    case due
    case running
    case failed
    /// It has succeeded, there is none, or an earlier kubelet has started the instance.
    case done
  }

  private struct Stop: Sendable {
    enum Phase: Equatable, Sendable {
      /// The preStop hook is among the calls in flight.
      case preStop
      /// The runtime has yet to be told, or has failed.
      case due
      case requested(killTime: Duration)
    }

    /// The uptime at which the instance is to be killed. It only ever moves earlier.
    var killTime: Duration
    var phase = Phase.due

    var isRequested: Bool { if case .requested = phase { true } else { false } }
  }

  /// What is known of the current instance only.
  private struct Run: Sendable {
    var startup = ProbeState()
    var liveness = ProbeState()
    var readiness = ProbeState()
    var postStart = PostStart.done
    /// A start has failed, and the pod has not been read since. The runtime may have started the instance anyway,
    /// as when the call timed out or the connection broke.
    var hasUnconfirmedStart = false
    /// The uptime of the exit. It is converted once, so that a step of the wall clock does not move the back-off.
    var exitTime: Duration?
    /// An old instance could not be removed. That is tried again beside the next one.
    var hasFailedRemoval = false
    /// Nil until its stop has begun.
    var stop: Stop?
    /// It was stopped in order to be replaced, so its exit code does not count.
    var isReplaced = false
    /// It was stopped because its spec has changed, so no back-off follows.
    var isOutdated = false
    /// It is from before a restart of all containers, and counts like one of an earlier sandbox.
    var isReset = false
    /// The resources that are in force.
    var resources: ResourceRequirements?
    /// The pod's limits when `resources` were put in force.
    var podLimits: FieldMap<Quantity>?

    var awaitsPostStart: Bool { postStart == .due || postStart == .running }
  }

  /// The reason in the status of a container that waits for its turn after a restart of all containers.
  static let resetReason = "RestartingAllContainers"
  /// An instance that ran for this long starts the back-off anew.
  private static let stableRunTime = Duration.seconds(600)
  /// As upstream, a container has this long to handle its signal, even if the grace period is used up.
  private static let minStopTimeout = Duration.seconds(2)

  private(set) var container: PodContainer
  /// Why no new instance runs yet, if there is a particular reason.
  private(set) var waiting: Waiting?
  private var history = InstanceHistory()
  private var run = Run()
  /// Probes, calls for the image and the postStart hook, which may never return, are not counted.
  private var callsInFlight = 0
  private var retryTime = Duration.zero
  private var failedCreations = 0
  /// The pull policy applies to each instance, so this ends with a creation.
  private var fetch: ContainerImages?
  /// The resources of the instance that was created last.
  private var createdResources: (own: ResourceRequirements, podLimits: FieldMap<Quantity>)?
  private var recentRestarts = 0

  init(_ container: PodContainer) { self.container = container }

  // MARK: - State

  var current: ContainerInstance? { history.current }
  var previous: ContainerInstance? { history.previous }
  var isRunning: Bool { current?.isRunning ?? false }
  /// As upstream, an instance does not show as running until its postStart hook has succeeded.
  var isShownAsRunning: Bool { isRunning && run.postStart == .done }
  var isReset: Bool { run.isReset }

  /// Its exit calls for a restart of all containers (KEP-5532), which has yet to begin.
  var demandsRestartOfAll: Bool {
    guard !run.isReset, container.role != .ephemeral, let exit = current?.exit else { return false }
    return container.restartsAll(afterExitCode: exit.code)
  }

  /// Nothing runs, and nothing is about to. A pull starts nothing by itself, and is not waited for.
  var isStopped: Bool {
    !isRunning && !mayHaveStarted && (callsInFlight == 0 || PlantedKubeletBug.endsBesideStart.isPlanted)
  }

  /// The runtime is working towards its next instance.
  var isStarting: Bool { !isRunning && (callsInFlight > 0 || fetch?.hasCallInFlight == true) }

  /// Only calls that are quick lie between now and a running instance.
  var hasBegunStart: Bool {
    guard !isRunning, waiting == nil, !demandsRestartOfAll else { return false }
    return fetch?.needsPull == false || (current != nil && current?.exit == nil && !run.isReset)
  }

  private var mayHaveStarted: Bool { run.hasUnconfirmedStart && !isRunning && current?.exit == nil }

  var hasStarted: Bool {
    isRunning && run.postStart == .done
      && (run.startup.verdict == true || container.spec.startupProbe == nil)
  }

  var isReady: Bool {
    switch container.role {
    case .initializer: current?.exit?.code == 0
    case .ephemeral: false
    case .sidecar, .regular:
      hasStarted && current?.isServing == true
        && (run.readiness.verdict == true || container.spec.readinessProbe == nil)
    }
  }

  /// It has exited, and is not restarted.
  var hasFinished: Bool {
    guard let exit = current?.exit else { return false }
    return !run.isReplaced && !run.isReset && !container.restarts(afterExitCode: exit.code)
  }

  /// It has exited, and runs again only because the kubelet had stopped it for that.
  var awaitsReplacement: Bool {
    run.isReplaced && current?.exit.map { !container.restarts(afterExitCode: $0.code) } == true
  }

  /// As upstream, the containers after one with a postStart hook start only when that has returned.
  var holdsUpLaterContainers: Bool {
    guard waiting == nil, !hasFinished, !hasStarted else { return false }
    return (!isRunning || run.awaitsPostStart) && container.spec.lifecycle?.postStart != nil
  }

  /// Those of the running instance, or else those that the next one gets.
  var resourcesInForce: ResourceRequirements { (isRunning ? run.resources : nil) ?? container.spec.resources }

  /// The names of the resources of which the running instance has other amounts than are allocated.
  var resizedResources: [String] {
    guard isRunning, let actual = run.resources else { return [] }
    let wanted = container.spec.resources
    return ["cpu", "memory"].filter { name in
      if actual.requests[name] != wanted.requests[name] || actual.limits[name] != wanted.limits[name] {
        return true
      }
      let inherits = wanted.limits[name]?.isZero ?? true
      return inherits && (run.podLimits ?? container.podLimits)[name] != container.podLimits[name]
    }
  }

  var needsRestartToResize: Bool {
    resizedResources.contains { name in
      container.spec.resizePolicy.contains {
        $0.resourceName == name && $0.restartPolicy == "RestartContainer"
      }
    }
  }

  // MARK: - Inputs

  mutating func update(_ new: PodContainer) {
    if new.spec.image != container.spec.image { (fetch, retryTime) = (nil, .zero) }
    container = new
  }

  mutating func imagesChanged() { fetch?.lookAgain() }

  mutating func noteResize(of id: String, to resources: ResourceRequirements, podLimits: FieldMap<Quantity>) {
    if id == current?.id { (run.resources, run.podLimits) = (resources, podLimits) }
  }

  mutating func observe(_ instances: [ContainerInstance], _ actions: inout PodActions) {
    let (formerID, hadExited) = (current?.id, current?.exit != nil)
    history.observe(instances, now: actions.time.now)
    if let exit = current?.exit, current?.id != formerID || !hadExited {
      actions.observations.append(.containerExited(container.role, code: exit.code, reason: exit.reason))
    }
    guard current?.id != formerID else { return }
    endPreStop()
    run = Run(
      resources: createdResources?.own ?? container.spec.resources,
      podLimits: createdResources?.podLimits ?? container.podLimits)
    waiting = nil
  }

  /// Goes on from what an earlier kubelet has reported: probes that start again must not make a pod unready,
  /// and the runtime may have lost instances.
  ///
  /// - Parameter podLimits: Those in force, if a resize is in progress.
  mutating func resume(
    from status: ContainerStatus, podLimits: FieldMap<Quantity>?, _ instances: [ContainerInstance],
    _ actions: inout PodActions
  ) {
    if current == nil, callsInFlight == 0, !PlantedKubeletBug.forgetsLostContainers.isPlanted {
      history.restore(from: status, now: actions.time.now)
    }
    history.observe(instances, now: actions.time.now)
    run.resources = run.resources ?? container.spec.resources
    run.podLimits = podLimits ?? run.podLimits ?? container.podLimits
    if let last = status.lastState.terminated, last.reason == Self.resetReason,
      last.containerID == current?.id
    {
      run.isReset = true
    } else if container.role == .regular, status.state.waiting != nil, let current, current.exit != nil,
      status.lastState.terminated?.containerID == current.id
    {
      // The earlier kubelet was about to replace it, so its exit code does not count.
      run.isReplaced = true
    }
    guard isRunning, status.containerID == current?.id else { return }
    if status.started == true { run.startup.verdict = run.startup.verdict ?? true }
    if status.ready, !PlantedKubeletBug.forgetsReadiness.isPlanted {
      run.readiness.verdict = run.readiness.verdict ?? true
    }
    if let resources = status.resources { run.resources = resources }
  }

  mutating func receive(_ result: RuntimeResult, _ actions: inout PodActions) {
    switch result.call.operation {
    case .probe(let id, let kind, let probe):
      if id == current?.id { record(result, of: kind, probe, &actions) }
      return
    case .findImage(let spec), .pullImage(let spec):
      fetch?.receive(result, for: spec.image, container, &actions)
      return
    case .runHook(let id, .postStart, _, _):
      guard id == current?.id else { return }
      run.postStart = result.error == nil ? .done : .failed
      actions.changesStatus = true
      if let error = result.error { fail(result, error, &actions) }
      return
    case .runHook(let id, .preStop, _, _):
      if id == current?.id { endPreStop() }
    default:
      callsInFlight -= 1
      assert(callsInFlight >= 0, "a result without a call")
    }
    if let error = result.error { return fail(result, error, &actions) }
    switch result.call.operation {
    case .createContainer:
      (fetch, failedCreations) = (nil, 0)
      actions.event(.normal, "Created", "Container created", about: container)
    case .startContainer:
      waiting = nil
      actions.event(.normal, "Started", "Container started", about: container)
      runPostStart(&actions)
    case .inspect:
      run.hasUnconfirmedStart = false
    default:
      break
    }
  }

  private mutating func fail(_ result: RuntimeResult, _ error: String, _ actions: inout PodActions) {
    var pause = Duration.seconds(1)
    switch result.call.operation {
    case .createContainer:
      wait(Waiting(reason: result.errorReason?.rawValue ?? "CreateContainerError", message: error), &actions)
      actions.event(.warning, "Failed", "Error: \(error)", about: container)
      // The image may have been collected in the meantime.
      if result.errorReason != .createContainerConfigError { fetch = nil }
      failedCreations += 1
      pause = Backoff.containerCreation.delay(afterFailures: failedCreations)
    case .startContainer:
      run.hasUnconfirmedStart = true
      wait(Waiting(reason: "RunContainerError", message: error), &actions)
      actions.event(.warning, "Failed", "Error: \(error)", about: container)
      pause = .seconds(2)
    case .runHook(_, let kind, _, _):
      // The error can hold the hook's output, which is not for all who may read Events.
      return actions.event(
        .warning, "Failed\(kind.rawValue)Hook", "\(kind.rawValue)Hook failed", about: container)
    case .removeContainer:
      run.hasFailedRemoval = true
      return
    case .stopContainer:
      if run.stop?.isRequested == true, !PlantedKubeletBug.forgetsFailedStop.isPlanted {
        run.stop?.phase = .due
      }
      actions.event(.warning, "FailedKillPod", "Failed to stop the container: \(error)", about: container)
    default:
      break
    }
    retryTime = actions.time.uptime + pause
  }

  private mutating func record(
    _ result: RuntimeResult, of kind: ProbeKind, _ probe: Probe, _ actions: inout PodActions
  ) {
    let state = Self.state(of: kind)
    let isInconclusive = result.errorReason == .probeError
    if isInconclusive, !PlantedKubeletBug.blamesContainerForRuntime.isPlanted {
      run[keyPath: state].discard()
    } else if run[keyPath: state].record(success: result.error == nil, of: probe) {
      actions.changesStatus = true
    }
    guard isRunning else { return }
    if let error = result.error, !run[keyPath: state].isEarly {
      let message = "\(kind.rawValue) probe \(isInconclusive ? "errored" : "failed"): \(error)"
      actions.event(.warning, "Unhealthy", message, about: container)
    } else if result.error == nil, let warning = result.output, !warning.isEmpty {
      actions.event(.warning, "ProbeWarning", "\(kind.rawValue) probe warning: \(warning)", about: container)
    }
  }

  // MARK: - Running

  /// Takes the next step towards a running instance in this sandbox. A finished container stays so, unless
  /// it is an init container that has yet to run in this sandbox.
  mutating func keepRunning(in sandbox: Sandbox, pod: Pod, mayCreate: Bool, _ actions: inout PodActions) {
    if isRunning { supervise(pod, &actions) }
    if PlantedKubeletBug.replacesBeforeExit.isPlanted, isRunning, run.stop?.isRequested == true,
      callsInFlight == 1
    {
      return create(in: sandbox, imageID: "", &actions)
    }
    let overlooksStop =
      PlantedKubeletBug.replacesBeforeExit.isPlanted && previous?.isRunning == true && callsInFlight == 1
    guard callsInFlight == 0 || overlooksStop, actions.hasReached(retryTime) else { return }
    let isInSandbox = current?.sandboxID == sandbox.id && !run.isReset
    if let current, !isRunning, current.exit == nil, isInSandbox {
      // The result of another container's call may be the first to show this one running.
      run.postStart = container.spec.lifecycle?.postStart == nil ? .done : .due
      return call(.startContainer(id: current.id), &actions)
    }
    if let id = history.obsoleteID, !run.hasFailedRemoval, run.stop == nil || !isRunning {
      return call(.removeContainer(id: id), &actions)
    }
    if isRunning || (hasFinished && (isInSandbox || !container.isInit)) { return }
    guard mayCreate, hasServedBackoff(pod, &actions), let imageID = imageID(&actions) else { return }
    create(in: sandbox, imageID: imageID, &actions)
  }

  private mutating func create(in sandbox: Sandbox, imageID: String, _ actions: inout PodActions) {
    if current != nil, failedCreations == 0 { recentRestarts += 1 }
    createdResources = (container.spec.resources, container.podLimits)
    var container = container
    for (index, id) in (fetch?.volumeImageIDs ?? []).enumerated() {
      container.imageVolumes[index].imageID = id
    }
    let attempt = current.map { $0.attempt + 1 } ?? 0
    call(.createContainer(container, sandboxID: sandbox.id, attempt: attempt, imageID: imageID), &actions)
  }

  private mutating func hasServedBackoff(_ pod: Pod, _ actions: inout PodActions) -> Bool {
    guard let current, let exit = current.exit, failedCreations == 0 else { return true }
    let time = actions.time
    let finished = run.exitTime ?? time.uptime(ofPastEvent: exit.finishedAt)
    run.exitTime = finished
    let runTime = time.uptime(at: exit.finishedAt) - time.uptime(at: current.startedAt ?? exit.finishedAt)
    if runTime >= Self.stableRunTime || run.isOutdated || current.image != container.spec.image {
      recentRestarts = 0
    }
    let usual = Backoff.restart.delay(afterFailures: recentRestarts)
    let delay = min(usual, actions.maxRestartDelay ?? usual)
    if delay == .zero || actions.hasReached(finished + delay) { return true }
    let text = GoDuration.text(delay.components.seconds * 1_000_000_000)
    let podName = "\(pod.name)_\(pod.namespace)(\(pod.uid))"
    let message = "back-off \(text) restarting failed container=\(container.name) pod=\(podName)"
    if wait(Waiting(reason: "CrashLoopBackOff", message: message), &actions) {
      let message = "Back-off restarting failed container \(container.name) in pod \(podName)"
      actions.event(.warning, "BackOff", message, about: container)
    }
    return false
  }

  /// Nil until the image is there.
  private mutating func imageID(_ actions: inout PodActions) -> String? {
    if fetch == nil { fetch = ContainerImages(of: container) }
    fetch?.step(container, &actions)
    if fetch?.imageID == nil, let reason = fetch?.waiting { wait(reason, &actions) }
    return fetch?.imageID
  }

  /// Probes a running instance, and stops it if it has failed or is out of date.
  private mutating func supervise(_ pod: Pod, _ actions: inout PodActions) {
    // It runs, whatever the result of its start has said.
    waiting = nil
    if let killTime = run.stop?.killTime { return stop(by: killTime, &actions) }
    let spec = container.spec
    var gracePeriod = pod.spec.terminationGracePeriodSeconds ?? 30
    let why: String
    // As upstream, an init container finishes its run with the image that it has.
    if current?.image != spec.image, container.role != .initializer {
      why = "Container \(container.name) definition changed, will be restarted"
      (run.isReplaced, run.isOutdated) = (true, true)
    } else if needsRestartToResize {
      why = "Container \(container.name) resize requires restart"
      (run.isReplaced, run.isOutdated) = (true, true)
    } else if run.postStart == .failed {
      why = "FailedPostStartHook"
    } else if run.startup.verdict == false || run.liveness.verdict == false {
      let isStartup = run.startup.verdict == false
      gracePeriod =
        (isStartup ? spec.startupProbe : spec.livenessProbe)?.terminationGracePeriodSeconds ?? gracePeriod
      run.isReplaced = container.restartPolicy != .never
      why =
        "Container \(container.name) failed \(isStartup ? "startup" : "liveness") probe"
        + (run.isReplaced ? ", will be restarted" : "")
    } else {
      guard !run.awaitsPostStart else { return runPostStart(&actions) }
      guard hasStarted else { return probe(.startup, spec.startupProbe, &actions) }
      probe(.liveness, spec.livenessProbe, &actions)
      return probe(.readiness, spec.readinessProbe, &actions)
    }
    stop(by: actions.time.uptime + .period(seconds: gracePeriod), because: why, &actions)
  }

  private mutating func runPostStart(_ actions: inout PodActions) {
    guard run.postStart == .due, callsInFlight == 0, let current, isRunning,
      let hook = container.spec.lifecycle?.postStart
    else {
      return
    }
    run.postStart = .running
    actions.call(.runHook(id: current.id, .postStart, hook, timeout: nil), for: container)
  }

  private mutating func probe(_ kind: ProbeKind, _ probe: Probe?, _ actions: inout PodActions) {
    guard let probe, let current, let start = current.startedAt,
      run[keyPath: Self.state(of: kind)].begin(probe, kind, containerStart: start, &actions)
    else { return }
    actions.call(.probe(id: current.id, kind, probe), for: container)
  }

  // MARK: - Stopping

  /// Asks the runtime whether a start that failed has left something to stop.
  private mutating func confirmStart(_ actions: inout PodActions) {
    if mayHaveStarted, callsInFlight == 0, actions.hasReached(retryTime) { call(.inspect, &actions) }
  }

  /// The instance's sandbox has died, or the machine shuts down. However it exits, it has not finished its work.
  mutating func markForReplacement() {
    if isRunning { run.isReplaced = container.restartPolicy != .never }
  }

  /// Stops the instance without a hook or a grace period, for a restart of all containers.
  mutating func reset(_ actions: inout PodActions) {
    run.isReset = current != nil
    stop(by: actions.time.uptime, &actions)
  }

  /// Runs the preStop hook and then stops the instance. An earlier `killTime` than before cuts both short.
  ///
  /// - Parameter isHeldUp: Other containers have to exit first. That delays the signal, but not the hook (KEP-753).
  mutating func stop(
    by killTime: Duration, because why: String? = nil, isHeldUp: Bool = false, _ actions: inout PodActions
  ) {
    let killTime = min(run.stop?.killTime ?? killTime, killTime)
    // The hook's own timeout is that of the grace period in which it began.
    if run.stop?.phase == .preStop, actions.hasReached(killTime) {
      endPreStop()
      actions.changesStatus = true
    }
    guard let current, current.isRunning else { return confirmStart(&actions) }
    if hasStarted { probe(.readiness, container.spec.readinessProbe, &actions) }
    let remaining = killTime - actions.time.uptime
    run.stop?.killTime = killTime
    if run.stop == nil {
      run.stop = Stop(killTime: killTime)
      actions.event(.normal, "Killing", why ?? "Stopping container \(container.name)", about: container)
      if let hook = container.spec.lifecycle?.preStop, remaining > .zero {
        run.stop?.phase = .preStop
        call(.runHook(id: current.id, .preStop, hook, timeout: remaining), &actions)
      }
    }
    let waits =
      run.stop?.isRequested == false && (isHeldUp || callsInFlight > 0) && !actions.hasReached(killTime)
    guard !waits, run.stop?.phase != .requested(killTime: killTime), actions.hasReached(retryTime) else {
      return
    }
    run.stop?.phase = .requested(killTime: killTime)
    let timeout = PlantedKubeletBug.cutsGracePeriod.isPlanted ? .zero : remaining
    call(.stopContainer(id: current.id, timeout: max(timeout, Self.minStopTimeout)), &actions)
  }

  private mutating func endPreStop() {
    guard run.stop?.phase == .preStop else { return }
    run.stop?.phase = .due
    callsInFlight -= 1
  }

  private mutating func call(_ operation: RuntimeCall.Operation, _ actions: inout PodActions) {
    callsInFlight += 1
    actions.call(operation, for: container)
  }

  /// Returns whether this is news.
  @discardableResult
  private mutating func wait(_ new: Waiting, _ actions: inout PodActions) -> Bool {
    guard waiting != new else { return false }
    waiting = new
    actions.changesStatus = true
    return true
  }

  private static func state(of kind: ProbeKind) -> WritableKeyPath<Run, ProbeState> {
    switch kind {
    case .startup: \.startup
    case .liveness: \.liveness
    case .readiness: \.readiness
    }
  }
}
