internal import CRI
internal import CredentialProviders
internal import DeviceAllocation
package import DevicePlugins
internal import KubeObject
internal import KubeTypes
package import Kubelet
package import Logging
package import MetricTypes
package import NIOCore
package import PodEnvironment
internal import ProtobufRPC
internal import Synchronization

/// Carries out the kubelet's `RuntimeCall`s on a runtime that speaks CRI, and tells the kubelet what happens there.
///
/// Invariants: each call gets one result. The reads of one pod never overlap, and a pod's state is taken from
/// `records` at the moment of delivery, so it never goes back in time.
package actor ContainerRuntime {
  /// A call that may take long, and that the end of its pod or container makes pointless.
  private struct Interruptible {
    enum Purpose: Equatable {
      /// It ends when the container asks for another image.
      case image(container: String)
      /// It ends when the instance exits.
      case sleep(id: String)
      /// A command or a request may well be what ends the instance, and has then succeeded. So it ends only when
      /// the instance is removed.
      case request(id: String)
    }

    var purpose: Purpose
    var task: Task<Void, Never>
  }

  private struct Read {
    var task: Task<Void, any Error>
    var hasBegun = false
  }

  /// A read lists all instances of its pod. With more than this many, it first waits for more callers to share it.
  private static let maxUnpacedInstances = 64
  private static let readPausePerInstance = Duration.microseconds(100)

  let settings: Settings
  let environment: PodEnvironment
  let devicePlugins: DevicePlugins?
  let eventLoop: any EventLoop
  nonisolated let logger: Logger
  let deliver: @Sendable (Kubelet.Input) -> Void
  nonisolated let client: CRIClient
  let cgroups: PodCgroups
  let node: MachineFeatures
  let logs: LogFiles
  nonisolated let images: ImageManager
  /// By pod. A limit for the whole node would let probes that hang delay those of other pods.
  let probes = ConcurrencyLimit(perOwner: 16, pauseAfterWaiting: .milliseconds(100))
  /// By pod. A translation goes through all of its containers, so it runs outside this actor, on one thread.
  let translations = ConcurrencyLimit(perOwner: 1)
  let userNamespaces: UserNamespaceFiles
  let providers: ProvidedCredentials
  /// By namespace, since pods decide for how many images a provider is run.
  let providerRuns = ConcurrencyLimit(total: 8, perOwner: 2, slowAfter: .seconds(5))
  nonisolated let metrics: RuntimeMetrics
  nonisolated let probeMetrics = Mutex(ProbeMetrics())
  let meter: UsageMeter

  var runtime = RuntimeDescription()
  /// That of new sandboxes.
  var cgroupDriver: CgroupDriver { runtime.cgroupDriver ?? settings.cgroupDriver }
  /// As last delivered.
  var status: RuntimeStatus?
  /// The pods that could not be read when the runtime was connected, nor since.
  var unreadPods: Set<String> = []
  /// The pods whose logs are being rotated.
  var rotatingPods: Set<String> = []
  /// By pod, for the calls that wait for an exit to show.
  let exitPolls = ConcurrencyLimit(perOwner: 8)
  /// Nil without the static CPU policy.
  var cpuSets: CPUCheckpoint?
  /// By container ID, the list of CPUs that the runtime has last accepted.
  var appliedCPUs: [String: String] = [:]
  /// Yields when those two may differ.
  nonisolated let cpuChanges = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))
  /// The Node's, or none while they are unknown.
  var podCIDRs: [CIDR] = []
  /// Those that the runtime has been told since it was connected. Nil while it is not.
  var reportedPodCIDRs: [CIDR]?
  private(set) var records: [String: PodRecord] = [:]
  /// The state that the kubelet has of each pod. One that is missing is empty.
  private var delivered: [String: PodRuntimeState] = [:]
  /// The newest read of each pod.
  private var reads: [String: Read] = [:]
  /// By pod, then by the number of the call.
  private var interruptibles: [String: [Int: Interruptible]] = [:]
  private var nextCallNumber = 0

  /// Reads a few files of the kernel, but does not connect yet.
  package init(
    _ settings: Settings, environment: PodEnvironment, devicePlugins: DevicePlugins? = nil,
    on eventLoop: any EventLoop, logger: Logger,
    deliver: @escaping @Sendable (Kubelet.Input) -> Void
  ) {
    let metrics = RuntimeMetrics()
    let client = CRIClient(.unixSocket(settings.socketPath), on: eventLoop, timeout: settings.requestTimeout)
    {
      metrics.recordCall($0, $1, hasFailed: $2)
    }
    self.init(
      settings, client: client, environment: environment, devicePlugins: devicePlugins, on: eventLoop,
      logger: logger, metrics: metrics,
      deliver: deliver)
  }

  init(
    _ settings: Settings, client: CRIClient, environment: PodEnvironment, devicePlugins: DevicePlugins? = nil,
    on eventLoop: any EventLoop,
    logger: Logger, metrics: RuntimeMetrics = RuntimeMetrics(),
    deliver: @escaping @Sendable (Kubelet.Input) -> Void
  ) {
    self.settings = settings
    self.environment = environment
    self.devicePlugins = devicePlugins
    self.eventLoop = eventLoop
    self.logger = logger
    self.deliver = deliver
    self.client = client
    self.metrics = metrics
    userNamespaces = UserNamespaceFiles(rootDirectory: settings.rootDirectory, idsPerPod: settings.idsPerPod)
    providers = ProvidedCredentials(settings.credentialProviders, accounts: environment, logger: logger)
    cgroups = PodCgroups(
      tree: CgroupTree(mountPoint: settings.cgroupMountPoint), root: settings.cgroupRoot, metrics: metrics)
    node = MachineFeatures.read(cgroups: cgroups.tree)
    logs = LogFiles(settings)
    images = ImageManager(client: client, settings: settings, logger: logger) { deliver(.images($0)) }
    meter = UsageMeter(
      client: client, environment: environment, cgroups: cgroups, settings: settings,
      memoryBytes: node.memoryBytes)
  }

  /// Follows the runtime, also across its restarts, until the task is cancelled. Containers run on after that.
  package func run() async {
    await withDiscardingTaskGroup { group in
      group.addTask { await self.monitor() }
      group.addTask { await self.followCPUSets() }
      group.addTask { [interval = settings.housekeepingInterval] in
        await repeating(every: interval) {
          // This repeats the moves that have failed.
          self.cpuChanges.continuation.yield()
          self.deliver(.usage(await self.usage(onlyCPUAndMemory: false)))
        }
      }
    }
    for uid in interruptibles.keys { interruptCalls(of: uid) }
    client.close()
  }

  /// One `.runtimeResult` follows.
  package nonisolated func submit(_ call: RuntimeCall) {
    Task { await start(call) }
  }

  /// Removes all images that are unused and could be pulled again.
  package nonisolated func reclaimImages() {
    Task { await images.collect(all: true, sandboxImage: runtime.sandboxImage) }
  }

  package func usage(onlyCPUAndMemory: Bool) async -> ResourceUsage {
    let isCollectingImages = await images.isCollecting
    var usage = await meter.measure(records, includingDisks: !onlyCPUAndMemory)
    usage.isCollectingImages = isCollectingImages
    return usage
  }

  /// Its part of `/metrics`.
  package nonisolated func writeMetrics(into text: inout MetricText) { metrics.write(into: &text) }

  /// The page `/metrics/probes`.
  package nonisolated func writeProbeMetrics(into text: inout MetricText) {
    probeMetrics.withLock { $0 }.write(into: &text)
  }

  // MARK: Calls

  private func start(_ call: RuntimeCall) {
    let number = nextCallNumber
    nextCallNumber += 1
    let task = Task {
      var result = await perform(call)
      interruptibles[call.podUID]?[number] = nil
      if interruptibles[call.podUID]?.isEmpty == true { interruptibles[call.podUID] = nil }
      result.state = takeState(of: call.podUID)
      deliver(.runtimeResult(result))
    }
    let purpose: Interruptible.Purpose
    switch call.operation {
    case .runHook(let id, _, let hook, _) where hook.sleep != nil:
      purpose = .sleep(id: ContainerRecord.bareID(id))
    case .runHook(let id, _, _, _), .probe(let id, _, _):
      purpose = .request(id: ContainerRecord.bareID(id))
    case .findImage, .pullImage:
      purpose = .image(container: call.container)
      interruptCalls(of: call.podUID) { $0 == purpose }
    default: return
    }
    interruptibles[call.podUID, default: [:]][number] = Interruptible(purpose: purpose, task: task)
    if isOver(purpose, podUID: call.podUID) { task.cancel() }
  }

  func interruptCalls(of podUID: String) { interruptCalls(of: podUID) { _ in true } }

  private func interruptCalls(of podUID: String, where matches: (Interruptible.Purpose) -> Bool) {
    for (_, call) in interruptibles[podUID] ?? [:] where matches(call.purpose) { call.task.cancel() }
  }

  private func isOver(_ purpose: Interruptible.Purpose, podUID: String) -> Bool {
    switch purpose {
    case .image: false
    case .sleep(let id): records[podUID]?.container(id)?.state != .running
    case .request(let id): records[podUID]?.container(id) == nil
    }
  }

  // MARK: State

  /// Reads the pod from the runtime, after any read that has begun before. Callers share a read that has not begun.
  func refresh(_ podUID: String) async throws {
    let earlier = reads[podUID]
    if let earlier, !earlier.hasBegun { return try await earlier.task.value }
    let task = Task {
      _ = await earlier?.task.result
      if let count = records[podUID]?.containers.count, count > Self.maxUnpacedInstances {
        try? await Task.sleep(for: Self.readPausePerInstance * count)
      }
      reads[podUID]?.hasBegun = true
      let reader = PodReader(client: client, environment: environment, runtimeName: runtime.name)
      store(try await reader.read(podUID: podUID, after: records[podUID] ?? PodRecord()), for: podUID)
    }
    reads[podUID] = Read(task: task)
    defer { if reads[podUID]?.task == task { reads[podUID] = nil } }
    try await task.value
  }

  /// Reads the pod, and tells the kubelet if it has changed.
  func report(_ podUID: String) async throws {
    try await refresh(podUID)
    let known = delivered[podUID] ?? PodRuntimeState()
    let state = takeState(of: podUID)
    if state != known { deliver(.runtimeChanged(podUID: podUID, state)) }
  }

  /// Returns the pod's state, which the caller must deliver before it suspends.
  func takeState(of podUID: String) -> PodRuntimeState {
    delivered[podUID] = records[podUID]?.state
    return delivered[podUID] ?? PodRuntimeState()
  }

  private func store(_ record: PodRecord, for podUID: String) {
    let old = records[podUID]
    records[podUID] = record.isEmpty ? nil : record
    interruptCalls(of: podUID) { isOver($0, podUID: podUID) }
    for container in record.containers where container.state != old?.container(container.id)?.state {
      if cpuSets != nil, container.state == .running { cpuChanges.continuation.yield() }
      if container.state == .unknown {
        // The runtime has lost track of it. Stopping it gives it a state from which it can be restarted.
        Task {
          try? await client.stopContainer(container.id, graceSeconds: 0)
          try? await report(podUID)
        }
      } else if old?.container(container.id) == nil, !container.logPath.isEmpty {
        link(container, of: record)
      }
    }
  }

  private func link(_ container: ContainerRecord, of pod: PodRecord) {
    Files.enqueue { [logs, logger] in
      do {
        try logs.link(container, of: pod)
      } catch {
        logger.warning("cannot link a container's log", metadata: ["error": "\(error)"])
      }
    }
  }
}
