package import ControllerRuntime
package import KubeClient
internal import KubeObject
internal import KubeTypes
package import Logging
package import NIOCore
package import VolumeManager

/// Gives pods what they get from the node and the API: volumes, variables, host names, DNS settings and pull secrets.
///
/// The values in Volumes, Containers, Network, Credentials and `SourceCache` decide, and `PodDirectory` does the file
/// work. This actor connects them. Work on one pod's files is done in the order of the calls, one at a time.
package actor PodEnvironment {
  /// A pod whose sources are watched, from its first call until its volumes are torn down.
  struct TrackedPod {
    /// As of the last set-up of its volumes.
    var pod: Pod
    var volumes: [String: ReadyVolume] = [:]
    var plans: [String: VolumePlan] = [:]
    /// The volumes whose CSI driver has filled their directory in place of mounting something there.
    var unmountedVolumes: Set<String> = []
    var projections: [String: Projection] = [:]
    /// The hash of what each projected volume is known to hold.
    var written: [String: Int] = [:]
    var tokens: [TokenKey: IssuedToken] = [:]
    var tokenRenewal: Task<Void, Never>?
    var certificates: [PodCertificate.ID: PodCertificate] = [:]
    var certificateRenewal: Task<Void, Never>?
    var isRefreshQueued = false
    /// Upstream's name for the kind of each volume that needs no manager.
    var plugins: [String: String] = [:]
    /// The volumes that are on their way, so that waiting for them takes no requests.
    var sources: [String: VolumeSource] = [:]
    /// Tells the volume manager of the volumes that an earlier kubelet has set up.
    var adoptions: [Task<Void, Never>] = []
    var measurements: [String: Measurement] = [:]
    /// The volumes that wait to be measured, by their path, and the tasks that work on them.
    var unmeasured: [String: [(name: String, claim: String?)]] = [:]
    var measuringTasks = 0
  }

  private typealias Report = (id: SubscriptionID, updates: [WatchUpdate])

  /// What no call's result can tell, because it happens between calls. For one consumer.
  package nonisolated var events: AsyncStream<RecordedEvent> { recorded.stream }

  let recorded = AsyncStream<RecordedEvent>.makeStream(bufferingPolicy: .bufferingNewest(1000))
  let settings: Settings
  let source: any ObjectSource
  /// Nil if nothing can be mounted that needs it.
  let volumeService: (any VolumeService)?
  let logger: Logger
  /// How long a call waits for a watch, or for the node authorizer to learn of a new pod.
  let timeout: Duration
  var pods: [String: TrackedPod] = [:]
  private(set) var cache = SourceCache()

  private let mounter: any Mounter
  private let reports = AsyncStream<Report>.makeStream()
  private var watches: [SubscriptionID: @Sendable () -> Void] = [:]
  private var cacheWaiters: [Int: AsyncStream<Void>.Continuation] = [:]
  private var lastWaiter = 0
  /// The pods whose files are being worked on, each with the calls that wait for their turn.
  private var turns: [String: [CheckedContinuation<Void, Never>]] = [:]

  package init(
    settings: Settings, client: KubeClient?, volumes: (any VolumeService)? = nil, on loop: any EventLoop,
    logger: Logger
  ) {
    self.init(
      settings: settings, source: APIObjectSource(client: client, loop: loop), mounter: LinuxMounter(),
      volumes: volumes, timeout: .seconds(2), logger: logger)
  }

  init(
    settings: Settings, source: any ObjectSource, mounter: any Mounter, volumes: (any VolumeService)? = nil,
    timeout: Duration, logger: Logger
  ) {
    self.settings = settings
    self.source = source
    self.mounter = mounter
    volumeService = volumes
    self.timeout = timeout
    self.logger = logger
  }

  /// Keeps volumes current until it is cancelled. Volumes then stay as they are.
  package func run() async {
    for await report in reports.stream {
      perform(cache.apply(report.updates, from: report.id))
      for waiter in cacheWaiters.values { waiter.yield() }
    }
    for uid in pods.keys.sorted() { forget(uid) }
  }

  /// The pods that have a directory on the node.
  package func podUIDs() async throws(PodEnvironmentError) -> [String] {
    let root = settings.rootDirectory
    return try await performFileWork { () throws(PodEnvironmentError) in try PodDirectory.uids(root: root) }
  }

  /// Removes the pod's volumes and all its other files.
  package func remove(podUID: String) async throws(PodEnvironmentError) {
    let directory = try directory(of: podUID)
    await takeTurn(podUID)
    defer { endTurn(podUID) }
    forget(podUID)
    try await releaseMountedVolumes(in: directory)
    try await performFileWork(directory.remove)
  }

  nonisolated func directory(of uid: String) throws(PodEnvironmentError) -> PodDirectory {
    try PodDirectory(root: settings.rootDirectory, uid: uid, mounter: mounter)
  }

  // MARK: Watches

  func track(_ pod: Pod) {
    if pods[pod.uid] == nil { pods[pod.uid] = TrackedPod(pod: pod) }
    perform(cache.add(pod))
  }

  func forget(_ uid: String) {
    let tracked = pods.removeValue(forKey: uid)
    tracked?.tokenRenewal?.cancel()
    tracked?.certificateRenewal?.cancel()
    for task in tracked?.adoptions ?? [] { task.cancel() }
    perform(cache.remove(podUID: uid))
  }

  private func perform(_ actions: [SourceCache.Action]) {
    for action in actions {
      switch action {
      case .start(let id, let subscription):
        watches[id] = source.watch(subscription) { [reports = reports.continuation] in reports.yield((id, $0))
        }
      case .stop(let id): watches.removeValue(forKey: id)?()
      case .refresh(let uid):
        observeCertificates(uid)
        queueRefresh(uid)
      }
    }
  }

  /// Repeats the attempt at each update of the cache while it lacks an object, for as long as `timeout` allows.
  func waitingForWatches<Value>(_ attempt: () throws(PodEnvironmentError) -> Value)
    async throws(PodEnvironmentError) -> Value
  {
    do { return try attempt() } catch { guard error.awaitsWatch else { throw error } }
    let (updates, waiter) = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))
    lastWaiter += 1
    let id = lastWaiter
    cacheWaiters[id] = waiter
    let timer = Task { [timeout] in
      try? await Task.sleep(for: timeout)
      waiter.finish()
    }
    defer {
      timer.cancel()
      cacheWaiters[id] = nil
    }
    for await _ in updates {
      do { return try attempt() } catch { guard error.awaitsWatch else { throw error } }
    }
    return try attempt()
  }

  // MARK: Turns

  func takeTurn(_ uid: String) async {
    guard turns[uid] != nil else { return turns[uid] = [] }
    await withCheckedContinuation { turns[uid, default: []].append($0) }
  }

  func endTurn(_ uid: String) {
    precondition(turns[uid] != nil, "a turn ends that was not taken")
    if turns[uid]?.isEmpty == true { turns[uid] = nil } else { turns[uid]?.removeFirst().resume() }
  }
}
