import ControllerRuntime
import DeviceAllocation
import InMemoryCluster
import KubeObject
import KubeSchema
import KubeTypes
import Kubelet
import Testing

/// The kubelet of a real node over a scripted runtime, in a cluster with nothing else.
final class RealNode {
  /// What outlives the kubelet's process.
  final class Machine: @unchecked Sendable {
    var runtime = ScriptedRuntime()
    var status = RuntimeStatus(name: "scripted", version: "1")
    var manifests: [Pod] = []
    var deviceCheckpoint = DeviceCheckpoint()
    var driver = ScriptedDriver()
    var reachesAPI = true
    /// Calls of these operations get no result.
    var hangs: Set<String> = []
    var calls: [RuntimeCall] = []
    var events: [RecordedEvent] = []
    var reclaims = 0
    var unmounts: [String] = []
    /// Those of the next kubelet that starts.
    var settings = Kubelet.Settings()
    var inbox: [Kubelet.Input] = []
    var localPods: [Pod] = []
    var hasShutDown = false
  }

  private struct Host: Component {
    let machine: Machine
    var kubelet: Kubelet
    var timers: [(task: KubeletTask, uptime: Duration)] = []
    var requests: [KubeletTask] = []
    var uptime = Duration.zero

    var deadline: Duration? { machine.inbox.isEmpty ? timers.map(\.uptime).min() : uptime }

    mutating func handle(_ input: ComponentInput, at time: ComponentTime) -> [ComponentOutput] {
      var (inputs, outputs) = (exchange(&machine.inbox, with: []), [ComponentOutput]())
      uptime = time.uptime
      if case .started = input, machine.reachesAPI {
        outputs = [
          .subscribe(SubscriptionID(0), Subscription(Node.resource, fieldSelector: "metadata.name=node-1")),
          .subscribe(SubscriptionID(1), Subscription(Pod.resource, fieldSelector: "spec.nodeName=node-1")),
        ]
      }
      inputs += translate(input, at: time)
      var ready: [KubeletTask] = []
      while !inputs.isEmpty {
        var effects = KubeletEffects()
        kubelet.handle(inputs.removeFirst(), at: time, &effects)
        machine.calls += effects.calls
        machine.events += effects.events
        machine.reclaims += effects.reclaimImages ? 1 : 0
        machine.unmounts += effects.unmounts
        timers += effects.timers
        ready += effects.readyTasks
        inputs += effects.devices.map { .devices(perform($0)) }
        inputs += effects.claims.map { .claims(machine.driver.perform($0)) }
        for call in effects.calls where !machine.hangs.contains(call.name) {
          inputs.append(.runtimeResult(machine.runtime.perform(call, now: time.now)))
        }
      }
      for task in ready {
        guard let request = kubelet.takeRequest(for: task, at: time) else { continue }
        outputs.append(.send(RequestID(requests.count), request))
        requests.append(task)
      }
      machine.hasShutDown = kubelet.hasShutDown
      if !machine.reachesAPI { machine.localPods = kubelet.pods }
      return outputs
    }

    private func perform(_ effect: DeviceManager.Effect) -> DeviceManager.Input {
      switch effect {
      case .call(let call): return .result(call, .allocated([]))
      case .save(let checkpoint):
        machine.deviceCheckpoint = checkpoint
        return .saved(error: nil)
      }
    }

