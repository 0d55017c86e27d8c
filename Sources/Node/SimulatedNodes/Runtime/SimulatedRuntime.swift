internal import ControllerRuntime
internal import KubeHelpers
internal import KubeObject
internal import KubeTypes
internal import Kubelet

/// The container runtime of one node, in memory. `docs/internals/nodes.md` has the rules that its containers follow.
///
/// Invariant: no two sandboxes have the same address.
struct SimulatedRuntime: Sendable {
  struct Effects {
    var inputs: [Kubelet.Input] = []
    var timers: [(podUID: String, uptime: Duration)] = []
  }

  /// Where pods get their addresses while the node has no pod CIDR.
  private let ownRange: CIDR
  private var pods: [String: SimulatedPod] = [:]
  private var addresses = AddressPool()
  private var files = SimulatedFiles()

  init(ownRange: CIDR) { self.ownRange = ownRange }

  /// Takes over a pod that an earlier process ran. All of them must be resumed before any call is performed, or
  /// a new pod could get the address of one.
  mutating func resume(_ pod: Pod, podCIDRs: [CIDR], at time: ComponentTime) {
    guard !pod.isTerminal, !pod.status.podIP.isEmpty, pods[pod.uid] == nil else { return }
    let reported = pod.spec.hostNetwork ? [] : pod.status.podIPs.compactMap { IPAddress($0.ip) }
    // A Node that was created anew has another range, and the old one may be another node's by now.
    let kept = reported.filter { address in
      (podCIDRs + [ownRange]).contains { $0.contains(address) } && addresses.reserve(address)
    }
    var resumed = SimulatedPod(pod)
    let sandbox = Sandbox(
      id: resumed.sandboxID(attempt: 0), attempt: 0, isReady: kept == reported, addresses: kept)
    resumed.restoreContainers(in: sandbox, nodeFiles: &files, at: time)
    pods[pod.uid] = resumed
  }

  /// Changed annotations take effect at once.
  mutating func update(_ pod: Pod, at time: ComponentTime, _ effects: inout Effects) {
    if pods[pod.uid]?.update(pod) == true { wake(pod.uid, at: time, &effects) }
  }

  mutating func wake(_ uid: String, at time: ComponentTime, _ effects: inout Effects) {
    guard var pod = pods.removeValue(forKey: uid) else { return }
    let before = pod.state
    advance(&pod, at: time, &effects)
    if pod.state != before { effects.inputs.append(.runtimeChanged(podUID: uid, pod.state)) }
    pods[uid] = pod
  }

  mutating func perform(_ call: RuntimeCall, at time: ComponentTime, _ effects: inout Effects) {
    var found = pods.removeValue(forKey: call.podUID)
    if case .runSandbox = call.operation { found = found ?? SimulatedPod(call.pod) }
    guard var pod = found else {
      return effects.inputs.append(.runtimeResult(RuntimeResult(call, state: PodRuntimeState())))
    }
    let pendingCount = pod.pendingCalls.count
    let error = perform(call, on: &pod, at: time)
    let isComplete = pod.pendingCalls.count == pendingCount
    advance(&pod, at: time, &effects)
    // A call that is still pending may have changed the state too, by letting an exit happen that was due.
    effects.inputs.append(
      isComplete
        ? .runtimeResult(RuntimeResult(call, error: error, state: pod.state))
        : .runtimeChanged(podUID: call.podUID, pod.state))
    if pod.state.sandbox != nil { pods[call.podUID] = pod }
  }

  private func advance(_ pod: inout SimulatedPod, at time: ComponentTime, _ effects: inout Effects) {
    let (completed, next) = pod.advance(to: time)
    effects.inputs += completed.map { .runtimeResult(RuntimeResult($0, state: pod.state)) }
    if let set = pod.wakeTime, set <= time.uptime { pod.wakeTime = nil }
    guard let next = next.map({ min($0, time.uptime + KubeletEffects.timerHorizon) }),
      pod.wakeTime.map({ next < $0 }) ?? true
    else { return }
    pod.wakeTime = next
    effects.timers.append((pod.pod.uid, next))
  }

