package import ControllerRuntime
internal import KubeClient
internal import KubeHelpers
package import KubeObject
internal import KubeSchema
package import KubeTypes

/// The decisions of one node's kubelet, without I/O. Its host watches the node and its pods, carries out
/// `RuntimeCall`s, sends requests and keeps timers.
///
/// Invariants: each pod in the API has one worker, which outlives it until the runtime has nothing of it. The
/// pods that `admission` counts are those that were admitted and have neither ended nor left the API.
package struct Kubelet: Sendable {
  package struct Settings: Sendable {
    package var leaseDuration = Duration.seconds(40)
    /// From 0 to 1. It spreads the renewals of kubelets that start together.
    package var leasePhase = 0.0
    /// Without this, only warnings become Events.
    package var recordsNormalEvents = true
    /// The runtime only pretends to run containers. It reports neither its status nor its pods, has no volumes to
    /// set up, cannot resize, and supports everything else.
    package var isSimulated = false
    package var evictionThresholds = EvictionThreshold.defaults
    /// For how long a pressure condition outlasts the shortage.
    package var pressureTransitionPeriod = Duration.seconds(300)
    /// Names, or prefixes that end in `*`, of the sysctls that pods may set beside the safe ones.
    package var allowedUnsafeSysctls: [String] = []

    package init() {}
  }

  package enum Input: Sendable {
    /// The Node, or nil if the API has none. Nothing is registered before the first of these.
    case node(Node?)
    /// All pods that are bound to the node. A kubelet without an API server is given an empty list once.
    case pods([Pod])
    case podChanged(Pod)
    case podRemoved(uid: String)
    /// All manifests of the static pod directory, with the API's defaults. Without one, an empty list once.
    case staticPods([Pod])
    /// All pods of which the runtime or the disk has anything. No call is made before the first of these.
    case runtimePods([RuntimePod])
    case runtimeStatus(RuntimeStatus)
    /// Evictions are decided on each of these.
    case usage(ResourceUsage)
    case images([RuntimeImage])
    case runtimeResult(RuntimeResult)
    /// The runtime's state of a pod has changed without a call, as when a container has exited.
    case runtimeChanged(podUID: String, PodRuntimeState)
    case response(KubeletTask, APIResponse)
    case timer(KubeletTask)
  }

  /// A pod's worker, and its dealings with the API.
  struct Entry: Sendable {
    enum Request: Sendable {
      /// A pod is rejected only by a Node that was read afresh, since the watch may lag behind the scheduler's.
      case nodeForAdmission
      case volume
      case status(sentVersion: String)
      case deletion
    }

    var worker: PodWorker
    var volumes: VolumeLookup
    var gate: RequestGate
    var request: Request?
    /// Why the pod has to wait for its volumes, as last reported.
    var volumeProblem: String?
    var isDeleted = false
    var wakeTime: Duration?

    var awaitsAdmission: Bool { worker.startTime == nil && worker.ending == nil }
  }

  private let settings: Settings
  var registration: NodeRegistration
  private var lease: NodeLease
  var admission = PodAdmission()
  var entries: [String: Entry] = [:]

  package init(_ description: NodeDescription, settings: Settings) {
    self.settings = settings
    registration = NodeRegistration(description)
    lease = NodeLease(duration: settings.leaseDuration, phase: settings.leasePhase)
  }

  package var name: String { registration.description.name }
  package var isRegistered: Bool { registration.node != nil }
  package var podCIDRs: [CIDR] { registration.podCIDRs }
  package var podCount: Int { entries.count }
  /// The pods of the API and the static ones, with the status that they have here.
  package var pods: [Pod] { entries.sorted { $0.key < $1.key }.map(\.value.worker.pod) }

  package mutating func handle(_ input: Input, at time: ComponentTime, _ effects: inout KubeletEffects) {
    switch input {
    case .node(let node):
      observe(node, at: time, &effects)
    case .pods(let pods):
      let listed = Set(pods.map(\.uid))
      for uid in entries.keys.sorted() where !listed.contains(uid) {
        handle(.podRemoved(uid: uid), at: time, &effects)
      }
      for pod in Self.inAdmissionOrder(pods) { observe(pod, at: time, &effects) }
    case .podChanged(let pod):
      observe(pod, at: time, &effects)
    case .podRemoved(let uid):
      step(uid, at: time, &effects) { entry, _ in entry.worker.remove() }
    case .staticPods, .runtimePods, .runtimeStatus, .usage, .images:
      break
    case .runtimeResult(let result):
      step(result.call.podUID, at: time, &effects) { $0.worker.receive(result, &$1) }
    case .runtimeChanged(let uid, let state):
      step(uid, at: time, &effects) { $0.worker.observe(state, &$1) }
    case .response(.lease, let response):
      lease.receive(response, at: time.uptime, &effects)
    case .response(.node, let response):
      registration.receive(response, at: time.uptime, &effects)
    case .response(.pod(let uid), let response):
      receive(response, forPod: uid, at: time, &effects)
    case .timer(.lease):
      lease.wake(at: time.uptime, &effects)
    case .timer(.node):
      registration.gate.wake(at: time.uptime, &effects)
    case .timer(.pod(let uid)):
      entries[uid]?.gate.wake(at: time.uptime, &effects)
      step(uid, at: time, &effects) { _, _ in }
    }
  }

  /// The request of a task from `KubeletEffects.readyTasks`, if it has one. Its response must be delivered.
  package mutating func takeRequest(for task: KubeletTask, at time: ComponentTime) -> APIRequest? {
    var request: APIRequest?
    switch task {
    case .lease:
      if let node = registration.node { request = lease.takeRequest(for: node, now: time.now) }
    case .node:
      request = registration.takeRequest(volumesInUse: volumesInUse, now: time.now)
    case .pod(let uid):
      let (description, isRegistered) = (registration.description, isRegistered)
      request = entries[uid]?.takeRequest(on: description, isRegistered: isRegistered, now: time.now)
    }
    // Of what it writes, the kubelet learns from its watches.
    if request?.isWrite == true { request?.onlyMetadata = true }
    return request
  }

  // MARK: - Observing

  private mutating func observe(_ node: Node?, at time: ComponentTime, _ effects: inout KubeletEffects) {
    let formerUID = registration.node?.uid
    registration.observe(node, &effects)
    guard let node else { return lease.stop() }
    guard node.uid != formerUID else { return }
    lease.start(isNew: registration.hasCreatedNode, at: time.uptime, &effects)
    for pod in Self.inAdmissionOrder(entries.values.filter(\.awaitsAdmission).map(\.worker.pod)) {
      observe(pod, at: time, &effects)
    }
  }

  private mutating func observe(_ pod: Pod, at time: ComponentTime, _ effects: inout KubeletEffects) {
    let uid = pod.uid
    let former = entries[uid]?.worker.pod
    // A list can bring back a pod that the watch has reported as gone, but its worker cannot go back.
    if entries[uid]?.worker.isRemoved == true { return }
    if former == nil {
      entries[uid] = Entry(
        worker: PodWorker(pod), volumes: VolumeLookup(pod), gate: RequestGate(.pod(uid: uid)))
    }
    entries[uid]?.gate.objectChanged(&effects)
    var isAdmitted = entries[uid]?.worker.startTime != nil
    var isAdmittedNow = false
    if entries[uid]?.awaitsAdmission == true, !pod.isDeleting, !pod.isTerminal, let node = registration.node {
      isAdmittedNow = admission.obstacle(to: pod, on: node, registration.description) == nil
      isAdmitted = isAdmittedNow
    }
    if isAdmittedNow || (isAdmitted && pod.metadata.generation != former?.metadata.generation) {
      admission.reserve(pod)
    }
    step(uid, at: time, &effects) { entry, _ in
      if former != nil { entry.worker.update(pod) }
      if isAdmittedNow { entry.worker.admit(at: time) }
    }
  }

  /// Pods that were admitted before a restart come first and are not checked again, so none is disturbed.
  private static func inAdmissionOrder(_ pods: [Pod]) -> [Pod] {
    pods.map {
      (
        rank: ($0.status.startTime == nil ? 1 : 0, $0.metadata.creationTimestamp?.seconds ?? 0, $0.uid),
        pod: $0
      )
    }
    .sorted { $0.rank < $1.rank }.map(\.pod)
  }

  /// Until all claims have been looked up again after a restart, no volume is given up.
  private var volumesInUse: [String] {
    var names: Set<String> = []
    for entry in entries.values where !entry.worker.hasEnded {
      names.formUnion(entry.volumes.attachable)
      if !entry.volumes.isComplete { names.formUnion(registration.node?.status.volumesInUse ?? []) }
    }
    return names.sorted()
  }

  // MARK: - Stepping

  /// Applies a change to a pod's entry, lets its worker take the next step, and passes on what follows.
  mutating func step(
    _ uid: String, at time: ComponentTime, _ effects: inout KubeletEffects,
    _ change: (inout Entry, inout PodActions) -> Void
  ) {
    guard var entry = entries.removeValue(forKey: uid) else { return }
    let hadEnded = entry.worker.hasEnded
    var actions = PodActions(podUID: uid, at: time)
    change(&entry, &actions)
    entry.worker.step(podCIDRs: podCIDRs, mayStart: entry.volumes.isComplete, &actions)
    effects.calls += actions.calls.map {
      RuntimeCall(pod: entry.worker.pod, container: $0.container, operation: $0.operation)
    }
    for event in actions.events where event.type == .warning || settings.recordsNormalEvents {
      var recorded = RecordedEvent(
        entry.worker.pod, event.type, reason: event.reason, message: event.message, source: "kubelet")
      (recorded.host, recorded.subject.fieldPath) = (name, event.fieldPath)
      effects.events.append(recorded)
    }
    let hasEnded = entry.worker.hasEnded
    // The scheduler gives away the room of a pod as soon as the API shows it as finished or gone.
    if hasEnded || entry.worker.isRemoved || entry.worker.pod.isTerminal { admission.release(uid) }
    if hasEnded, !hadEnded, !entry.volumes.attachable.isEmpty || !entry.volumes.isComplete {
      registration.gate.markDirty(&effects)
    }
    guard !entry.worker.isGone else { return }
    if actions.changesStatus { entry.gate.markDirty(&effects) }
    if let pending = entry.wakeTime, pending <= time.uptime { entry.wakeTime = nil }
    let wakeTime = actions.wakeTime.map { min($0, time.uptime + KubeletEffects.timerHorizon) }
    if let wakeTime, entry.wakeTime.map({ wakeTime < $0 }) ?? true {
      entry.wakeTime = wakeTime
      effects.timers.append((.pod(uid: uid), wakeTime))
    }
    entries[uid] = entry
  }
}
