package import ControllerRuntime
internal import DequeModule
internal import KubeObject
internal import KubeSchema
internal import KubeTypes
internal import Kubelet
package import MetricTypes
internal import Timing

/// Many simulated nodes in one process, which share their watches, timers and a limit on requests.
///
/// It keeps nothing on disk. After a restart it resumes the pods from their status, as a machine that was
/// suspended would.
package struct SimulatedNodes: Component {
  /// The label that all simulated nodes have, with the value `true`.
  package static let label = WellKnownKey.simulated

  private enum Task: Sendable {
    case kubelet(node: Int, KubeletTask)
    case provisioner(SimulatedProvisioner.Task)
  }

  private enum TimerTarget: Sendable {
    case task(Task)
    case runtime(node: Int, podUID: String)
  }

  private static let nodeWatch = SubscriptionID(0)
  private static let podWatch = SubscriptionID(1)
  /// Their watches follow those two.
  private static let storageResources = [
    StorageClass.resource, PersistentVolumeClaim.resource, PersistentVolume.resource,
  ]
  /// Renewals of Leases neither count nor wait.
  private static let maxRequestsInFlight = 64
  private static let maxTimersAtOnce = 256

  private let settings: Settings
  private var nodes: [SimulatedNode]
  private var nodeIndexes: [String: Int] = [:]
  private var provisioner = SimulatedProvisioner()
  /// The provisioner's tasks that are queued or wait for a retry.
  private var queuedProvisions: Set<SimulatedProvisioner.Task> = []
  /// The pods, by UID, until the watches are known to be up to date. A stale list could lack an address in use.
  private var earlyPods: [String: Pod]? = [:]
  private var hasListedNodes = false
  private var hasListedPods = false
  private var timers = TimerQueue<TimerTarget>()
  private var queue = Deque<Task>()
  private var requests: [RequestID: Task] = [:]
  private var limitedRequests = 0
  private var sequence = 0
  private var outputs: [ComponentOutput] = []

  package init(_ settings: Settings) {
    let numbers = settings.firstIndex..<settings.firstIndex + settings.count
    precondition(numbers.allSatisfy(Settings.numbers.contains), "a node's number is out of range")
    self.settings = settings
    nodes = numbers.map {
      SimulatedNode(kubelet: settings.kubelet(number: $0), runtime: settings.runtime(number: $0))
    }
    for (index, node) in nodes.enumerated() { nodeIndexes[node.kubelet.name] = index }
  }

  package var deadline: Duration? { timers.nextDeadline }

  package var unreadyReasons: [String] {
    let missing = nodes.count { !$0.kubelet.isRegistered }
    return (earlyPods == nil ? [] : ["pods are not synced"])
      + (missing == 0 ? [] : ["\(missing) nodes are not registered"])
  }

  package func writeMetrics(into text: inout MetricText, at time: ComponentTime) {
    let gauges = [
      (
        "tern_simulated_nodes", "Simulated nodes that are registered.",
        nodes.count(where: \.kubelet.isRegistered)
      ),
      ("tern_simulated_pods", "Pods on the simulated nodes.", nodes.reduce(0) { $0 + $1.kubelet.podCount }),
      (
        "tern_simulated_queue_depth", "Nodes and pods that wait for their turn to send a request.",
        queue.count
      ),
    ]
    for (name, help, value) in gauges {
      text.family(name, .gauge, help)
      text.sample(name, "", Double(value))
    }
  }

  package mutating func handle(_ input: ComponentInput, at time: ComponentTime) -> [ComponentOutput] {
    switch input {
    case .started:
      for index in nodes.indices {
        deliver(.staticPods([]), to: index, at: time)
        deliver(.runtimeStatus(SimulatedRuntime.status), to: index, at: time)
      }
      subscribe()
    case .watch(Self.nodeWatch, let update): observeNodes(update, at: time)
    case .watch(Self.podWatch, let update): observePods(update, at: time)
    case .watch(let id, let update):
      for task in provisioner.observe(update, of: Self.storageResources[id.rawValue - 2])
      where queuedProvisions.insert(task).inserted {
        queue.append(.provisioner(task))
      }
    case .response(let id, let response): receive(response, to: id, at: time)
    case .timer: fireTimers(at: time)
    case .becameLeader, .lostLeadership: break
    }
    while limitedRequests < Self.maxRequestsInFlight, let task = queue.popFirst() {
      if send(task, at: time) { limitedRequests += 1 }
    }
    return exchange(&outputs, with: [])
  }

  // MARK: - Watches

  private mutating func subscribe() {
    // A field selector can name only one node.
    let only = nodes.count == 1 ? nodes[0].kubelet.name : nil
    var ownNodes = Subscription(Node.resource, fieldSelector: only.map { "metadata.name=\($0)" } ?? "")
    var pods = Subscription(
      Pod.resource, fieldSelector: only.map { "spec.nodeName=\($0)" } ?? "spec.nodeName!=")
    if nodes.count > 1 {
      ownNodes.nodeRange = [nodes[0].kubelet.name, nodes[nodes.count - 1].kubelet.name]
      pods.nodeRange = ownNodes.nodeRange
    }
    outputs += [.subscribe(Self.nodeWatch, ownNodes), .subscribe(Self.podWatch, pods)]
    guard settings.provisionsVolumes else { return }
    for (index, resource) in Self.storageResources.enumerated() {
      outputs.append(.subscribe(SubscriptionID(2 + index), Subscription(resource)))
    }
  }

  private mutating func observeNodes(_ update: WatchUpdate, at time: ComponentTime) {
    switch update {
    case .replace(let objects, _):
      var listed = [Node?](repeating: nil, count: nodes.count)
      for node in objects.map({ Node($0) }) {
        if let index = nodeIndexes[node.name] { listed[index] = node }
      }
      for (index, node) in listed.enumerated() {
        deliver(node.map { .node($0) } ?? .nodeNotListed, to: index, at: time)
      }
      if !hasListedNodes, hasListedPods { outputs.append(.synchronize(Self.podWatch)) }
      hasListedNodes = true
    case .put(let object):
      let node = Node(object)
      if let index = nodeIndexes[node.name] { deliver(.node(node), to: index, at: time) }
    case .remove(let object):
      if let index = nodeIndexes[Node(object).name] { deliver(.node(nil), to: index, at: time) }
    default:
      break
    }
  }

  private mutating func observePods(_ update: WatchUpdate, at time: ComponentTime) {
    switch update {
    case .replace(let objects, _):
      let pods = objects.map { Pod($0) }
      guard earlyPods != nil else { return deliver(all: pods, resuming: false, at: time) }
      earlyPods = Dictionary(pods.map { ($0.uid, $0) }) { $1 }
      if !hasListedPods, hasListedNodes { outputs.append(.synchronize(Self.podWatch)) }
      hasListedPods = true
    case .put(let object):
      let pod = Pod(object)
      earlyPods?[pod.uid] = pod
      guard earlyPods == nil else { return }
      if let index = nodeIndexes[pod.spec.nodeName] { deliver(.podChanged(pod), to: index, at: time) }
    case .remove(let object):
      let pod = Pod(object)
      earlyPods?[pod.uid] = nil
      guard earlyPods == nil else { return }
      if let index = nodeIndexes[pod.spec.nodeName] {
        deliver(.podRemoved(uid: pod.uid), to: index, at: time)
      }
    case .synchronized:
      guard let pods = earlyPods.take() else { return }
      deliver(all: pods.sorted { $0.key < $1.key }.map(\.value), resuming: true, at: time)
    default:
      break
    }
  }

  private mutating func deliver(all pods: [Pod], resuming: Bool, at time: ComponentTime) {
    var lists = [[Pod]](repeating: [], count: nodes.count)
    for pod in pods {
      if let index = nodeIndexes[pod.spec.nodeName] { lists[index].append(pod) }
    }
    for (index, pods) in lists.enumerated() {
      if resuming {
        let podCIDRs = nodes[index].kubelet.podCIDRs
        for pod in pods { nodes[index].runtime.resume(pod, podCIDRs: podCIDRs, at: time) }
        deliver(.runtimePods(nodes[index].runtime.inventory), to: index, at: time)
      }
      deliver(.pods(pods), to: index, at: time)
    }
  }

  // MARK: - Nodes

  private mutating func deliver(_ input: Kubelet.Input, to index: Int, at time: ComponentTime) {
    apply(nodes[index].handle(.kubelet(input), at: time), of: index, at: time)
  }

  private mutating func apply(_ effects: SimulatedNode.Effects, of index: Int, at time: ComponentTime) {
    for task in effects.kubelet.readyTasks {
      if task == .lease {
        _ = send(.kubelet(node: index, task), at: time)
      } else {
        queue.append(.kubelet(node: index, task))
      }
    }
    for (task, uptime) in effects.kubelet.timers {
      timers.insert(.task(.kubelet(node: index, task)), at: uptime)
    }
    for (uid, uptime) in effects.runtimeTimers {
      timers.insert(.runtime(node: index, podUID: uid), at: uptime)
    }
    outputs += effects.kubelet.events.map { .event($0) }
    outputs += effects.kubelet.logs.map { .log($0.level, "\(nodes[index].kubelet.name): \($0.message)") }
  }

  // MARK: - Requests and timers

  /// Returns whether the task had a request.
  private mutating func send(_ task: Task, at time: ComponentTime) -> Bool {
    let request: APIRequest?
    switch task {
    case .kubelet(let index, let task):
      request = nodes[index].kubelet.takeRequest(for: task, at: time)
    case .provisioner(let task):
      queuedProvisions.remove(task)
      request = provisioner.request(for: task)
    }
    guard let request else { return false }
    sequence += 1
    requests[RequestID(sequence)] = task
    outputs.append(.send(RequestID(sequence), request))
    return true
  }

  private mutating func receive(_ response: APIResponse, to id: RequestID, at time: ComponentTime) {
    switch requests.removeValue(forKey: id) {
    case .kubelet(let index, let task):
      if task != .lease { limitedRequests -= 1 }
      deliver(.response(task, response), to: index, at: time)
    case .provisioner(let task):
      limitedRequests -= 1
      // Another provisioner was faster, or the watch is about to tell what has changed.
      guard case .failure(let status) = response, status.code != 404, status.code != 409,
        queuedProvisions.insert(task).inserted
      else { return }
      outputs.append(.log(.warning, "the volume provisioner will retry a request: \(status.message)"))
      timers.insert(.task(.provisioner(task)), at: time.uptime + .seconds(2))
    case nil:
      assertionFailure("a response without a request")
    }
  }

  private mutating func fireTimers(at time: ComponentTime) {
    for _ in 0..<Self.maxTimersAtOnce {
      guard let timer = timers.popDue(at: time.uptime) else { return }
      switch timer.value {
      case .task(.kubelet(let index, let task)): deliver(.timer(task), to: index, at: time)
      case .task(let task): queue.append(task)
      case .runtime(let index, let uid):
        apply(nodes[index].handle(.runtimeTimer(podUID: uid), at: time), of: index, at: time)
      }
    }
  }
}
