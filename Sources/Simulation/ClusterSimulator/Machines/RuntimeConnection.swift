internal import Bytes
internal import ControllerRuntime
internal import InMemoryCluster
internal import KubeTypes
internal import Kubelet
internal import SimulatedNodes
internal import VolumeManager

/// What lies between one kubelet process and its machine's runtime. It gives the guarantees of the actor
/// `ContainerRuntime`, and no more.
///
/// Each call gets one result, at any later time, and calls overtake each other. A result carries the pod as it was
/// last read, which never goes back in time but can be stale. For example, the runtime starts a container and then
/// stops: the kubelet gets an error, and a state in which the container has only been created.
final class RuntimeConnection {
  /// A change that no event announces is found by the next list, which comes this often.
  private static let relistInterval = 10.0
  private static let unreachable = "connection refused"

  unowned let machine: SimulatedMachine
  let volumes: VolumeConnection
  private var isOpen = true
  private var inputs: [Kubelet.Input] = []
  /// The pods as they were last read.
  private var records: [String: PodRuntimeState] = [:]
  /// The states that the kubelet has.
  private var delivered: [String: PodRuntimeState] = [:]

  init(_ machine: SimulatedMachine) {
    self.machine = machine
    volumes = VolumeConnection(machine)
  }

  func open() {
    inputs.append(.heldVolumes(volumes.held))
    volumes.open { [unowned self] in deliver($0) }
    readManifests()
    connect()
  }

  func close() {
    isOpen = false
    volumes.close()
  }

  func takeInputs() -> [Kubelet.Input] { exchange(&inputs, with: []) }

  func readManifests() { afterDelay { $0.deliver(.staticPods($0.machine.manifests)) } }

  // MARK: The runtime's status

  /// The status is delivered before the pods, so the kubelet can act on stale states in between.
  func connect() {
    afterDelay { connection in
      guard connection.machine.isRuntimeUp else { return connection.runtimeStopped(dropping: []) }
      for pod in connection.machine.runtime.inventory { connection.records[pod.uid] = pod.state }
      connection.deliver(.runtimeStatus(SimulatedRuntime.status))
      connection.afterDelay { $0.deliverPods() }
    }
  }

  private func deliverPods() {
    var pods = machine.runtime.inventory.map { pod in
      RuntimePod(uid: pod.uid, namespace: pod.namespace, name: pod.name, state: takeState(of: pod.uid))
    }
    // A pod's directory outlives what the runtime has of it.
    for uid in Set(machine.driver.records.compactMap(\.podUID)).subtracting(pods.map(\.uid)).sorted() {
      pods.append(RuntimePod(uid: uid, namespace: "default", name: "disk-user", state: PodRuntimeState()))
    }
    deliver(.runtimePods(pods))
  }

  func runtimeStopped(dropping calls: [RuntimeCall]) {
    var status = SimulatedRuntime.status
    status.runtimeProblem = Self.unreachable
    deliver(.runtimeStatus(status))
    for call in calls { fail(call, Self.unreachable) }
  }

  // MARK: Calls

  func submit(_ call: RuntimeCall) {
    machine.report(.submitted(call))
    machine.cluster.schedule(after: delay()) { [self, boots = machine.boots] in
      guard isOpen else {
        // The runtime may finish creating something after the kubelet that asked for it has died.
        if call.createsSomething, machine.isRuntimeUp, machine.boots == boots {
          machine.performOrphaned(call)
        }
        return
      }
      if call.needsRuntime, !machine.isRuntimeUp { return fail(call, Self.unreachable) }
      if isUnlucky() { return fail(call, "an injected error") }
      switch volumes.prepare(call) {
      case .done: machine.perform(call)
      case .failed(let message): fail(call, message)
      default:
        let result = RuntimeResult(
          call, error: "pending", errorReason: .volumesPending, state: PodRuntimeState())
        after(.seconds(1)) { $0.finish(result) }
      }
    }
  }

  /// Takes the runtime's response to a call.
  func complete(_ result: RuntimeResult) {
    var result = result
    if result.error == nil, result.call.operation.changesState, isUnlucky() {
      result.error = "deadline exceeded"
    }
    afterDelay { [result] in $0.finish(result) }
  }

  private func fail(_ call: RuntimeCall, _ error: String) {
    var result = RuntimeResult(call, error: error, state: PodRuntimeState())
    if case .probe = call.operation { result.errorReason = .probeError }
    afterDelay { [result] in $0.finish(result) }
  }

  private func finish(_ result: RuntimeResult) {
    var result = result
    let uid = result.call.podUID
    if result.call.operation.changesState, !read(uid) { result.error = result.error ?? "cannot read the pod" }
    result.state = takeState(of: uid)
    machine.report(.finished(result))
    deliver(.runtimeResult(result))
  }

  // MARK: States

  func noticeChange(of uid: String) {
    let isMissed = !machine.conditions.isHealthy && machine.random.chance(0.3)
    let wait =
      isMissed ? machine.random.duration(seconds: 0...Self.relistInterval) : delay() + .milliseconds(10)
    after(wait) { $0.report(uid) }
  }

  private func report(_ uid: String) {
    // All pods are read when the runtime is back.
    guard machine.isRuntimeUp else { return }
    guard read(uid) else { return after(.seconds(Self.relistInterval)) { $0.report(uid) } }
    let known = delivered[uid] ?? PodRuntimeState()
    let state = takeState(of: uid)
    if state != known { deliver(.runtimeChanged(podUID: uid, state)) }
  }

  /// Returns whether the pod could be read.
  private func read(_ uid: String) -> Bool {
    guard machine.isRuntimeUp, !isUnlucky() else { return false }
    records[uid] = machine.runtime.state(of: uid)
    return true
  }

  private func takeState(of uid: String) -> PodRuntimeState {
    delivered[uid] = records[uid]
    return records[uid] ?? PodRuntimeState()
  }

  private func deliver(_ input: Kubelet.Input) {
    inputs.append(input)
    machine.process.wake()
  }

  // MARK: Chance

  private func isUnlucky() -> Bool { machine.random.chance(machine.conditions.failureRate) }

  private func delay() -> Duration { machine.conditions.maxDelay * machine.random.unit() }

  private func afterDelay(_ action: @escaping (RuntimeConnection) -> Void) { after(delay(), action) }

  private func after(_ delay: Duration, _ action: @escaping (RuntimeConnection) -> Void) {
    machine.cluster.schedule(after: delay) { [self] in if isOpen { action(self) } }
  }
}

extension RuntimeCall {
  fileprivate var needsRuntime: Bool {
    switch operation {
    case .setUpVolumes, .tearDownVolumes: false
    case .probe(_, _, let probe): probe.exec != nil
    case .runHook(_, _, let hook, _): hook.exec != nil
    default: true
    }
  }

  fileprivate var createsSomething: Bool {
    switch operation {
    case .runSandbox, .createContainer: true
    default: false
    }
  }
}
