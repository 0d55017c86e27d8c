internal import ControllerRuntime
internal import HostNetworking
internal import KubeObject
internal import KubeTypes

/// Maintains the EndpointSlices of each Service that has a selector. The garbage collector deletes them with their
/// Service.
struct EndpointSliceController: Reconciler {
  let name = "endpointslice-controller"
  let eventSource = "endpoint-slice-controller"
  let queueName = "endpoint_slice"

  private let capacity: Int
  private let index: SliceIndex
  private var tracker = ServiceTracker()
  /// Nil after a change of the nodes, until a Service needs it.
  private var zoneShares: ZoneShares?
  /// For each Service with proportional hints and each of its address types, the last event about them.
  private var hintReports: [ObjectKey: [String: String]] = [:]

  init(maxEndpointsPerSlice: Int) {
    capacity = maxEndpointsPerSlice
    index = SliceIndex(capacity: maxEndpointsPerSlice)
  }

  func register(_ watches: inout Watches) {
    watches.observe(Service.self)
    watches.observe(Pod.self)
    watches.observe(Node.self)
    watches.observe(EndpointSlice.self)
    watches.index(index.index)
  }

  // MARK: Changes

  mutating func observe(_ change: CacheChange, in context: ReconcileContext) -> [ObjectKey] {
    if let (old, new) = change.as(Pod.self) { return tracker.podChanged(from: old, to: new) }
    if let (old, new) = change.as(EndpointSlice.self) { return sliceChanged(from: old, to: new) }
    if let (old, new) = change.as(Node.self) { return nodeChanged(from: old, to: new, in: context.cache) }
    if let (old, new) = change.as(Service.self) { return tracker.serviceChanged(from: old, to: new) }
    return []
  }

  private mutating func sliceChanged(from old: EndpointSlice?, to new: EndpointSlice?) -> [ObjectKey] {
    let before = old?.service(managedBy: SliceIndex.manager)
    let after = new?.service(managedBy: SliceIndex.manager)
    let services = Set([before, after].compactMap(\.self)).sorted()
    for service in services {
      func pods(_ slice: EndpointSlice?, of owner: ObjectKey?) -> Set<String> {
        owner == service ? slice?.podNames ?? [] : []
      }
      tracker.touch(
        slice: (new ?? old)?.name ?? "", of: service,
        pods: pods(old, of: before).symmetricDifference(pods(new, of: after)))
    }
    return services
  }

  private mutating func nodeChanged(from old: Node?, to new: Node?, in cache: Cache) -> [ObjectKey] {
    var services: Set<ObjectKey> = []
    if old == nil || new == nil || old?.zone != new?.zone || (old?.silence == nil) != (new?.silence == nil) {
      for pod in cache.pods(onNode: (new ?? old)?.name ?? "") { services.formUnion(tracker.touch(pod)) }
    }
    // Nobody has relied on the shares since they were last dropped.
    if zoneShares != nil,
      old.flatMap(ZoneShares.Contribution.init) != new.flatMap(ZoneShares.Contribution.init)
    {
      zoneShares = nil
      services.formUnion(hintReports.keys)
    }
    return services.sorted()
  }

  // MARK: Reconciliation