  /// Returns the error, if there is one.
  private mutating func perform(_ call: RuntimeCall, on pod: inout SimulatedPod, at time: ComponentTime)
    -> String?
  {
    switch call.operation {
    case .inspect, .setUpVolumes, .tearDownVolumes, .findImage, .resize:
      break
    case .runSandbox(let attempt, _, let podCIDRs):
      return runSandbox(
        of: &pod, attempt: attempt,
        ranges: call.pod.spec.hostNetwork ? [] : podCIDRs.isEmpty ? [ownRange] : podCIDRs)
    case .stopSandbox, .removeSandboxes:
      for index in pod.state.containers.indices where pod.state.containers[index].isRunning {
        pod.state.containers[index].exit = ContainerInstance.Exit(
          code: SimulatedProcess.killed, finishedAt: time.now)
      }
      pod.processes = [:]
      addresses.release(pod.state.sandbox?.addresses ?? [])
      pod.state.sandbox?.addresses = []
      pod.state.sandbox?.isReady = false
      if case .removeSandboxes = call.operation { pod.state = PodRuntimeState() }
    case .pullImage(let container):
      return ImageName(container.image).pullError
    case .createContainer(let container, let sandboxID, let attempt, _):
      pod.state.containers.append(
        pod.instance(of: container.name, image: container.spec.image, sandboxID: sandboxID, attempt: attempt))
    case .startContainer(let id):
      guard let index = pod.state.containers.firstIndex(where: { $0.id == id }),
        let container = PodContainer.all(of: pod.pod).first(where: { $0.name == call.container })
      else { return "container \(id) not found" }
      pod.state.containers[index].startedAt = time.now
      pod.launch(index, container, nodeFiles: &files, at: time)
    case .stopContainer(let id, let timeout):
      let steering = pod.steering
      pod.processes[id]?.stop(at: time.uptime, timeout: timeout, steering)
      pod.pendingCalls.append(SimulatedPod.PendingCall(call: call, instanceID: id))
    case .removeContainer(let id):
      pod.state.containers.removeAll { $0.id == id && !$0.isRunning }
    case .probe(let id, _, let probe):
      return execute(probe.exec, in: id, of: &pod, at: time).error
    case .runHook(let id, _, let hook, let timeout):
      let (error, elapsed) = execute(hook.exec, in: id, of: &pod, at: time)
      if let error { return error }
      let duration = elapsed + .period(seconds: hook.sleep?.seconds ?? 0)
      pod.pendingCalls.append(
        SimulatedPod.PendingCall(
          call: call, instanceID: id, time: time.uptime + min(duration, timeout ?? duration)))
    }
    return nil
  }

  private mutating func runSandbox(of pod: inout SimulatedPod, attempt: Int, ranges: [CIDR]) -> String? {
    var allocated: [IPAddress] = []
    for range in ranges {
      guard let address = addresses.allocate(in: range, forPod: pod.pod.uid) else {
        addresses.release(allocated)
        return "no IP addresses available in range \(range.text)"
      }
      allocated.append(address)
    }
    pod.state.sandbox = Sandbox(
      id: pod.sandboxID(attempt: attempt), attempt: attempt, isReady: true, addresses: allocated)
    return nil
  }

  /// Runs the command of a probe or a hook. Whatever is not understood succeeds, as do network requests.
  private mutating func execute(
    _ action: ExecAction?, in id: String, of pod: inout SimulatedPod, at time: ComponentTime
  ) -> (error: String?, elapsed: Duration) {
    guard let action, let container = pod.processes[id]?.container.spec else { return (nil, .zero) }
    let (outcome, elapsed) = pod.run(
      action.command, in: id, container, isProbe: true, nodeFiles: &files, at: time.uptime)
    guard case .exits(let code) = outcome, code != 0 else { return (nil, elapsed) }
    return ("the command exited with \(code)", elapsed)
  }
}
