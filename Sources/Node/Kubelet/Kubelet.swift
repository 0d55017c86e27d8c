package import ControllerRuntime
package import DeviceAllocation
internal import HostNetworking
internal import KubeClient
internal import KubeHelpers
package import KubeObject
internal import KubeSchema
package import KubeTypes
internal import NodeLiveness
internal import SelfFencing

/// The decisions of one node's kubelet, without I/O. Its host watches the node and its pods, carries out
/// `RuntimeCall`s, sends requests and keeps timers.
///
/// Invariants: each static pod, and each pod in the API but mirror pods, has one worker, which outlives it until the
/// runtime has nothing of it. The pods that `admission` counts are those that were admitted and have neither
/// ended nor been removed or preempted.
package struct Kubelet: Sendable {
  package struct Settings: Sendable {
    package var leaseDuration: Duration = LivenessTimes.lease
    /// From 0 to 1. It spreads the renewals of kubelets that start together.
    package var leasePhase = 0.0
    /// Without this, only warnings become Events.
    package var recordsNormalEvents = true
    package var capabilities = HostCapabilities()
    package var evictionThresholds = EvictionThreshold.defaults
    /// The most that a pod gets of its grace period when a soft threshold evicts it.
    package var maxEvictionGracePeriod = Duration.zero
    /// For how long a pressure condition outlasts the shortage.
    package var pressureTransitionPeriod = Duration.seconds(300)
    /// Names, or prefixes that end in `*`, of the sysctls that pods may set beside the safe ones.
    package var allowedUnsafeSysctls: [String] = []
    /// In the order of their priorities.
    package var shutdownStages = ShutdownStage.defaults
    /// A shutdown ends all pods for good (KEP-2000). Otherwise their containers start again after the boot.
    package var failsPodsAtShutdown = false
    /// The longest crash back-off, if it is shorter than the default (KEP-5593).
    package var maxRestartDelay: Duration?
    package var cpuPolicy: CPUPolicy?
    package var topologyPolicy: TopologyPolicy?
    /// `LimitedSwap` is configured, and the machine can enforce it.
    package var allowsSwap = false

    package init() {}
  }

  package enum Input: Sendable {
    /// The Node, or nil if the API has none. Nothing is registered before the first of these.
    case node(Node?)
    /// In place of `node(nil)`, if that is the result of a list and not of a deletion.
    case nodeNotListed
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
    /// The unique names of the attached volumes that are mounted on the node, or may be.
    case heldVolumes([String])
    /// The names that have joined (true) or left `heldVolumes`.
    case volumeHolds([String: Bool])
    /// A checkpoint has to be restored before the runtime reports.
    case devices(DeviceManager.Input)
    case claims(ClaimManager.Input)
    case runtimeResult(RuntimeResult)
    /// The runtime's state of a pod has changed without a call, as when a container has exited.
    case runtimeChanged(podUID: String, PodRuntimeState)
    case response(KubeletTask, APIResponse)
    case timer(KubeletTask)
    /// The machine is going down, and waits for `hasShutDown`. There is no way back but a new kubelet.
    case shutdown
    /// The result of one of `KubeletEffects.unmounts`.
    case unmounted(podUID: String)
  }

  /// A pod's worker, and its dealings with the API.
  struct Entry: Sendable {
    enum Request: Sendable {
      /// A pod is rejected only by a Node that was read afresh, since the watch may lag behind the scheduler's.
      case nodeForAdmission
      case reference
      case status(sentVersion: String)
      case deletion
    }

    enum Unmounting: Sendable {
      case requested, done
    }

    var worker: PodWorker
    var references: PodReferences
    var gate: RequestGate
    var budget = PodBudget()
    var timings: PodTimings
    var request: Request?
    var isStatic = false
    var isOrphan = false
    let hasClaims: Bool
    /// The pods that have to make way before this one starts.
    var predecessors: [String] = []
    var hasRequestedDevices = false
    /// Nil unless a shutdown has its volumes unmounted.
    var unmounting: Unmounting?
    var isDeleted = false
    /// The API has ignored or refused the present status, so other requests no longer wait for that.
    var isStatusFutile = false
    /// The status that was last sent, until anything happens that could change it.
    var sentStatus: PodStatus?
    var wakeTime: Duration?

    init(_ pod: Pod) {
      worker = PodWorker(pod)
      hasClaims = pod.hasResourceClaims
      timings = PodTimings(pod)
      references = PodReferences(pod)
      gate = RequestGate(.pod(uid: pod.uid))
    }

    var isLarge: Bool { worker.containers.count > PodBudget.maxUnpacedContainers }
    var awaitsAdmission: Bool { worker.startTime == nil && worker.ending == nil && !worker.isRemoved }
  }

  let settings: Settings
  var registration: NodeRegistration
  private var lease: NodeLease
  private(set) var bootGate: BootGate
  var admission = PodAdmission()
  var devices: DeviceManager
  var pressure = NodePressure()
  package internal(set) var claims = ClaimManager()
  var eviction = EvictionProgress()
  var heldVolumes: Set<String> = []
  var shutdown: NodeShutdown?
  /// The last stage of the shutdown that has, or had, a pod with mounted volumes.
  var lastVolumeStage: Int?
  var entries: [String: Entry] = [:]
  /// Nil until the manifests have been read.
  var staticPods: [Pod]?
  var mirrors: [ObjectKey: MirrorSlot] = [:]
  /// What the runtime has of pods without a worker. Nil until it has been listed.
  var orphans: [RuntimePod]?
  /// The pods that have a sandbox from an earlier kubelet, which had admitted them, and that this one has not.
  var inheritedUIDs: Set<String> = []
  private(set) var hasListedPods = false
  /// Something has happened that other pods may have waited for.
  var needsReview = false
  private var now = Timestamp(seconds: 0)

  package init(_ description: NodeDescription, settings: Settings) {
    self.settings = settings
    devices = DeviceManager(cpuPolicy: settings.cpuPolicy, topologyPolicy: settings.topologyPolicy)
    registration = NodeRegistration(description)
    bootGate = BootGate(bootID: description.info.bootID)
    lease = NodeLease(duration: settings.leaseDuration, phase: settings.leasePhase)
  }

  package var name: String { registration.description.name }
  package var isRegistered: Bool { registration.node != nil }
  package var servingAddresses: [IPAddress] { registration.servingAddresses }
  package var podCIDRs: [CIDR] { registration.podCIDRs }
  package var podCount: Int { entries.count }

  /// The pods of the API and the static ones, with the status that they have here.
  package var pods: [Pod] {
    entries.sorted { $0.key < $1.key }.map(\.value).filter { !$0.worker.isRemoved }.map { entry in
      guard let status = entry.status(on: registration.description, now: now) else { return entry.worker.pod }
      return entry.worker.pod.with { $0.status = status }
    }
  }

  package mutating func handle(_ input: Input, at time: ComponentTime, _ effects: inout KubeletEffects) {
    now = time.now
    switch input {
    case .node(let node): observe(node, at: time, &effects)
    case .nodeNotListed:
      registration.noteLoss(&effects)
      observe(nil as Node?, at: time, &effects)
    case .pods(let pods): observe(all: pods, at: time, &effects)
    case .podChanged(let pod): observe(pod, at: time, &effects)
    case .podRemoved(let uid):
      removeMirrors(where: { $0 == uid }, &effects)
      step(uid, at: time, &effects) { entry, _ in entry.worker.remove() }
    case .staticPods(let manifests): observe(manifests: manifests, at: time, &effects)
    case .runtimePods(let pods): observe(pods, at: time, &effects)
    case .runtimeStatus(let status): observe(status, at: time, &effects)
    case .usage(let usage): observe(usage, at: time, &effects)
    case .images(let images): observe(images, at: time, &effects)
    case .heldVolumes(let names): observe(heldVolumes: names, &effects)
    case .volumeHolds(let holds): observe(volumeHolds: holds, &effects)
    case .devices(let input): devices.handle(input, at: time.uptime)
    case .claims(let input): claims.handle(input, at: time.uptime)
    case .runtimeResult(let result):
      step(result.call.podUID, at: time, &effects) { entry, actions in
        entry.timings.finish(result.call)
        entry.worker.receive(result, &actions)
      }
    case .runtimeChanged(let uid, let state):
      step(uid, at: time, &effects) { $0.worker.observe(state, &$1) }
    case .response(.lease, let response): lease.receive(response, at: time.uptime, &effects)
    case .response(.node, let response): registration.receive(response, at: time.uptime, &effects)
    case .response(.pod(let uid), let response): receive(response, forPod: uid, at: time, &effects)
    case .response(.mirrorPod(let key), let response): receive(response, forMirror: key, at: time, &effects)
    case .timer(.lease): lease.wake(at: time, &effects)
    case .timer(.node):
      registration.wake(at: time.uptime, &effects)
      devices.handle(.timer, at: time.uptime)
      claims.handle(.timer, at: time.uptime)
    case .timer(.pod(let uid)):
      entries[uid]?.gate.wake(at: time.uptime, &effects)
      step(uid, at: time, &effects) { _, _ in }
    case .timer(.mirrorPod(let key)): mirrors[key]?.gate.wake(at: time.uptime, &effects)
    case .shutdown: beginShutdown(at: time, &effects)
    case .unmounted(let uid):
      entries[uid]?.unmounting = .done
      registration.markDirty(&effects)
    }
    repeat {
      while exchange(&needsReview, with: false) { review(at: time, &effects) }
      advanceShutdown(at: time, &effects)
    } while applyDeviceOutputs(at: time, &effects) || applyClaimOutputs(at: time, &effects)
    let isWithheld = bootGate.withholdsStatus {
      guard hasListedPods else { return nil }
      return entries.values.filter { !$0.isStatic && !$0.worker.isRemoved }.map(\.worker.pod)
    }
    if exchange(&registration.withholdsStatus, with: isWithheld), !isWithheld {
      registration.markDirty(&effects)
    }
  }

  /// The request of a task from `KubeletEffects.readyTasks`, if it has one. Its response must be delivered.
  package mutating func takeRequest(for task: KubeletTask, at time: ComponentTime) -> APIRequest? {
    var request: APIRequest?
    switch task {
    case .lease:
      if let node = registration.node { request = lease.takeRequest(for: node, at: time) }
    case .node:
      request = registration.takeRequest(volumesInUse: volumesInUse, at: time)
    case .pod(let uid):
      let (description, canAdmit) = (registration.description, isRegistered && canAdmit)
      request = entries[uid]?.takeRequest(on: description, canAdmit: canAdmit, now: time.now)
    case .mirrorPod(let key):
      request = takeMirrorRequest(for: key)
    }
    // Of what it writes, the kubelet learns from its watches.
    if request?.isWrite == true { request?.onlyMetadata = true }
    return request
  }

  // MARK: - Observing

  private mutating func observe(_ node: Node?, at time: ComponentTime, _ effects: inout KubeletEffects) {
    let (formerUID, formerlyStale) = (registration.node?.uid, registration.staleAddresses)
    if settings.recordsNormalEvents, let node { effects.events += registration.statusEvents(for: node) }
    registration.observe(node, &effects)
    let formerGate = bootGate
    if let node { bootGate.observe(node) }
    if bootGate != formerGate || !registration.staleAddresses.isSubset(of: formerlyStale) {
      stepAll(at: time, &effects) { _, _ in }
    }
    recoverDeviceResources(from: node, at: time)
    guard let node else { return lease.stop() }
    lease.setUrgent(node.silence != nil, at: time.uptime, &effects)
    guard node.uid != formerUID else { return }
    lease.start(isNew: registration.hasCreatedNode, at: time.uptime, &effects)
    touchMirrors(&effects)
    needsReview = true
  }

  private mutating func observe(all pods: [Pod], at time: ComponentTime, _ effects: inout KubeletEffects) {
    let listed = Set(pods.map(\.uid))
    for uid in entries.keys.sorted() where !listed.contains(uid) && entries[uid]?.isStatic == false {
      step(uid, at: time, &effects) { entry, _ in entry.worker.remove() }
    }
    removeMirrors(where: { !listed.contains($0) }, &effects)
    for pod in Self.inAdmissionOrder(pods) { observe(pod, at: time, &effects) }
    (hasListedPods, needsReview) = (true, true)
    touchMirrors(&effects)
  }

  private mutating func observe(_ pod: Pod, at time: ComponentTime, _ effects: inout KubeletEffects) {
    if pod.mirroredUID != nil { return observe(mirror: pod, at: time, &effects) }
    let uid = pod.uid
    let former = entries[uid]?.worker.pod
    // A list can bring back a pod that the watch has reported as gone, but its worker cannot go back.
    if entries[uid]?.worker.isRemoved == true { return }
    if former == nil {
      entries[uid] = Entry(pod)
    } else {
      entries[uid]?.worker.update(pod)
    }
    entries[uid]?.isStatusFutile = false
    entries[uid]?.gate.objectChanged(&effects)
    let isChanged = pod.metadata.generation != former?.metadata.generation
    if isChanged, entries[uid]?.worker.startTime != nil, entries[uid]?.worker.ending == nil,
      let allocated = entries[uid]?.worker.pod
    {
      admission.reserve(allocated)
    }
    step(uid, at: time, &effects, mayBeEcho: !isChanged && !pod.isDeleting) { _, _ in }
    if let node = registration.node {
      decideAdmission(of: uid, on: node, isCurrent: false, at: time, &effects)
    }
    // A resize is decided after the whole list, when all pods are counted.
    if entries[uid]?.worker.resize.wanted != nil, isChanged { needsReview = true }
  }

  mutating func admitWaitingPods(at time: ComponentTime, _ effects: inout KubeletEffects) {
    guard let node = registration.node else { return }
    let waiting = entries.values.filter { $0.awaitsAdmission && !$0.isStatic }.map(\.worker.pod)
    for pod in Self.inAdmissionOrder(waiting) {
      entries[pod.uid]?.gate.markDirty(&effects)
      decideAdmission(of: pod.uid, on: node, isCurrent: false, at: time, &effects)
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
}
