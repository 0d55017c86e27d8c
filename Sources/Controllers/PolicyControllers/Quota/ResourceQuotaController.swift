internal import ControllerRuntime
internal import KubeClient
internal import KubeHelpers
internal import KubeObject
internal import KubeSchema
internal import KubeTypes
internal import Quotas

/// Keeps `status.hard` and `status.used` of each ResourceQuota.
///
/// Pods, Services and both kinds of claims are always cached. Any other resource is watched only while a quota counts it.
struct ResourceQuotaController: Reconciler {
  enum Step { case discover }

  /// The key that keeps the watches in line with the quotas and with discovery.
  static let watchesKey = ObjectKey(name: "/watches")

  let name = "resourcequota-controller"
  let queueName = "resource_quota"
  private var served = ServedResources()
  private var charges: [ObjectKey: RecentCharges] = [:]
  private var subscribed: [GroupResource: GroupVersionResource] = [:]

  func register(_ watches: inout Watches) {
    watches.observe(ResourceQuota.self)
    watches.watch(ResourceQuota.self) { old, new, _ in
      (new.map { [$0.key] } ?? []) + (old.map(Self.counted) == new.map(Self.counted) ? [] : [Self.watchesKey])
    }
    Self.watch(in: &watches) { (old: Pod, new) in
      old.isTerminal != new.isTerminal || old.isDeleting != new.isDeleting
        || old.metadata.generation != new.metadata.generation
        || old.extendedResourceClaim != new.extendedResourceClaim
        || old.requests(.includingStatus) != new.requests(.includingStatus)
        || old.limits(.includingStatus) != new.limits(.includingStatus)
    }
    Self.watch(in: &watches) { (old: Service, new) in old.spec != new.spec }
    Self.watch(in: &watches) { (_: PersistentVolumeClaim, _) in true }
    Self.watch(in: &watches) { (old: ResourceClaim, new) in
      old.extendedOwner != new.extendedOwner
    }
    watches.watch(DeviceClass.self) { old, new, cache in
      guard old?.spec.extendedResourceName != new?.spec.extendedResourceName else { return [] }
      return cache.list(ResourceQuota.self).filter(Self.limitsExtendedResources).map(\.key)
    }
  }

  mutating func observe(_ change: CacheChange, in context: ReconcileContext) -> [ObjectKey] {
    if let quota = change.new(ResourceQuota.self) {
      let before = change.old(ResourceQuota.self)?.status.used ?? [:]
      charges[change.key, default: RecentCharges()].record(
        from: before, to: quota.status.used, at: context.uptime)
    }
    guard change.oldObject == nil || change.newObject == nil else { return [] }
    return context.cache.list(ResourceQuota.self, in: change.key.namespace)
      .filter { Self.counted(by: $0).contains(change.resource.groupResource) }.map(\.key)
  }

  func didSync(_ resource: GroupVersionResource, in context: ReconcileContext) -> [ObjectKey] {
    context.cache.list(ResourceQuota.self).filter { Self.counted(by: $0).contains(resource.groupResource) }
      .map(\.key)
  }

  mutating func reconcile(_ key: ObjectKey, in context: ReconcileContext) -> ReconcilePlan<Step> {
    if key == Self.watchesKey { return updateWatches(in: context) }
    var plan = ReconcilePlan<Step>()
    guard let quota = context.cache.get(ResourceQuota.self, key) else {
      charges[key] = nil
      return plan
    }
    let scope = QuotaScope(quota.spec)
    let sources = quota.spec.hard.keys.map { (name: $0, source: QuotaSource($0)) }
    var needed = Set(sources.compactMap(\.source))
    if Self.limitsExtendedResources(quota) { needed.insert(.resourceClaims) }
    let usage = usage(of: needed, in: scope, for: key, context)
    let before = quota.status.used.dictionary
    var used = FieldMap<Quantity>()
    for (name, source) in sources {
      // What cannot be counted keeps its last value.
      used[name] = before[name]
      guard let source else { continue }
      if case .count(let resource) = source {
        guard let watched = subscribed[resource], context.cache.isSynced(watched) else { continue }
        used[name] = Quantity(
          Int64(scope.isUnrestricted ? context.cache.count(watched, in: key.namespace) : 0))
      } else {
        used[name] = usage[name]
      }
    }
    charges[key]?.forget(at: context.uptime)
    for (name, counted) in used {
      guard let stored = before[name], stored > counted else { continue }
      guard let pending = charges[key]?.total(of: name) else { continue }
      used[name] = min(stored, counted + pending)
      plan.requeue(after: RecentCharges.lifetime / 3)
    }
    let updated = quota.with {
      $0.status.hard = quota.spec.hard
      $0.status.used = used
    }
    if updated.status != quota.status { plan.send(.updateStatus(updated)) }
    if let expiry = usage.nextExpiry { plan.requeue(after: expiry.elapsed(since: context.now)) }
    return plan
  }

