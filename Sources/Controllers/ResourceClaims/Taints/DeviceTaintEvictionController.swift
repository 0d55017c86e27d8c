package import ControllerRuntime
internal import KubeClient
internal import KubeHelpers
package import KubeObject
internal import KubeSchema
internal import KubeTypes

/// Deletes the pods whose claims do not, or no longer, tolerate a NoExecute taint of their devices (KEP-5055).
///
/// The queue has the keys of pods, and those of DeviceTaintRules, which have no namespace. A kube-apiserver may not
/// serve rules, and a registered resource would then hold up the evictions for ResourceSlices too. So only the
/// metadata of rules is watched, and each rule that changes is read.
package struct DeviceTaintEvictionController: Reconciler {
  package enum Step: Sendable {
    case readRule
    /// The slice or rule with the taint has been read, because a deletion must not rest on a cache that lags.
    case readSource
    /// Has the UIDs of the rules that count the pod.
    case deleted(rules: [String])
  }

  /// No rule has this name.
  private static let startKey = ObjectKey(name: "/start")
  private static let eventReason = "DeviceTaintManagerEviction"
  /// The shortest time between two writes of a rule's progress.
  private static let statusPeriod = Duration.seconds(10)
  private static let claimsByPool = CacheIndex<ResourceClaim>("claims-by-pool") { claim in
    Set(claim.allocatedDevices.map { DeviceID($0).pool.description }).sorted()
  }

  package let name = "device-taint-eviction-controller"
  package let queueName = "device-taint-eviction-controller"

  /// Those with the effect NoExecute, by name.
  private var rules: [String: DeviceEviction.Rule] = [:]
  /// By the UID of a rule, since leadership began.
  private var evictedCounts: [String: Int] = [:]
  /// The pods that are to be evicted, with the names of their rules.
  private var pending: [ObjectKey: (uid: String, rules: Set<String>)] = [:]

  package init() {}

  package func register(_ watches: inout Watches) {
    watches.index(Self.claimsByPool)
    watches.index(ResourceSlice.byPool)
    watches.index(ResourceSlice.evictingByPool)
    watches.watch(Pod.self) { old, new, _ in
      guard let pod = new ?? old, !pod.spec.resourceClaims.isEmpty else { return [] }
      return [pod.key]
    }
    watches.watch(ResourceClaim.self) { old, new, _ in
      (old?.consumingPods ?? []) + (new?.consumingPods ?? [])
    }
    watches.watch(ResourceSlice.self) { old, new, cache in
      // A slice without taints can outdate one that has some.
      guard let pool = (new ?? old)?.pool.description,
        old?.hasEvictingTaint == true || cache.count(ResourceSlice.evictingByPool, pool) > 0
      else { return [] }
      return cache.list(Self.claimsByPool, pool).flatMap(\.consumingPods)
    }
    watches.start(Self.startKey)
  }

  package mutating func observe(_ change: CacheChange, in context: ReconcileContext) -> [ObjectKey] {
    if change.new == nil, let uid = change.old?.uid { evictedCounts[uid] = nil }
    return [change.key]
  }

  package mutating func reconcile(_ key: ObjectKey, in context: ReconcileContext) -> ReconcilePlan<Step> {
    var plan = ReconcilePlan<Step>()
    if key == Self.startKey {
      plan.subscribe(DeviceTaintRule.resource, onlyOwnership: false)
    } else if !key.namespace.isEmpty {
      guard let due = dueEviction(of: key, in: context, &plan) else { return plan }
      plan.send(.get(due.eviction.source.resource, ObjectKey(name: due.eviction.source.name)))
      plan.resume(at: .readSource)
    } else if context.cache.get(DeviceTaintRule.resource, key) == nil {
      setRule(key.name, to: nil, in: context.cache, &plan)
    } else {
      plan.send(.get(DeviceTaintRule.resource, key))
      plan.resume(at: .readRule)
    }
    return plan
  }

  package mutating func resume(
    _ key: ObjectKey, at step: Step, responses: [APIResponse], in context: ReconcileContext
  ) -> ReconcilePlan<Step> {
    var plan = ReconcilePlan<Step>()
    for case .failure(let failure) in responses {
      plan.retry(after: failure)
      return plan
    }
    guard case .success(let body) = responses.first else { return plan }
    switch step {
    case .readRule:
      let object = DeviceTaintRule(body)
      let rule = DeviceEviction.Rule(object)
      setRule(key.name, to: rule.taint.evicts ? rule : nil, in: context.cache, &plan)
      reportProgress(of: object, in: context, &plan)
    case .readSource: evict(key, confirmedBy: Unstructured(body), in: context, &plan)
    case .deleted(let uids):
      for rule in rules.values where uids.contains(rule.source.uid) {
        evictedCounts[rule.source.uid, default: 0] += 1
      }
    }
    return plan
  }

  // MARK: Pods

  /// Returns the pod if its time has come, and otherwise plans to look again then.
  private mutating func dueEviction(
    of key: ObjectKey, in context: ReconcileContext, _ plan: inout ReconcilePlan<Step>
  ) -> (pod: Pod, eviction: DeviceEviction)? {
    let pod = context.cache.get(Pod.self, key)
    let eviction = pod.flatMap {
      DeviceEviction(of: $0, under: Array(rules.values), in: context.cache, at: context.now)
    }
    let former = pending.removeValue(forKey: key)
    for name in (former?.rules ?? []).union(eviction?.rules ?? []).sorted() {
      plan.enqueue(ObjectKey(name: name), after: Self.statusPeriod)
    }
    guard let pod else { return nil }
    guard let eviction else {
      if former?.uid == pod.uid, !pod.isDeleting {
        plan.event(pod, .normal, reason: Self.eventReason, message: "Cancelling deletion")
      }
      return nil
    }
    pending[key] = (pod.uid, eviction.rules)
    if eviction.time <= context.now { return (pod, eviction) }
    plan.requeue(after: eviction.time.elapsed(since: context.now))
    return nil
  }

  private mutating func evict(
    _ key: ObjectKey, confirmedBy live: Unstructured, in context: ReconcileContext,
    _ plan: inout ReconcilePlan<Step>
  ) {
    guard let (pod, eviction) = dueEviction(of: key, in: context, &plan) else { return }
    guard live.uid == eviction.source.uid, live.metadata.generation == eviction.source.generation else {
      return plan.requeue(after: .seconds(1))
    }
    let condition = PodCondition.with {
      $0.type = PodConditionType.disruptionTarget
      $0.status = .true
      $0.reason = "DeletionByDeviceTaintManager"
      $0.message = "Device Taint manager: deleting due to NoExecute taint"
    }
    var marked = pod
    if marked.status.setCondition(condition, at: context.now) { plan.send(.updateStatus(marked)) }
    plan.send(
      .delete(pod), onSuccess: SuccessEvent(pod, reason: Self.eventReason, message: "Marking for deletion"))
    plan.resume(at: .deleted(rules: eviction.rules.sorted().compactMap { rules[$0]?.source.uid }))
  }

  // MARK: Rules

  private mutating func setRule(
    _ name: String, to new: DeviceEviction.Rule?, in cache: Cache, _ plan: inout ReconcilePlan<Step>
  ) {
    let old = rules[name]
    guard old?.source != new?.source else { return }
    rules[name] = new
    for pod in (old?.consumers(in: cache) ?? []) + (new?.consumers(in: cache) ?? []) { plan.enqueue(pod) }
  }

  private func reportProgress(
    of object: DeviceTaintRule, in context: ReconcileContext, _ plan: inout ReconcilePlan<Step>
  ) {
    let rule = DeviceEviction.Rule(object)
    let old = object.conditions.first { $0.type == EvictionProgress.conditionType }
    if let old, old.observedGeneration == rule.source.generation {
      guard rule.taint.evicts else { return }
      let age = old.lastTransitionTime.map { context.now.elapsed(since: $0) } ?? Self.statusPeriod
      guard age >= Self.statusPeriod else { return plan.requeue(after: Self.statusPeriod - age) }
    }
    var new = EvictionProgress.condition(
      of: rule, evicted: evictedCounts[object.uid] ?? 0, in: context.cache, at: context.now)
    new.lastTransitionTime = old?.lastTransitionTime
    guard new != old else { return }
    // As upstream, the time is that of the last change, even if only the message has changed.
    new.lastTransitionTime = context.now
    plan.send(.updateStatus(object.setting(new)))
  }
}
