internal import ControllerRuntime
internal import HostNetworking
internal import KubeClient
internal import KubeHelpers
internal import KubeObject
internal import KubeTypes
internal import NodeLiveness

/// Marks silent nodes as unreachable, mirrors conditions as taints, and takes the pods of silent nodes out of
/// their Services. `TaintEvictionController` does the evicting.
///
/// A key is a node, a pod, or `monitorKey`, which drives the `HeartbeatMonitor`.
struct NodeLifecycleController: Reconciler {
  static let leaseNamespace = "kube-node-lease"
  /// No node can have this name.
  static let monitorKey = ObjectKey(name: "/monitor")

  enum Step: Sendable {
    case probe
    case readLease(sentAt: Duration)
    case markUnreachable
  }

  /// What was last seen of a node. It is counted in `zones` exactly as it stands here.
  private struct Record {
    var zone: String
    var isExcludedFromZone: Bool
    var readiness: NodeReadiness
    var readinessSince: Duration
    var statusHeartbeat: Timestamp?
    var renewTime: Timestamp?
    var leaseSeconds: Int?
    /// The rate limit has let the node through, so a failed write is repeated without waiting again.
    var isAdmitted = false
    /// Since when this process has seen it `isInClusterShutdown`.
    var awaitedSince: Duration?
    var owesRegisteredEvent = false
    var owesNotReadyEvent = false
  }

  let name = "node-lifecycle-controller"
  let serviceAccount = "node-controller"
  let eventSource = "node-controller"
  let queueName = "node_lifecycle_controller"

  private let settings: NodeControllerSet.Settings
  private var records: [String: Record] = [:]
  private var removedNodes: [RecordedEvent.Subject] = []
  private var zones: ZoneTable
  private var monitor = HeartbeatMonitor()
  /// When the monitor runs next. Nil if it has nothing to wait for.
  private var nextScan: Duration?
  private var hasStarted = false
  /// `zones.suspendsEviction` as the monitor last saw it, and when that last changed.
  private var wasSuspended = false
  private var suspensionChange: Duration?

  init(_ settings: NodeControllerSet.Settings) {
    self.settings = settings
    zones = ZoneTable(settings)
  }

  func register(_ watches: inout Watches) {
    watches.observe(Node.self)
    watches.observe(Lease.self)
    watches.narrow(Lease.self, namespace: Self.leaseNamespace)
    watches.observe(Pod.self)
    watches.start(Self.monitorKey)
  }

  // MARK: Changes

  mutating func observe(_ change: CacheChange, in context: ReconcileContext) -> [ObjectKey] {
    let name = change.key.name
    if let (old, new) = change.as(Pod.self) { return isAffected(old, new) ? [change.key] : [] }
    if let lease = change.new(Lease.self), change.key.namespace == Self.leaseNamespace {
      noteRenewal(lease.spec, of: name, at: context.uptime)
      return monitorKeys(for: name)
    }
    guard let (old, new) = change.as(Node.self) else { return [] }
    if let record = records[name], !record.isExcludedFromZone {
      zones.count(record.readiness, in: record.zone, times: -1)
    }
    guard let new else {
      records[name] = nil
      monitor.forget(name)
      if let old { removedNodes.append(RecordedEvent.Subject(old)) }
      return [Self.monitorKey]
    }
    let before = records[name]?.readiness
    let readiness = note(new, in: context)
    // Pods go on serving while their kubelet reports a fault, such as a runtime that is away.
    let arePodsInDoubt =
      readiness == .unreachable
      ? before != .unreachable
      : readiness == .notReady && (before == nil || (new.isShuttingDown && old?.isShuttingDown != true))
    let pods = arePodsInDoubt ? context.cache.pods(onNode: name).map(\.key) : []
    return monitorKeys(for: name) + [change.key] + pods
  }

  /// A live kubelet has the last word on its pods, so they are marked only when they arrive on an unhealthy
  /// node. A write from a silent one can only be a late one.
  private func isAffected(_ old: Pod?, _ new: Pod?) -> Bool {
    guard let node = new?.spec.nodeName, records[node]?.readiness.isUnhealthy == true else { return false }
    return old?.spec.nodeName != node || monitor.state(of: node) == .silent
  }