  mutating func resume(
    _ key: ObjectKey, at step: Step, responses: [APIResponse], in context: ReconcileContext
  ) -> ReconcilePlan<Step> {
    served.update(with: responses.first, at: context.uptime)
    return updateWatches(in: context)
  }

  private func usage(
    of sources: Set<QuotaSource>, in scope: QuotaScope, for key: ObjectKey, _ context: ReconcileContext
  ) -> QuotaUsage {
    let (cache, namespace) = (context.cache, key.namespace)
    let pods = sources.contains(.pods) ? cache.list(Pod.self, in: namespace) : []
    let claims = sources.contains(.claims) ? cache.list(PersistentVolumeClaim.self, in: namespace) : []
    let services =
      sources.contains(.services) && scope.isUnrestricted ? cache.list(Service.self, in: namespace) : []
    var usage = QuotaUsage()
    for pod in pods where scope.contains(pod) { usage.add(pod, at: context.now) }
    for claim in claims where scope.contains(claim) { usage.add(claim) }
    for service in services { usage.add(service) }
    if sources.contains(.resourceClaims), scope.isUnrestricted {
      var charging = ClaimCharging(classes: cache.list(DeviceClass.self))
      for claim in cache.list(ResourceClaim.self, in: namespace) {
        let pod = claim.extendedOwner.flatMap { cache.get(Pod.self, namespace: namespace, name: $0.name) }
        charging.pod = pod.flatMap { ClaimCharging.isCovered(claim, by: $0) ? $0 : nil }
        usage.add(claim, charging, at: context.now)
      }
    }
    return usage
  }

  private mutating func updateWatches(in context: ReconcileContext) -> ReconcilePlan<Step> {
    var plan = ReconcilePlan<Step>()
    let wanted = Set(context.cache.list(ResourceQuota.self).flatMap(Self.counted))
    // The core group never changes, and other groups come and go with their definitions.
    let mayChange = served.discovery == nil || wanted.contains { !$0.group.isEmpty }
    if !wanted.isEmpty, mayChange {
      guard !served.isStale(at: context.uptime) else {
        plan.send(.discovery)
        plan.resume(at: .discover)
        return plan
      }
      plan.requeue(after: ServedResources.maxAge)
    }

    var available: [GroupResource: GroupVersionResource] = [:]
    for found in served.discovery?.preferred ?? [] where wanted.contains(found.resource.groupResource) {
      guard found.isNamespaced, found.verbs.isSuperset(of: ["create", "list", "watch", "delete"]) else {
        continue
      }
      available[found.resource.groupResource] = found.resource
    }
    for resource in Set(subscribed.keys).union(available.keys).sorted(by: { $0.description < $1.description })
    {
      guard subscribed[resource] != available[resource] else { continue }
      if let old = subscribed[resource] { plan.unsubscribe(old) }
      if let new = available[resource] { plan.subscribe(new, onlyOwnership: true) }
    }
    subscribed = available
    return plan
  }

  private static func limitsExtendedResources(_ quota: ResourceQuota) -> Bool {
    quota.spec.hard.keys.contains(where: QuotaSource.limitsExtendedResource)
  }

  private static func counted(by quota: ResourceQuota) -> Set<GroupResource> {
    Set(
      quota.spec.hard.keys.compactMap {
        if case .count(let resource)? = QuotaSource($0) { resource } else { nil }
      })
  }

  /// Queues the quotas of the object's namespace when it is added or deleted, or its usage may have changed.
  private static func watch<Object: ResourceView>(
    in watches: inout Watches, differs: @escaping @Sendable (Object, Object) -> Bool
  ) {
    watches.watch(Object.self) { old, new, cache in
      guard let namespace = (new ?? old)?.namespace else { return [] }
      let quotas = cache.keys(ResourceQuota.self, in: namespace)
      if !quotas.isEmpty, let old, let new, !differs(old, new) { return [] }
      return quotas
    }
  }
}
