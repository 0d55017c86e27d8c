internal import ControllerRuntime
internal import KubeClient
internal import KubeObject
internal import KubeTypes

/// Maintains the Endpoints of each Service that has a selector, and deletes Endpoints whose Service is gone.
struct EndpointsController: Reconciler {
  /// Endpoints hold at most this many addresses. EndpointSlices have the rest.
  static let capacity = 1000

  let name = "endpoints-controller"
  let serviceAccount = "endpoint-controller"
  let eventSource = "endpoint-controller"
  let queueName = "endpoint"

  private var tracker = ServiceTracker()
  /// The backends of each Service whose changes the tracker records.
  private var largeServices: [ObjectKey: [Backend]] = [:]

  func register(_ watches: inout Watches) {
    watches.observe(Service.self)
    watches.observe(Pod.self)
    // As upstream, a user's change of Endpoints stays until the Service or one of its pods changes, and Endpoints
    // may be created before their Service.
    watches.watch(Endpoints.self) { old, new, _ in new == nil ? old.map { [$0.key] } ?? [] : [] }
    watches.start(Self.leftoversKey)
  }

  mutating func observe(_ change: CacheChange, in context: ReconcileContext) -> [ObjectKey] {
    if let (old, new) = change.as(Pod.self) { return tracker.podChanged(from: old, to: new) }
    if let (old, new) = change.as(Service.self) { return tracker.serviceChanged(from: old, to: new) }
    return []
  }

  mutating func reconcile(_ key: ObjectKey, in context: ReconcileContext) -> Plan {
    if key == Self.leftoversKey { return findLeftovers(in: context) }
    var plan = Plan()
    let existing = context.cache.get(Endpoints.self, key)
    let cached = context.cache.get(Service.self, key)
    guard let service = cached.flatMap(SelectingService.init) else {
      largeServices[key] = nil
      if cached == nil, let existing, !existing.isDeleting { plan.send(.delete(existing)) }
      return plan
    }
    if existing != nil, let delay = tracker.changes(of: key)?.delay(at: context.uptime) {
      plan.requeue(after: delay)
      return plan
    }
    let subsets = [Subset](packing: backends(of: service, in: context))
    let triggerTime = tracker.takeTriggerTime(of: key)
    guard var endpoints = Self.updated(existing, of: service, subsets: subsets) else { return plan }
    endpoints.metadata.annotations[NetworkAnnotation.triggerTime] = triggerTime
    let (reason, action) =
      existing == nil
      ? ("FailedToCreateEndpoint", "create endpoint for service")
      : ("FailedToUpdateEndpoint", "update endpoint")
    plan.send(
      existing == nil ? .create(endpoints) : .update(endpoints),
      onFailure: FailureEvent(endpoints, reason: reason, prefix: "Failed to \(action) \(key): "),
      ignoring: { $0.isNamespaceTerminating })
    return plan
  }

  private mutating func backends(of service: SelectingService, in context: ReconcileContext) -> [Backend] {
    let key = service.key
    var backends = largeServices.removeValue(forKey: key) ?? []
    let changed = backends.isEmpty ? nil : tracker.changes(of: key)?.pods
    backends.removeAll { changed?.contains($0.address.target?.name ?? "") ?? true }
    var resolved = SelectingService.ResolvedPorts()
    backends += service.pods(named: changed, in: context.cache).compactMap {
      Backend($0, of: service, resolved: &resolved)
    }
    guard backends.count > ServiceTracker.smallService else {
      tracker.forget(key)
      return backends
    }
    // Sorting what is nearly sorted takes linear time.
    backends.sort { $0.address.identity < $1.address.identity }
    largeServices[key] = backends
    tracker.track(key, batchingFor: backends.count, at: context.uptime)
    return backends
  }

  /// Returns the Endpoints to write, or nil if the existing ones are right.
  private static func updated(_ existing: Endpoints?, of service: SelectingService, subsets: [Subset])
    -> Endpoints?
  {
    let truncated = subsets.truncated(to: capacity)
    let overCapacity = truncated == nil ? nil : "truncated"
    var labels = service.inheritedLabels
    labels[NetworkLabel.endpointsManagedBy] = "endpoint-controller"
    if let existing, existing.labels == labels,
      existing.annotations[NetworkAnnotation.overCapacity] == overCapacity,
      existing.subsets.map(Subset.init).repacked == truncated ?? subsets
    {
      return nil
    }
    return (existing ?? Endpoints()).with {
      $0.metadata.name = service.key.name
      $0.metadata.namespace = service.key.namespace
      $0.metadata.labels = labels
      $0.metadata.annotations[NetworkAnnotation.overCapacity] = overCapacity
      $0.subsets = (truncated ?? subsets).map(\.view)
    }
  }

  // MARK: Endpoints whose Service was deleted while no controller was active

  private static let leftoversKey = ObjectKey(name: "leftovers")
  /// Younger Endpoints may still be waiting for their Service. The search runs at each change of leader, for
  /// which a slow response can be enough.
  private static let graceSeconds: Int64 = 60

  private func findLeftovers(in context: ReconcileContext) -> Plan {
    var plan = Plan()
    for endpoints in context.cache.list(Endpoints.self)
    where endpoints.annotations[NetworkAnnotation.leader] == nil
      && context.cache.get(Service.self, endpoints.key) == nil
    {
      let age = context.now.seconds - (endpoints.metadata.creationTimestamp ?? context.now).seconds
      plan.enqueue(endpoints.key, after: .seconds(Self.graceSeconds - min(max(age, 0), Self.graceSeconds)))
    }
    return plan
  }
}