  private func monitorKeys(for node: String) -> [ObjectKey] {
    let isDueEarlier = monitor.overdueTime(of: node).map { due in
      nextScan.map { due + HeartbeatMonitor.probeInterval < $0 } ?? true
    }
    return isDueEarlier == true || zones.suspendsEviction != wasSuspended ? [Self.monitorKey] : []
  }

  private mutating func note(_ node: Node, in context: ReconcileContext) -> NodeReadiness {
    let condition = node.readyCondition
    let readiness = NodeReadiness(condition)
    var record = records[node.name] ?? firstRecord(of: node, readiness, in: context)
    let isHeartbeat = record.readiness != readiness || record.statusHeartbeat != condition?.lastHeartbeatTime
    if record.readiness != readiness {
      record.owesNotReadyEvent = record.readiness == .ready && readiness == .unreachable
      record.isAdmitted = record.isAdmitted && readiness.isUnhealthy
      record.readiness = readiness
      record.readinessSince = context.uptime
    }
    record.statusHeartbeat = condition?.lastHeartbeatTime
    record.awaitedSince = node.isInClusterShutdown ? record.awaitedSince ?? context.uptime : nil
    record.zone = node.zoneKey
    // A ready arbiter is no place for evicted pods, so it must not hide that no other node is.
    record.isExcludedFromZone = node.labels["node.kubernetes.io/exclude-disruption"] != nil || node.isArbiter
    if !record.isExcludedFromZone { zones.count(readiness, in: record.zone, times: 1) }
    store(record, of: node.name, at: context.uptime)
    // Unknown is what this controller writes, so it is no sign of life.
    if isHeartbeat && readiness != .unreachable { monitor.heard(from: node.name, at: context.uptime) }
    return readiness
  }

  private func firstRecord(of node: Node, _ readiness: NodeReadiness, in context: ReconcileContext) -> Record
  {
    let lease = context.cache.get(Lease.self, namespace: Self.leaseNamespace, name: node.name)?.spec
    // A failover does not announce all nodes again.
    let isYoung = node.metadata.creationTimestamp.map { context.now < $0.adding(seconds: 60) } ?? false
    return Record(
      zone: "", isExcludedFromZone: false, readiness: readiness, readinessSince: context.uptime,
      renewTime: lease?.renewTime, leaseSeconds: lease?.leaseDurationSeconds,
      owesRegisteredEvent: hasStarted || isYoung)
  }

  /// The time of the renewal is from the node's clock, so all that counts is whether it has changed.
  private mutating func noteRenewal(_ lease: LeaseSpec, of node: String, at uptime: Duration) {
    guard let index = records.index(forKey: node) else { return }
    let (renewTime, seconds) = (lease.renewTime, lease.leaseDurationSeconds)
    if records.values[index].renewTime != renewTime {
      records.values[index].renewTime = renewTime
      monitor.heard(from: node, at: uptime)
    }
    if records.values[index].leaseSeconds != seconds {
      var record = records.values[index]
      record.leaseSeconds = seconds
      store(record, of: node, at: uptime)
    }
  }

  private mutating func store(_ record: Record, of node: String, at uptime: Duration) {
    records[node] = record
    monitor.track(node, gracePeriod: gracePeriod(record), isExempt: record.isExcludedFromZone, at: uptime)
  }

  private func gracePeriod(_ record: Record) -> Duration {
    if record.readiness == .unreported { return settings.nodeStartupGracePeriod }
    // A Lease with another duration than the default is its owner's choice for that node.
    guard let seconds = record.leaseSeconds, seconds > 0, .seconds(seconds) != LivenessTimes.lease else {
      return settings.nodeMonitorGracePeriod
    }
    let chosen = Duration.seconds(min(seconds, Int(Int32.max)))
    return settings.hasLongerGracePeriod ? max(chosen, settings.nodeMonitorGracePeriod) : chosen
  }

  // MARK: Plans