  mutating func reconcile(_ key: ObjectKey, in context: ReconcileContext) -> Plan {
    var plan = Plan()
    let cache = context.cache
    guard let service = cache.get(Service.self, key).flatMap(SelectingService.init) else {
      hintReports[key] = nil
      return plan
    }
    let stored = index.slices(of: key, in: cache)
    let scope = takeScope(of: service, slices: stored, in: cache)
    // A slice of an earlier Service with this name is on its way to the garbage collector.
    let (own, foreign) = (
      scope.slices.filter { $0.isOwned(by: service.object.uid) },
      scope.slices.filter { !$0.isOwned(by: service.object.uid) }
    )
    var packing = SlicePacking(
      scope.desired, into: own, capacity: capacity, keepsHints: service.hinting == .proportional)
    let inScope = Set(scope.slices.map(\.name))
    for addressType in service.sliceFamilies.map(\.rawValue)
    where !packing.drafts.contains(where: { $0.group.addressType == addressType })
      && !stored.contains(where: { $0.addressType == addressType && !inScope.contains($0.name) })
    {
      // The placeholder tells proxies that there are no endpoints, as opposed to none yet.
      packing.drafts.append(SliceDraft(group: SliceGroup(addressType: addressType, ports: []), endpoints: []))
    }
    packing.reuseObsoleteSlices()
    assignProportionalHints(in: &packing.drafts, of: service, cache: cache, plan: &plan)

    let writes = writes(packing, deleting: foreign, of: service, in: scope)
    guard !writes.isEmpty else { return plan }
    let failure = FailureEvent(
      service.object, reason: "FailedToUpdateEndpointSlices",
      prefix: "Error updating Endpoint Slices for Service \(key): ")
    if let pod = scope.podsWithoutNode.first {
      let problem = "skipping Pod \(pod.name) for Service \(key): Node \(pod.spec.nodeName) Not Found"
      plan.event(failure.event(for: .badRequest(problem)))
    }
    writes.send(in: &plan, onFailure: failure)
    // A write may fail, so the next reconciliation has to look at all of this again.
    for slice in writes.affectedSlices { tracker.touch(slice: slice.name, of: key, pods: slice.movedPods) }
    return plan
  }

  /// Returns what has to be looked at, and starts to record further changes if the Service is large.
  private mutating func takeScope(
    of service: SelectingService, slices: [EndpointSlice], in cache: Cache
  ) -> SliceScope {
    let key = service.key
    if service.hinting != .proportional, let changes = tracker.changes(of: key) {
      tracker.track(key)
      let part = SliceScope(service, changes: changes, slices: slices, index: index, cache: cache)
      if part.silentNodes.isEmpty { return part }
    }
    let scope = SliceScope(service, slices: slices, cache: cache)
    // Proportional hints depend on all endpoints, so such a Service is always read whole.
    if scope.silentNodes.isEmpty,
      scope.desired.values.reduce(0, { $0 + $1.count }) > ServiceTracker.smallService
    {
      tracker.track(key)
    } else {
      tracker.forget(key)
    }
    return scope
  }

  private mutating func writes(
    _ packing: SlicePacking, deleting foreign: [EndpointSlice], of service: SelectingService,
    in scope: SliceScope
  ) -> SliceWrites {
    var labels = service.inheritedLabels
    labels[NetworkLabel.serviceName] = service.key.name
    labels[NetworkLabel.sliceManagedBy] = SliceIndex.manager
    let triggerTime = tracker.takeTriggerTime(of: service.key)
    return SliceWrites(packing, owner: service.object, deleting: foreign) { slice in
      slice.labels == labels
        && slice.annotations[NodeSilence.endpointsAnnotation] == scope.avoidedEndpoints(in: slice)
    } decorate: { slice in
      let avoided = scope.avoidedEndpoints(in: slice)
      slice.metadata.labels = labels
      slice.metadata.annotations[NetworkAnnotation.triggerTime] = triggerTime
      slice.metadata.annotations[NodeSilence.endpointsAnnotation] = avoided
    }
  }

  /// Also reports in an event when hints begin, end, or are refused for another reason than before.
  private mutating func assignProportionalHints(
    in drafts: inout [SliceDraft], of service: SelectingService, cache: Cache, plan: inout Plan
  ) {
    let enabled = "Topology Aware Hints has been enabled"
    let before = hintReports.removeValue(forKey: service.key) ?? [:]
    for addressType in service.sliceFamilies.map(\.rawValue) {
      var report = before[addressType] == enabled ? "Topology Aware Hints has been disabled" : nil
      if service.hinting == .proportional {
        let zones = zoneShares ?? ZoneShares(cache.list(Node.self))
        zoneShares = zones
        report =
          ZoneAllocation.assignHints(in: &drafts, addressType: addressType, zones: zones)?.message ?? enabled
        hintReports[service.key, default: [:]][addressType] = report
      }
      guard let report, report != before[addressType] else { continue }
      plan.event(
        service.object, report == enabled ? .normal : .warning,
        reason: report == enabled ? "TopologyAwareHintsEnabled" : "TopologyAwareHintsDisabled",
        message: "\(report), addressType: \(addressType)")
    }
  }
}
