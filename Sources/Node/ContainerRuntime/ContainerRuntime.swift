internal import CRI
internal import KubeObject
internal import KubeTypes
package import Kubelet
package import Logging
package import NIOCore
package import PodEnvironment

/// Carries out the kubelet's `RuntimeCall`s on a runtime that speaks CRI, and tells the kubelet what happens there.
///
/// Invariants: each call gets one result. The reads of one pod never overlap, and a pod's state is taken from
/// `records` at the moment of delivery, so it never goes back in time.
package actor ContainerRuntime {
  /// A call that may take long, and that the end of its pod or container makes pointless.
  private struct Interruptible {
    var podUID: String
    var containerID: String?
    var task: Task<Void, Never>
  }

  let settings: Settings
  let environment: PodEnvironment
  let eventLoop: any EventLoop
  nonisolated let logger: Logger
  let deliver: @Sendable (Kubelet.Input) -> Void
  nonisolated let client: CRIClient
  let cgroups: PodCgroups
  let node: MachineFeatures
  let logs: LogFiles
  nonisolated let images: ImageManager
  private let meter: UsageMeter

  var runtime = RuntimeDescription()
  /// As last delivered.
  var status: RuntimeStatus?
  /// The pods that could not be read when the runtime was connected, nor since.
  var unreadPods: Set<String> = []
  private(set) var records: [String: PodRecord] = [:]
  /// The state that the kubelet has of each pod. One that is missing is empty.
  private var delivered: [String: PodRuntimeState] = [:]
  private var reads: [String: Task<Void, any Error>] = [:]
  private var interruptibles: [Int: Interruptible] = [:]
  private var nextCallNumber = 0

  /// Reads a few files of the kernel, but does not connect yet.
  package init(
    _ settings: Settings, environment: PodEnvironment, on eventLoop: any EventLoop, logger: Logger,
    deliver: @escaping @Sendable (Kubelet.Input) -> Void
  ) {
    let client = CRIClient(.unixSocket(settings.socketPath), on: eventLoop, timeout: settings.requestTimeout)
    self.init(
      settings, client: client, environment: environment, on: eventLoop, logger: logger, deliver: deliver)
  }

  init(
    _ settings: Settings, client: CRIClient, environment: PodEnvironment, on eventLoop: any EventLoop,
    logger: Logger,
    deliver: @escaping @Sendable (Kubelet.Input) -> Void
  ) {
    self.settings = settings
    self.environment = environment
    self.eventLoop = eventLoop
    self.logger = logger
    self.deliver = deliver
    self.client = client
    cgroups = PodCgroups(tree: CgroupTree(mountPoint: settings.cgroupMountPoint), root: settings.cgroupRoot)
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
      group.addTask { [interval = settings.housekeepingInterval] in
        await repeating(every: interval) { self.deliver(.usage(await self.usage(onlyCPUAndMemory: false))) }
      }
    }
    for call in interruptibles.values { call.task.cancel() }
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

  // MARK: Calls

  private func start(_ call: RuntimeCall) {
    let number = nextCallNumber
    nextCallNumber += 1
    let task = Task {
      var result = await perform(call)
      interruptibles[number] = nil
      result.state = takeState(of: call.podUID)
      deliver(.runtimeResult(result))
    }
    switch call.operation {
    case .runHook(let id, _, let hook, _):
      // A command or a request may well be what ends the container, and has then succeeded.
      let containerID = hook.sleep == nil ? nil : ContainerRecord.bareID(id)
      interruptibles[number] = Interruptible(podUID: call.podUID, containerID: containerID, task: task)
      interruptCallsOfEndedContainers(podUID: call.podUID)
    case .pullImage:
      interruptibles[number] = Interruptible(podUID: call.podUID, task: task)
    default: break
    }
  }

  func interruptCalls(of podUID: String) {
    for call in interruptibles.values where call.podUID == podUID { call.task.cancel() }
  }

  private func interruptCallsOfEndedContainers(podUID: String) {
    for call in interruptibles.values where call.podUID == podUID {
      if let id = call.containerID, records[podUID]?.container(id)?.state != .running { call.task.cancel() }
    }
  }

  // MARK: State

  /// Reads the pod from the runtime, after any read that has begun before.
  func refresh(_ podUID: String) async throws {
    let earlier = reads[podUID]
    let read = Task {
      _ = await earlier?.result
      let reader = PodReader(client: client, environment: environment, runtimeName: runtime.name)
      store(try await reader.read(podUID: podUID, after: records[podUID] ?? PodRecord()), for: podUID)
    }
    reads[podUID] = read
    defer { if reads[podUID] == read { reads[podUID] = nil } }
    try await read.value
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
    interruptCallsOfEndedContainers(podUID: podUID)
    for container in record.containers where container.state != old?.container(container.id)?.state {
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