    private mutating func translate(_ input: ComponentInput, at time: ComponentTime) -> [Kubelet.Input] {
      switch input {
      case .started:
        let pods = machine.runtime.pods.sorted { $0.key < $1.key }.map(\.value)
        return [
          .claims(.restored(machine.driver.checkpoint)), .claims(.drivers(machine.driver.names)),
          .devices(.restored(machine.deviceCheckpoint)), .staticPods(machine.manifests),
          .runtimeStatus(machine.status), .runtimePods(pods),
        ]
      case .watch(SubscriptionID(0), .replace(let objects, _)): return [.node(objects.first.map { Node($0) })]
      case .watch(SubscriptionID(0), .put(let object)): return [.node(Node(object))]
      case .watch(SubscriptionID(1), .replace(let objects, _)): return [.pods(objects.map { Pod($0) })]
      case .watch(SubscriptionID(1), .put(let object)): return [.podChanged(Pod(object))]
      case .watch(SubscriptionID(1), .remove(let object)): return [.podRemoved(uid: Pod(object).uid)]
      case .response(let id, let response): return [.response(requests[id.rawValue], response)]
      case .timer:
        defer { timers.removeAll { $0.uptime <= time.uptime } }
        return timers.filter { $0.uptime <= time.uptime }.map { .timer($0.task) }
      default: return []
      }
    }
  }

  let cluster: InMemoryCluster
  let machine = Machine()
  private var process: HostedProcess?

  init(
    as identity: Identity = .administrator, in cluster: InMemoryCluster? = nil,
    _ configure: (inout NodeDescription, Machine) throws -> Void = { _, _ in }
  ) throws {
    var description = NodeDescription(name: "node-1", address: IPAddress(.v4, 0xc000_0201))
    description.capacity = ["cpu": Quantity(2), "memory": Quantity(4 << 30), "pods": Quantity(10)]
    try configure(&description, machine)
    machine.settings.leaseDuration = .seconds(4000)
    self.cluster = try cluster ?? InMemoryCluster(seed: 1)
    process = self.cluster.start("kubelet", as: identity) { [machine, description] in
      Host(machine: machine, kubelet: Kubelet(description, settings: machine.settings))
    }
    try advance(0)
  }

  static func manifest(
    _ name: String = "web", image: String = "app", container: String = "", spec: String = ""
  )
    -> String
  {
    """
    apiVersion: v1
    kind: Pod
    metadata: {name: \(name)}
    spec:
      {nodeName: node-1, automountServiceAccountToken: false,
       containers: [{name: main, image: \(image), imagePullPolicy: IfNotPresent, \(container)}], \(spec)}
    """
  }

  /// `container` and `spec` are entries of YAML flow mappings.
  func add(_ name: String = "web", image: String = "app", container: String = "", spec: String = "") throws {
    try cluster.apply(Self.manifest(name, image: image, container: container, spec: spec))
    try advance(0)
  }

  func advance(_ seconds: Double) throws { try cluster.advance(by: .seconds(seconds)) }

  func deliver(_ input: Kubelet.Input) throws {
    machine.inbox.append(input)
    // Any change of the Node wakes the host.
    _ = try cluster.update(Node.self, "node-1") { $0.metadata.labels["wake"] = $0.resourceVersion }
    try advance(0)
  }

  func restart(_ meanwhile: () throws -> Void = {}) throws {
    process?.kill()
    try meanwhile()
    machine.calls = []
    process?.restart()
    try advance(0)
  }

  /// Lets the newest instance of a pod exit.
  func exit(_ name: String = "web", code: Int, message: String = "") throws {
    let uid = try pod(name).uid
    var state = try #require(machine.runtime.pods[uid]?.state)
    state.containers[state.containers.count - 1].exit = .init(
      code: code, message: message, finishedAt: cluster.now)
    machine.runtime.pods[uid]?.state = state
    try deliver(.runtimeChanged(podUID: uid, state))
  }

  /// The operations that were called since this was last asked.
  func takeCalls() -> [String] { exchange(&machine.calls, with: []).map(\.name) }

  var reasons: [String] { machine.events.map(\.reason) }

  func pod(_ name: String = "web") throws -> Pod { try #require(cluster.get(Pod.self, name)) }

  func main(_ name: String = "web") throws -> ContainerStatus {
    try #require(pod(name).status.containerStatuses.first)
  }

  func node() throws -> Node { try #require(cluster.get(Node.self, "node-1")) }

  func condition(_ type: String) throws -> ConditionStatus? {
    try node().status.conditions.first { $0.type == type }?.status
  }
}