  mutating func reconcile(_ key: ObjectKey, in context: ReconcileContext) -> ReconcilePlan<Step> {
    if key == Self.monitorKey { return runMonitor(in: context) }
    guard key.namespace.isEmpty else { return markNotReady(key, in: context) }
    guard let node = context.cache.get(Node.self, key), let record = records[key.name] else { return .init() }
    var plan = ReconcilePlan<Step>()
    announce(node, record, &plan)
    if monitor.state(of: key.name) == .suspect {
      // The watch may be stale. The role of this controller covers no Leases, but that of the process does.
      var request = APIRequest.list(
        Lease.resource, namespace: Self.leaseNamespace,
        ListOptions(fieldSelector: "metadata.name=\(key.name)"))
      request.usesOwnIdentity = true
      plan.send(request)
      plan.resume(at: .readLease(sentAt: context.uptime))
      return plan
    }
    var updated = node
    let evicting = isEvicting(node, record, &plan, at: context.uptime)
    let taints = ConditionTaints.taints(of: node, evicting: evicting, at: context.now)
    let hasOtherTaints = taints != node.spec.taints
    if hasOtherTaints { updated.spec.taints = taints }
    let hasOtherLabels = updated.updateBetaLabels()
    let remainingWait = record.awaitedSince.map { $0 + PowerKey.returnTime - context.uptime }
    let isOverdue = remainingWait.map { $0 <= .zero } ?? false
    if isOverdue {
      updated.metadata.annotations[PowerKey.shutdown] = nil
      plan.log(
        .warning, "node \(key.name) has not booted since the cluster's shutdown, so its pods wait no longer")
    } else if let remainingWait {
      plan.requeue(after: remainingWait)
    }
    if hasOtherTaints || hasOtherLabels || isOverdue {
      plan.send(.update(updated), ignoring: { $0.code == 404 })
    }
    return plan
  }

  mutating func resume(
    _ key: ObjectKey, at step: Step, responses: [APIResponse], in context: ReconcileContext
  ) -> ReconcilePlan<Step> {
    guard let response = responses.first else { return .init() }
    switch step {
    case .probe: return finishProbe(response, at: context.uptime)
    case .readLease(let sentAt): return judge(key.name, response, sentAt: sentAt, in: context)
    case .markUnreachable:
      var plan = ReconcilePlan<Step>()
      switch response {
      case .success:
        monitor.confirm(key.name)
        plan.log(.warning, "node \(key.name) has stopped sending heartbeats and is marked as unreachable")
      case .failure(let status) where status.code == 409: break
      case .failure(let status):
        monitor.adjourn(key.name, at: context.uptime)
        plan.log(.warning, "cannot mark node \(key.name) as unreachable: \(status.message)")
      }
      plan.requeue(after: HeartbeatMonitor.probeInterval)
      return plan
    }
  }

  private mutating func announce(_ node: Node, _ record: Record, _ plan: inout ReconcilePlan<Step>) {
    if record.owesRegisteredEvent {
      let message = "Node \(node.name) event: Registered Node \(node.name) in Controller"
      plan.event(node, .normal, reason: "RegisteredNode", message: message)
    }
    if record.owesNotReadyEvent {
      plan.event(
        node, .normal, reason: "NodeNotReady", message: "Node \(node.name) status is now: NodeNotReady")
    }
    records[node.name]?.owesRegisteredEvent = false
    records[node.name]?.owesNotReadyEvent = false
  }

  private func markNotReady(_ key: ObjectKey, in context: ReconcileContext) -> ReconcilePlan<Step> {
    var plan = ReconcilePlan<Step>()
    guard var pod = context.cache.get(Pod.self, key),
      records[pod.spec.nodeName]?.readiness.isUnhealthy == true,
      var condition = pod.status.condition(PodConditionType.ready), condition.status != .false
    else { return plan }
    condition.status = .false
    _ = pod.status.setCondition(condition, at: context.now)
    plan.send(
      .updateStatus(pod),
      onSuccess: SuccessEvent(pod, .warning, reason: "NodeNotReady", message: "Node is not ready"),
      ignoring: { $0.code == 404 })
    return plan
  }

  // MARK: Silence

