internal import ControllerRuntime
internal import KubeHelpers
internal import KubeObject
internal import KubeTypes
internal import Kubelet

/// What each call does. The helpers return the call's error, if it has one.
extension SimulatedRuntime {
  /// A call that completes later adds itself to the pod's pending calls.
  mutating func perform(
    _ call: RuntimeCall, on pod: inout SimulatedPod, at time: ComponentTime, _ result: inout RuntimeResult
  ) {
    switch call.operation {
    case .inspect:
      break
    case .setUpVolumes:
      pod.hasVolumes = true
    case .tearDownVolumes:
      pod.hasVolumes = false
    case .runSandbox(let attempt, _, let podCIDRs):
      let ranges = call.pod.spec.hostNetwork ? [] : podCIDRs.isEmpty ? [ownRange] : podCIDRs
      result.error = runSandbox(of: &pod, attempt: attempt, ranges: ranges)
    case .stopSandbox(let id):
      guard id == pod.state.sandbox?.id else { return pod.kill(at: time) { $0.sandboxID == id } }
      stopSandbox(of: &pod, at: time)
    case .removeSandboxes:
      stopSandbox(of: &pod, at: time)
      pod.state = PodRuntimeState()
    case .findImage(let container), .pullImage(let container):
      Self.fetch(container.image, &result)
    case .createContainer(let container, let sandboxID, let attempt, _):
      result.error = Self.create(container, in: sandboxID, attempt: attempt, of: &pod)
    case .startContainer(let id):
      result.error = start(id, for: call, of: &pod, at: time)
    case .stopContainer(let id, let timeout):
      let steering = pod.steering
      pod.processes[id]?.stop(at: time.uptime, timeout: timeout, steering)
      pod.pendingCalls.append(SimulatedPod.PendingCall(call: call, instanceID: id))
    case .removeContainer(let id):
      pod.kill(at: time) { $0.id == id }
      pod.state.containers.removeAll { $0.id == id }
    case .resize(let instances):
      result.error = instances.first { pod.processes[$0.id] == nil }.map { Self.notRunning($0.id) }
    case .probe(let id, _, let probe):
      result.error = execute(probe.exec, in: id, of: &pod, at: time).error
    case .runHook(let id, _, let hook, let timeout):
      let (error, elapsed) = execute(hook.exec, in: id, of: &pod, at: time)
      result.error = error
      guard error == nil else { return }
      let duration = elapsed + .period(seconds: hook.sleep?.seconds ?? 0)
      pod.pendingCalls.append(
        SimulatedPod.PendingCall(
          call: call, instanceID: id, time: time.uptime + min(duration, timeout ?? duration)))
    }
  }

  // MARK: Sandboxes

  private mutating func runSandbox(of pod: inout SimulatedPod, attempt: Int, ranges: [CIDR]) -> String? {
    if let old = pod.state.sandbox, attempt <= old.attempt {
      return "the sandbox name of attempt \(attempt) is reserved for \(old.id)"
    }
    var allocated: [IPAddress] = []
    for range in ranges {
      guard let address = addresses.allocate(in: range, forPod: pod.pod.uid) else {
        addresses.release(allocated)
        return "no IP addresses available in range \(range.text)"
      }
      allocated.append(address)
    }
    addresses.release(pod.state.sandbox?.addresses ?? [])
    pod.state.sandbox = Sandbox(
      id: pod.sandboxID(attempt: attempt), attempt: attempt, isReady: true, addresses: allocated)
    return nil
  }

  private mutating func stopSandbox(of pod: inout SimulatedPod, at time: ComponentTime) {
    pod.kill(at: time)
    addresses.release(pod.state.sandbox?.addresses ?? [])
    pod.state.sandbox?.addresses = []
    pod.state.sandbox?.isReady = false
  }

  // MARK: Images and containers

  private static func fetch(_ reference: String, _ result: inout RuntimeResult) {
    let name = ImageName(reference)
    if !name.isWellFormed {
      (result.error, result.errorReason) = ("invalid reference format", .invalidImageName)
    } else if name.exists {
      result.image = RuntimeImage(id: "simulated://" + reference)
    } else if case .pullImage = result.call.operation {
      result.error = "\(reference): not found (a simulated node goes by the image's name)"
    }
  }

  private static func create(
    _ container: PodContainer, in sandboxID: String, attempt: Int, of pod: inout SimulatedPod
  ) -> String? {
    guard pod.state.sandbox?.id == sandboxID, pod.state.sandbox?.isReady == true else {
      return "sandbox \(sandboxID) is not running"
    }
    let new = pod.instance(
      of: container.name, image: container.spec.image, sandboxID: sandboxID, attempt: attempt)
    guard !pod.state.containers.contains(where: { $0.id == new.id }) else {
      return "the container name of attempt \(attempt) is reserved for \(new.id)"
    }
    let later = pod.state.containers.firstIndex { $0.name == new.name && $0.attempt > attempt }
    pod.state.containers.insert(new, at: later ?? pod.state.containers.endIndex)
    return nil
  }

  private mutating func start(
    _ id: String, for call: RuntimeCall, of pod: inout SimulatedPod, at time: ComponentTime
  ) -> String? {
    guard let index = pod.state.containers.firstIndex(where: { $0.id == id }),
      let container = PodContainer.all(of: call.pod).first(where: { $0.name == call.container })
    else { return "container \(id) not found" }
    let instance = pod.state.containers[index]
    guard instance.startedAt == nil, instance.exit == nil else { return "container \(id) was started before" }
    guard pod.state.sandbox?.id == instance.sandboxID, pod.state.sandbox?.isReady == true else {
      // containerd records a start that has failed as an exit.
      let error = "sandbox \(instance.sandboxID) is not running"
      pod.state.containers[index].exit = .init(
        code: 128, reason: "StartError", message: error, finishedAt: time.now)
      return error
    }
    pod.state.containers[index].startedAt = time.now
    pod.launch(index, container, nodeFiles: &files, at: time)
    return nil
  }

  /// Runs the command of a probe or a hook. Whatever is not understood succeeds, as do network requests.
  private mutating func execute(
    _ action: ExecAction?, in id: String, of pod: inout SimulatedPod, at time: ComponentTime
  ) -> (error: String?, elapsed: Duration) {
    guard let container = pod.processes[id]?.container.spec else { return (Self.notRunning(id), .zero) }
    guard let action else { return (nil, .zero) }
    let (outcome, elapsed) = pod.run(
      action.command, in: id, container, isProbe: true, nodeFiles: &files, at: time.uptime)
    guard case .exits(let code) = outcome, code != 0 else { return (nil, elapsed) }
    return ("the command exited with \(code)", elapsed)
  }

  private static func notRunning(_ id: String) -> String { "container \(id) is not running" }
}
