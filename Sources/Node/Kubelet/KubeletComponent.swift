package import ControllerRuntime
internal import DequeModule
package import DeviceAllocation
package import KubeObject
internal import KubeTypes
package import MetricTypes
internal import Timing

/// One kubelet with its watches, requests and timers. What it wants of the container runtime leaves as effects.
package struct KubeletComponent: HostedComponent {
  package enum Effect: Sendable {
    case call(RuntimeCall)
    case reclaimImages
    case podCIDRs([CIDR])
    case unmount(podUID: String)
    case devices(DeviceManager.Effect)
    case claims(ClaimManager.Effect)
  }

  static let nodeWatch = SubscriptionID(0)
  static let podWatch = SubscriptionID(1)
  /// Renewals of the Lease neither count nor wait.
  static let maxRequestsInFlight = 16

  package private(set) var kubelet: Kubelet
  private var timers = TimerQueue<KubeletTask>()
  private var queue = Deque<KubeletTask>()
  private var requests: [RequestID: KubeletTask] = [:]
  private var sequence = 0
  private var effects: [Effect] = []
  private var runtimeErrors = 0
  private var series = KubeletSeries()

  package init(_ kubelet: Kubelet) { self.kubelet = kubelet }

  package var deadline: Duration? { timers.nextDeadline }

  package mutating func takeEffects() -> [Effect] { exchange(&effects, with: []) }

  package mutating func handle(_ input: ComponentInput, at time: ComponentTime) -> [ComponentOutput] {
    switch input {
    case .started:
      return [
        .subscribe(
          Self.nodeWatch, Subscription(Node.resource, fieldSelector: "metadata.name=\(kubelet.name)")),
        .subscribe(Self.podWatch, Subscription(Pod.resource, fieldSelector: "spec.nodeName=\(kubelet.name)")),
      ]
    case .watch(let id, let update):
      let input = id == Self.nodeWatch ? Self.nodeInput(update) : Self.podInput(update)
      return input.map { deliver($0, at: time) } ?? []
    case .response(let id, let response):
      guard let task = requests.removeValue(forKey: id) else {
        preconditionFailure("a response without a request")
      }
      return deliver(.response(task, response), at: time)
    case .timer:
      var due: [KubeletTask] = []
      while let timer = timers.popDue(at: time.uptime) { due.append(timer.value) }
      return due.flatMap { deliver(.timer($0), at: time) }
    case .becameLeader, .lostLeadership:
      return []
    }
  }

  package mutating func deliver(_ input: Kubelet.Input, at time: ComponentTime) -> [ComponentOutput] {
    if case .runtimeResult(let result) = input, result.error != nil, result.errorReason != .volumesPending {
      runtimeErrors += 1
    }
    var decided = KubeletEffects()
    kubelet.handle(input, at: time, &decided)
    if let ranges = decided.podCIDRs { effects.append(.podCIDRs(ranges)) }
    effects += decided.calls.map { .call($0) } + (decided.reclaimImages ? [.reclaimImages] : [])
    effects += decided.devices.map { .devices($0) }
    effects += decided.claims.map { .claims($0) }
    effects += decided.unmounts.map { .unmount(podUID: $0) }
    for observation in decided.observations { series.record(observation) }
    for (task, uptime) in decided.timers { timers.insert(task, at: uptime) }
    var outputs: [ComponentOutput] = decided.events.map { .event($0) }
    outputs += decided.logs.map { .log($0.level, $0.message) }
    for task in decided.readyTasks {
      if task == .lease { outputs += send(task, at: time) } else { queue.append(task) }
    }
    while requests.values.count(where: { $0 != .lease }) < Self.maxRequestsInFlight,
      let task = queue.popFirst()
    {
      outputs += send(task, at: time)
    }
    return outputs
  }

  package func writeMetrics(into text: inout MetricText, at time: ComponentTime) {
    let running = kubelet.entries.values.filter { !$0.worker.isRemoved }.map { entry in
      entry.worker.containers.count { $0.isRunning && $0.container.role != .ephemeral }
    }
    text.family("kubelet_node_name", .gauge, "The node's name. Always 1.")
    text.sample("kubelet_node_name", "node=\"\(MetricText.escaped(kubelet.name))\"", 1)
    text.family("kubelet_running_pods", .gauge, "Pods with a running container.")
    text.sample("kubelet_running_pods", "", Double(running.count { $0 > 0 }))
    text.family("kubelet_running_containers", .gauge, "Containers that are running.")
    text.sample("kubelet_running_containers", "container_state=\"running\"", Double(running.reduce(0, +)))
    let failures = "tern_kubelet_runtime_call_failures_total"
    text.family(failures, .counter, "Operations on pods and containers that failed, probes included.")
    text.sample(failures, "", Double(runtimeErrors))
    series.write(into: &text)
    kubelet.devices.writeMetrics(into: &text)
  }

  private mutating func send(_ task: KubeletTask, at time: ComponentTime) -> [ComponentOutput] {
    guard let request = kubelet.takeRequest(for: task, at: time) else { return [] }
    sequence += 1
    requests[RequestID(sequence)] = task
    return [.send(RequestID(sequence), request)]
  }

  private static func nodeInput(_ update: WatchUpdate) -> Kubelet.Input? {
    switch update {
    case .replace(let objects, _): objects.first.map { .node(Node($0)) } ?? .nodeNotListed
    case .put(let object): .node(Node(object))
    case .remove: .node(nil)
    default: nil
    }
  }

  private static func podInput(_ update: WatchUpdate) -> Kubelet.Input? {
    switch update {
    case .replace(let objects, _): .pods(objects.map { Pod($0) })
    case .put(let object): .podChanged(Pod(object))
    case .remove(let object): .podRemoved(uid: Pod(object).uid)
    default: nil
    }
  }
}