  private mutating func runMonitor(in context: ReconcileContext) -> ReconcilePlan<Step> {
    var plan = ReconcilePlan<Step>()
    hasStarted = true
    for subject in removedNodes {
      let message = "Node \(subject.key.name) event: Removing Node \(subject.key.name) from Controller"
      plan.event(RecordedEvent(subject, .normal, reason: "RemovingNode", message: message))
    }
    removedNodes = []
    if zones.suspendsEviction != wasSuspended {
      wasSuspended = zones.suspendsEviction
      let unhealthy = records.filter { $0.value.readiness.isUnhealthy }.keys.sorted()
      for name in unhealthy { plan.enqueue(ObjectKey(name: name)) }
      suspensionChange = context.uptime
      if !unhealthy.isEmpty {
        plan.log(wasSuspended ? "eviction is suspended while most nodes are unhealthy" : "eviction resumes")
      }
    }
    switch monitor.scan(at: context.uptime) {
    case .probe(let node):
      nextScan = context.uptime
      var request = APIRequest.get(Node.resource, ObjectKey(name: node))
      request.onlyMetadata = true
      plan.send(request)
      plan.resume(at: .probe)
    case .scan(let time):
      nextScan = time
      plan.requeue(after: time - context.uptime)
    case .nothing: nextScan = nil
    }
    return plan
  }

  private mutating func finishProbe(_ response: APIResponse, at uptime: Duration) -> ReconcilePlan<Step> {
    var plan = ReconcilePlan<Step>()
    var wasAnswered = true
    if case .failure(let status) = response { wasAnswered = status.code == 404 }
    for name in monitor.probed(wasAnswered: wasAnswered, at: uptime) { plan.enqueue(ObjectKey(name: name)) }
    plan.requeue(after: monitor.probeDelay(at: uptime))
    return plan
  }

  /// Decides about a suspect, given the live read of its Lease.
  private mutating func judge(
    _ name: String, _ response: APIResponse, sentAt: Duration, in context: ReconcileContext
  ) -> ReconcilePlan<Step> {
    var plan = ReconcilePlan<Step>()
    // An old response says nothing about the present: this process may have been paused since.
    let maxReadTime = max(records[name].map(gracePeriod) ?? .zero, .seconds(4)) / 2
    if case .success(let list) = response, context.uptime - sentAt <= maxReadTime {
      if let lease = list.array(at: "items").first {
        noteRenewal(Lease(lease).spec, of: name, at: context.uptime)
      }
    } else {
      monitor.adjourn(name, at: context.uptime)
      if case .failure(let status) = response {
        plan.log(.warning, "cannot read the Lease of the overdue node \(name): \(status.message)")
      }
    }
    if monitor.state(of: name) == .suspect, let node = context.cache.get(Node.self, name: name) {
      guard records[name]?.readiness == .unreachable else {
        plan.send(.updateStatus(node.withUnknownConditions(at: context.now)))
        plan.resume(at: .markUnreachable)
        return plan
      }
      monitor.confirm(name)
    }
    plan.requeue(after: .zero)
    return plan
  }

  // MARK: Eviction

  /// Decides whether the node is to have a NoExecute taint. If it has to wait for one, the plan looks again.
  private mutating func isEvicting(
    _ node: Node, _ record: Record, _ plan: inout ReconcilePlan<Step>, at uptime: Duration
  ) -> Bool {
    guard record.readiness.isUnhealthy, !zones.suspendsEviction, !node.isInClusterShutdown else {
      return false
    }
    if node.spec.taints.contains(where: ConditionTaints.isEvicting) { return true }

    // Nodes come back one by one after a general fault, and the last ones must get their chance.
    var doubts = monitor.lastMassSilence(affecting: node.name).map { [$0] } ?? []
    if let resumption = wasSuspended ? uptime : suspensionChange, record.readinessSince <= resumption {
      doubts.append(resumption)
    }
    if record.readiness == .unreachable && monitor.state(of: node.name) != .silent {
      doubts.append(record.readinessSince)
    }
    if let end = doubts.max().map({ $0 + HeartbeatMonitor.recoveryPeriod }), uptime < end {
      plan.requeue(after: end - uptime)
      return false
    }
    switch record.isAdmitted ? .granted : zones.admitTaint(in: record.zone, at: uptime) {
    case .granted:
      records[node.name]?.isAdmitted = true
      return true
    // The state of the zone, and with it the rate, can change in the meantime.
    case .wait(let delay): plan.requeue(after: min(delay, HeartbeatMonitor.recoveryPeriod))
    case .refused: plan.requeue(after: HeartbeatMonitor.recoveryPeriod)
    }
    return false
  }
}
