/// Decides which container gets which devices of the node's device plugins (KEP-3573), and which CPUs, without I/O.
///
/// Invariants:
/// - a device or an exclusive CPU belongs to at most one pod, until that pod's last container has stopped;
/// - a container is created with devices only after a checkpoint with them is on disk;
/// - at most one call is in flight for each resource, and at most one checkpoint is being saved.
package struct DeviceManager: Sendable {
  package enum Input: Sendable {
    /// It comes before all other inputs and pods.
    case restored(DeviceCheckpoint)
    case listed(resource: String, DeviceList, hasPreferences: Bool)
    case disconnected(resource: String)
    case result(PluginCall, PluginCall.Result)
    case saved(error: String?)
    case timer
  }

  /// What the host is to do.
  package enum Effect: Equatable, Sendable {
    case call(PluginCall)
    /// One `.saved` follows. After an error the next attempt is made at once, so the host delays that answer.
    case save(DeviceCheckpoint)
  }

  package enum Output: Equatable, Sendable {
    case effect(Effect)
    /// `.timer` is due at this uptime.
    case wake(Duration)
    case capacityChanged
    /// The pod may start now, or the health of its devices may have changed.
    case podChanged(uid: String)
    /// The reason why the pod lacks devices. Each is given once.
    case podWarned(uid: String, String)
    /// The pod cannot have its devices, and must not start.
    case podFailed(uid: String, String)
    /// The CPU policy or the topology policy does not admit the pod.
    case podRejected(uid: String, PodRejection)
  }

  struct Resource: Sendable {
    enum State: Equatable, Sendable {
      /// The checkpoint or the Node names it, and its plugin has until this uptime to register again.
      case awaited(until: Duration)
      case served(hasPreferences: Bool)
      case disconnected(until: Duration)
      /// It is known until the Node shows that it has no capacity, and no pod has its devices.
      case expired
    }

    var state: State
    var list = DeviceList()
    var hasCallInFlight = false

    var isServed: Bool { if case .served = state { true } else { false } }
  }

  /// One pod's devices.
  struct Claim: Sendable {
    enum Phase: Sendable {
      /// Only the checkpoint knows the pod so far.
      case recorded
      case starting
      case started
      /// It was running when this kubelet started, so it has devices whether or not they are recorded.
      case inherited
      /// It gets no more, and its devices are about to be free.
      case leaving

      /// Whether what the pod holds is worth waiting for.
      var mayLeave: Bool { self == .leaving || self == .recorded }
    }

    var phase: Phase
    /// As `namespace/name`.
    var name = ""
    var requests: [DeviceRequest] = []
    var assignments: [DeviceAssignment] = []
    /// The exclusive CPUs, and the NUMA nodes that the topology policy has chosen. Both are by container.
    var cpus: [String: Set<Int>] = [:]
    var nodes: [String: NUMANodes] = [:]
    /// The requests that have yet to be met or confirmed. Those of resources without a plugin stay here.
    var pending: [DeviceRequest] = []
    /// The requests that have failed after the pod's start, with the causes. Their containers are not created.
    var refusals: [(request: DeviceRequest, cause: String)] = []
    var initializers: Set<String> = []
    /// The first version of the checkpoint that has all its assignments.
    var version = 0
    var warning: String?
  }

  /// For how long a resource keeps its capacity after its plugin has gone, and pods wait for that plugin.
  package static let gracePeriod = Duration.seconds(300)

  package let cpuPolicy: CPUPolicy?
  let topologyPolicy: TopologyPolicy?
  var resources: [String: Resource] = [:]
  /// By pod UID.
  var claims: [String: Claim] = [:]
  /// The pods that are starting or have pending requests, in the order of their admission.
  var queue: [String] = []
  var outputs: [Output] = []
  /// Counts the changes to what the checkpoint holds.
  var version = 0
  var savedVersion = 0
  private var versionInFlight: Int?
  var saveError: String?
  var recovery = Recovery()
  package internal(set) var hasSeenNode = false
  package internal(set) var counts = PlacementCounts()

  package init(cpuPolicy: CPUPolicy? = nil, topologyPolicy: TopologyPolicy? = nil) {
    self.cpuPolicy = cpuPolicy
    self.topologyPolicy = topologyPolicy
  }

  /// It has neither resources nor outputs, as on most nodes.
  package var isIdle: Bool { resources.isEmpty && outputs.isEmpty }

  package mutating func takeOutputs() -> [Output] { exchange(&outputs, with: []) }

  package mutating func handle(_ input: Input, at uptime: Duration) {
    switch input {
    case .restored(let checkpoint):
      restore(checkpoint, until: uptime + Self.gracePeriod)
      restoreCPUs(from: checkpoint.cpus)
    case .listed(let name, let list, let hasPreferences):
      if resources[name]?.list.healthyIDs != list.healthyIDs { version += 1 }
      change(name, to: .served(hasPreferences: hasPreferences))
      resources[name]?.list = list
    case .disconnected(let name):
      // A plugin that keeps crashing before its first list must not renew the grace period.
      guard resources[name]?.isServed == true else { break }
      change(name, to: .disconnected(until: uptime + Self.gracePeriod))
      outputs.append(.wake(uptime + Self.gracePeriod))
    case .result(let call, let result):
      receive(result, of: call)
    case .saved(let error):
      guard let written = versionInFlight.take() else { preconditionFailure("no checkpoint was being saved") }
      saveError = error
      if error == nil { savedVersion = written }
    case .timer:
      if let deadline = recovery.nodeDeadline, deadline <= uptime { recovery.nodeDeadline = nil }
      expireResources(at: uptime)
    }
    advance()
  }

  // MARK: - Pods

  /// Takes a pod that has been admitted. Unless it `isRunning`, it has to wait for `mayStart`.
  package mutating func add(podUID uid: String, name: String, requests: [DeviceRequest], isRunning: Bool) {
    var claim = claims[uid] ?? Claim(phase: .recorded)
    if claim.phase == .recorded { counts.admissionRequests += 1 }
    let wasUnknown = recovery.unknownPods.removeValue(forKey: uid) != nil
    // A pod can be resized while the CPU policy is off, and then no longer qualify for its recorded CPUs.
    let pinned = Set(requests.filter(\.isForCPUs).map(\.container))
    if claim.phase == .recorded, !pinned.isSuperset(of: claim.cpus.keys) {
      if requests.isEmpty { return release(podUID: uid) }
      claim.cpus = claim.cpus.filter { pinned.contains($0.key) }
      version += 1
    }
    guard claim.phase == .recorded, !requests.isEmpty else {
      if wasUnknown { advance() }
      return
    }
    (claim.phase, claim.name) = (isRunning ? .inherited : .starting, name)
    claim.initializers = Set(requests.filter(\.isInitializer).map(\.container))
    let recorded = Set(claim.assignments.map { [$0.container, $0.resource] })
    claim.pending = requests.filter { !isRunning || !recorded.contains([$0.container, $0.resource]) }
    claim.requests = requests
    claims[uid] = claim
    adoptCPUs(of: uid)
    queue.append(uid)
    outputs.append(.podChanged(uid: uid))
    advance()
  }

  /// The pod is ending. Others may wait for its devices.
  package mutating func stop(podUID uid: String) {
    guard let phase = claims[uid]?.phase, phase != .leaving else { return }
    // Devices that are not recorded stay in use for as long as containers run.
    if phase != .inherited { claims[uid]?.pending = [] }
    claims[uid]?.phase = .leaving
    advance()
  }

  /// No container of the pod runs, and none will.
  package mutating func release(podUID uid: String) {
    let claim = claims.removeValue(forKey: uid)
    let wasUnknown = recovery.unknownPods.removeValue(forKey: uid) != nil
    if claim?.assignments.isEmpty == false || claim?.cpus.isEmpty == false { version += 1 }
    if claim != nil || wasUnknown { advance() }
  }

  /// The pods that the checkpoint names, or that ran when it was found lost, and that have not been added, in case they
  /// no longer exist.
  package var recordedPodUIDs: [String] {
    Set(claims.filter { $0.value.phase == .recorded }.keys).union(recovery.unknownPods.keys).sorted()
  }

  // MARK: - Resources

  /// Gives up the resources whose plugin is gone for good, once the Node no longer offers them.
  package mutating func forgetExpiredResources(unless isOffered: (String) -> Bool) {
    for (name, resource) in resources
    where resource.state == .expired && !resource.hasCallInFlight && !isOffered(name)
      && holders(of: name).isEmpty && doubt(about: name) == nil
    {
      resources[name] = nil
      version += 1
      outputs.append(.capacityChanged)
    }
    saveIfDue()
  }

  private mutating func restore(_ checkpoint: DeviceCheckpoint, until deadline: Duration) {
    claims = checkpoint.assignments.mapValues { Claim(phase: .recorded, assignments: $0) }
    let names = Set(checkpoint.resources.keys).union(checkpoint.assignments.values.joined().map(\.resource))
    awaitPlugins(of: names, until: deadline)
    guard checkpoint.isIncomplete else { return }
    recovery = Recovery(nodeDeadline: deadline, awaitsRuntime: true)
    if names.isEmpty { outputs.append(.wake(deadline)) }
  }

  mutating func awaitPlugins(of names: Set<String>, until deadline: Duration) {
    for name in names.sorted() { change(name, to: .awaited(until: deadline)) }
    if !names.isEmpty { outputs.append(.wake(deadline)) }
  }

  private mutating func expireResources(at uptime: Duration) {
    for (name, resource) in resources.sorted(by: { $0.key < $1.key }) {
      switch resource.state {
      case .awaited(let deadline), .disconnected(let deadline):
        guard deadline <= uptime else { continue }
        change(name, to: .expired)
        resources[name]?.list = DeviceList()
      case .served, .expired: continue
      }
    }
  }

  private mutating func change(_ name: String, to state: Resource.State) {
    resources[name, default: Resource(state: state)].state = state
    outputs.append(.capacityChanged)
    outputs += holders(of: name).map { .podChanged(uid: $0) }
  }

  private func holders(of resource: String) -> [String] {
    claims.filter { $0.value.assignments.contains { $0.resource == resource } }.keys.sorted()
  }

  mutating func saveIfDue() {
    guard versionInFlight == nil, savedVersion < version else { return }
    versionInFlight = version
    var checkpoint = DeviceCheckpoint()
    checkpoint.assignments = claims.mapValues(\.assignments).filter { !$0.value.isEmpty }
    checkpoint.resources = resources.mapValues(\.list.healthyIDs)
    checkpoint.isIncomplete = hasDoubts
    checkpoint.cpus = cpuCheckpoint
    outputs.append(.effect(.save(checkpoint)))
  }
}
