internal import CSI
internal import ComponentHost
package import ControllerRuntime
internal import HTTP2
internal import Host
package import KubeClient
internal import KubeObject
internal import KubeTypes
package import Logging
package import NIOCore
package import VolumeManager

/// Runs a node's `VolumeManager`: carries out its calls, each in a task of its own, and gives it what it observes.
///
/// A node without a CSI driver has no watch here.
package actor NodeVolumes: VolumeService {
  package enum Report: Sendable {
    /// The unique names that are now held (true), or no longer.
    case holds([String: Bool])
    case event(RecordedEvent)
  }

  private struct Waiter {
    var isConcerned: @Sendable (VolumeManager.Plan) -> Bool
    var changes: AsyncStream<Void>.Continuation
  }

  /// For one consumer. A volume is reported as held before its first call is made.
  package nonisolated let reports: AsyncStream<Report>
  /// What the disk had recorded at the start. The Node must not be written without these.
  package nonisolated let inheritedVolumes: [String]

  let layout: VolumeLayout
  let mounts: BuiltInMounts
  let client: KubeClient
  let api: StorageAPI
  let loop: any EventLoop
  let logger: Logger
  let meter = VolumeMetrics()
  var manager: VolumeManager
  var registry = DriverRegistry()
  /// By the volumes' unique names.
  var expansions: [String: ClaimExpansion] = [:]
  /// The staging and target paths that were mount points after their calls. A CSI driver need not mount anything.
  var mountPoints: Set<String> = []
  /// By the UID of the pod.
  var tokens: [String: [CSITokenRequest.Key: (status: TokenRequestStatus, renewal: Int64)]] = [:]

  private let reporter: AsyncStream<Report>.Continuation
  private var timer: (time: Duration, task: Task<Void, Never>)?
  private var waiters: [Int: Waiter] = [:]
  private var lastWaiter = 0
  private var isStopped = false

  /// Reads the records, and makes the directories that the pods of plugins mount.
  package init(root: String, nodeName: String, client: KubeClient, on loop: any EventLoop, logger: Logger)
    throws
  {
    // Links stay unresolved: a driver's container has the directory only under this name.
    let layout = VolumeLayout(root: root, nodeName: nodeName)
    for name in ["plugins", "plugins_registry", "pods"] {
      // On a full disk the kubelet must still start, so that it can evict pods.
      do { try VolumeLayout.makeDirectories("\(layout.root)/\(name)") } catch { logger.error("\(error)") }
    }
    let manager = VolumeManager(
      found: try layout.found {
        logger.warning("cannot read a volume's vol_data.json", metadata: ["directory": "\($0)"])
      })
    (self.layout, self.manager, self.client, self.loop, self.logger) = (layout, manager, client, loop, logger)
    (mounts, api) = (BuiltInMounts(layout: layout), StorageAPI(client))
    inheritedVolumes = manager.heldVolumes
    (reports, reporter) = AsyncStream.makeStream()
  }

  package nonisolated var registryDirectory: String { layout.root + "/plugins_registry" }

  /// Runs until it is cancelled. Volumes then stay as they are.
  package func run() async {
    advance()
    await followDrivers()
    isStopped = true
    timer?.task.cancel()
  }

  // MARK: VolumeService

  package func request(_ use: VolumeUse) async {
    await noteLostMounts(of: use)
    manager.request(use)
    advance()
  }

  package func progress(of use: VolumeUse, timeout: Duration) async -> VolumeProgress {
    let name = use.record.uniqueName
    let progress = await wait(timeout, on: { $0.volumes.contains(name) }, for: { $0.progress(of: use) })
    guard progress == .awaitsAttachment, await hasExceededAttachmentLimit(use) else { return progress }
    return .exceedsAttachmentLimit
  }

  package func target(of use: VolumeUse) async -> (path: String, needsOwnership: Bool) {
    let path = layout.containerSource(use.record, use.pod.uid)
    guard manager.needsOwnership(use) else { return (path, false) }
    return (path, await mayChangeOwnership(for: use))
  }

  package func release(podUID: String, timeout: Duration) async -> VolumeProgress {
    defer { tokens[podUID] = nil }
    guard !manager.records(ofPod: podUID).isEmpty else { return .done }
    manager.release(podUID: podUID)
    advance()
    return await wait(timeout, on: { $0.pods.contains(podUID) }, for: { $0.progress(ofReleasing: podUID) })
  }

  package func usage(at path: String, podUID: String) async -> VolumeUsage? {
    let record = manager.records(ofPod: podUID).first { layout.containerSource($0, podUID) == path }
    guard let record, record.plugin == .csi else { return await BuiltInMounts.usage(at: path) }
    return await usage(of: record, podUID: podUID)
  }

  package nonisolated func recordSetUp(plugin: String, hasFailed: Bool, _ duration: Duration) {
    meter.record(plugin: plugin, hasFailed: hasFailed, duration)
  }

  package func metrics(others: [String: Int]) -> [UInt8] { meter.text(manager, others: others) }

  // MARK: Calls

  /// Follows each change of the manager.
  func advance() {
    guard !isStopped else { return }
    let plan = manager.plan(at: Clocks.uptime)
    if !plan.holds.isEmpty { reporter.yield(.holds(plan.holds)) }
    for call in plan.calls { Task { await carryOut(call) } }
    if plan.wakeTime != timer?.time {
      timer?.task.cancel()
      timer = plan.wakeTime.map { time in (time, Task { await wake(at: time) }) }
    }
    for waiter in waiters.values where waiter.isConcerned(plan) { waiter.changes.yield() }
  }

  private func wake(at time: Duration) async {
    guard (try? await Task.sleep(for: time - Clocks.uptime)) != nil else { return }
    if timer?.time == time { timer = nil }
    advance()
  }

  private func carryOut(_ call: VolumeCall) async {
    let start = Clocks.uptime
    var (failure, hasActed): (VolumeCall.Failure?, Bool) = (nil, true)
    do {
      hasActed = try await perform(call)
      try await checkMount(after: call)
    } catch {
      failure = VolumeCall.Failure(error)
      // The driver no longer knows the volume. The record goes only if nothing is mounted any more.
      if (error as? GRPCStatus)?.code == .notFound, Self.takesDown(call),
        (try? await removeRecord(of: call)) != nil
      {
        failure = nil
      }
    }
    if let error = failure, call.leavesNothing(after: error), (try? await removeRecord(of: call)) == nil {
      failure?.isFinal = false
    }
    if hasActed { meter.record(call, hasFailed: failure != nil, Clocks.uptime - start) }
    if let failure { report(failure, of: call) }
    manager.finish(call, failure, at: Clocks.uptime)
    if !manager.holds(call.record) { expansions[call.record.uniqueName] = nil }
    advance()
  }

  private static func takesDown(_ call: VolumeCall) -> Bool {
    switch call.action {
    case .unpublish, .unstage: true
    case .stage, .publish, .expand: false
    }
  }

  /// Returns false if it has only looked.
  private func perform(_ call: VolumeCall) async throws -> Bool {
    let (record, isCSI) = (call.record, call.record.plugin == .csi)
    switch call.action {
    case .stage(let use): isCSI ? try await stage(use, as: record) : try await mounts.stage(use)
    case .publish(let use):
      isCSI ? try await publish(use, staged: call.staged) : try await mounts.publish(use)
    case .expand(let use): return try await expand(use, staged: call.staged)
    case .unpublish(let uid):
      if isCSI {
        try await driver(of: record).client.unpublish(record.handle, at: layout.targetPath(record, uid))
      } else {
        try await mounts.unpublish(record, podUID: uid)
      }
      try await removeRecord(of: call)
    case .unstage:
      if !isCSI {
        try await BuiltInMounts.unmount(layout.stagingPath(record), of: record)
      } else if try driver(of: record).traits.capabilities.contains(.staging) {
        try await driver(of: record).client.unstage(record.handle, at: layout.stagingPath(record))
      }
      try await removeRecord(of: call)
    }
    return true
  }

  private func removeRecord(of call: VolumeCall) async throws {
    try await BlockingThread.run { [layout] in
      switch call.action {
      case .stage, .unstage: try layout.removeStage(call.record)
      case .publish(let use): try layout.removePublication(call.record, use.pod.uid)
      case .unpublish(let uid): try layout.removePublication(call.record, uid)
      case .expand: break
      }
    }
    if let path = mountPoint(of: call) { mountPoints.remove(path) }
  }

  /// The failures for which no pod may wait, such as one that has outlived a kubelet. The kubelet reports the others.
  private func report(_ failure: VolumeCall.Failure, of call: VolumeCall) {
    switch call.action {
    case .stage(let use) where call.prior != .absent, .publish(let use) where call.prior != .absent:
      record(event: use.pod, .warning, "FailedMount", call.describe(failure))
    case .expand(let use): record(event: use.pod, .warning, "VolumeResizeFailed", call.describe(failure))
    case .unstage:
      logger.warning("cannot unstage a volume; will retry", metadata: ["error": "\(call.describe(failure))"])
    default: break
    }
  }

  func record(event object: some ResourceView, _ type: EventType, _ reason: String, _ message: String) {
    var event = RecordedEvent(object, type, reason: reason, message: message, source: "kubelet")
    event.host = layout.nodeName
    reporter.yield(.event(event))
  }

  private func wait(
    _ timeout: Duration, on isConcerned: @escaping @Sendable (VolumeManager.Plan) -> Bool,
    for progress: (VolumeManager) -> VolumeProgress
  ) async -> VolumeProgress {
    func isOpen() -> Bool { [.pending, .awaitsAttachment].contains(progress(manager)) }
    guard isOpen(), timeout > .zero else { return progress(manager) }
    let (changes, waiter) = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))
    lastWaiter += 1
    let id = lastWaiter
    waiters[id] = Waiter(isConcerned: isConcerned, changes: waiter)
    let timer = Task {
      try? await Task.sleep(for: timeout)
      waiter.finish()
    }
    for await _ in changes where !isOpen() { break }
    timer.cancel()
    waiters[id] = nil
    return progress(manager)
  }
}
