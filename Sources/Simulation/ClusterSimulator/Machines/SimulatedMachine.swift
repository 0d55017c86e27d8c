internal import Bytes
internal import ControllerRuntime
internal import InMemoryCluster
internal import KubeObject
internal import KubeTypes
internal import Kubelet
internal import SimulatedNodes
internal import VolumeManager

/// One node: a kubelet, and the runtime, the static pod manifests and the clock that outlive it.
///
/// Invariant: `connection` is set exactly while the kubelet runs.
final class SimulatedMachine {
  let name: String
  unowned let cluster: InMemoryCluster
  private(set) var runtime: SimulatedRuntime
  /// Containers run on while the runtime's daemon is down.
  private(set) var isRuntimeUp = true
  var conditions = RuntimeConditions()
  var driver = SimulatedDriver()
  var driverConditions = DriverConditions() { didSet { connection?.volumes.observeDriver() } }
  /// An administrator vouches that it stays off.
  var isOutOfService = false
  /// How far the wall clock is ahead of the cluster's. The kubelet and the runtime both read it.
  var clockOffsetSeconds: Int64 = 0 { didSet { hasSteppedClock = true } }
  private(set) var hasSteppedClock = false
  var manifests: [Pod] = [] { didSet { connection?.readManifests() } }
  var random: SplitMix64
  private var connection: RuntimeConnection?
  private let settings: SimulatedNodes.Settings
  private let onEvent: (MachineEvent, SimulatedMachine) -> Void

  /// The kubelet starts when this is first used.
  private(set) lazy var process: HostedProcess = cluster.start(name, as: .administrator) { [unowned self] in
    _ = runtime.dropPendingCalls()
    let connection = RuntimeConnection(self)
    self.connection = connection
    return ConnectedKubelet(settings.kubelet(number: settings.firstIndex), connection)
  }

  init(
    _ settings: SimulatedNodes.Settings, in cluster: InMemoryCluster, random: SplitMix64,
    onEvent: @escaping (MachineEvent, SimulatedMachine) -> Void
  ) {
    self.settings = settings
    self.cluster = cluster
    self.random = random
    self.onEvent = onEvent
    name = "\(settings.namePrefix)\(settings.firstIndex)"
    runtime = settings.runtime(number: settings.firstIndex)
  }

  var time: ComponentTime {
    ComponentTime(now: cluster.now.adding(seconds: clockOffsetSeconds), uptime: cluster.uptime)
  }

  /// How often the machine has lost power. No call survives that.
  private(set) var boots = 0

  func report(_ event: MachineEvent) { onEvent(event, self) }

  // MARK: Processes

  func stopKubelet() {
    connection?.close()
    connection = nil
    process.kill()
  }

  func startKubelet() {
    guard !isOutOfService else { return }
    stopKubelet()
    process.restart()
  }

  func stopRuntime() {
    isRuntimeUp = false
    connection?.runtimeStopped(dropping: runtime.dropPendingCalls())
  }

  func startRuntime() {
    isRuntimeUp = true
    connection?.connect()
  }

  func powerOff(losesState: Bool) {
    stopKubelet()
    boots += 1
    driver.powerOff()
    runtime.powerOff(losesState: losesState, at: time)
    for pod in runtime.inventory { report(losesState ? .lost(podUID: pod.uid) : .changed(podUID: pod.uid)) }
  }

  // MARK: Volumes

  func observe(_ node: Node?) { connection?.volumes.observe(node) }

  func endVolumeCall(_ call: VolumeCall, takesEffect: Bool) {
    let problem = driver.end(call, takesEffect: takesEffect)
    if takesEffect { report(.driverActed(call, problem: problem)) }
  }

  // MARK: The runtime

  /// Performs a call of a kubelet that has died. Its successor does not get the result.
  func performOrphaned(_ call: RuntimeCall) {
    let connection = self.connection.take()
    perform(call)
    self.connection = connection
    connection?.noticeChange(of: call.podUID)
  }

  func perform(_ call: RuntimeCall) {
    let before = runtime.state(of: call.podUID)
    change(call.podUID) { runtime, time, effects in
      runtime.perform(call, at: time, &effects)
      // The kubelet's copy of the pod can lack the newest annotations.
      if case .runSandbox = call.operation, let pod = cluster.get(Pod.self, call.pod.key),
        pod.uid == call.podUID
      {
        runtime.update(pod, at: time, &effects)
      }
    }
    report(.performed(call, before: before))
  }

  func steer(_ pod: Pod) { change(pod.uid) { $0.update(pod, at: $1, &$2) } }

  func killContainer(_ id: String, of uid: String) {
    change(uid) { $0.killContainer(id, of: uid, at: $1, &$2) }
  }

  func killSandbox(of uid: String) { change(uid) { $0.killSandbox(of: uid, at: $1, &$2) } }

  private func change(
    _ uid: String, _ body: (inout SimulatedRuntime, ComponentTime, inout SimulatedRuntime.Effects) -> Void
  ) {
    let before = runtime.state(of: uid)
    var effects = SimulatedRuntime.Effects()
    body(&runtime, time, &effects)
    for (uid, uptime) in effects.timers {
      cluster.schedule(after: uptime - cluster.uptime) { [self] in change(uid) { $0.wake(uid, at: $1, &$2) } }
    }
    for case .runtimeResult(let result) in effects.inputs { connection?.complete(result) }
    guard runtime.state(of: uid) != before else { return }
    report(.changed(podUID: uid))
    connection?.noticeChange(of: uid)
  }
}
