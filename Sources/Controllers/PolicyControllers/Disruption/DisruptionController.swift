internal import ControllerRuntime
internal import KubeHelpers
internal import KubeObject
internal import KubeSchema
internal import KubeTypes

/// Keeps the status of each PodDisruptionBudget, from which the API server grants evictions. It also clears a
/// DisruptionTarget condition that no deletion has followed (KEP-3329).
struct DisruptionController: Reconciler {
  enum Step {
    case discover
    case readScales(PodDisruptionBudget, [Pod], OwnerScales)
  }

  /// Custom owners are not watched, so their scale is read this often.
  private static let pollInterval = Duration.seconds(30)

  let name = "disruption-controller"
  let eventSource = "controllermanager"
  private var served = ServedResources()
  /// The UIDs of the budgets that have been warned of their unmanaged pods, which need not show in the status.
  private var warned: [ObjectKey: String] = [:]

  func register(_ watches: inout Watches) {
    watches.reconcile(PodDisruptionBudget.self)
    watches.watch(Pod.self) { old, new, cache in Self.keys(old, new, cache) }
    Self.watchScale(in: &watches) { (owner: Deployment) in owner.spec.replicas }
    Self.watchScale(in: &watches) { (owner: ReplicaSet) in owner.spec.replicas }
    Self.watchScale(in: &watches) { (owner: StatefulSet) in owner.spec.replicas }
    Self.watchScale(in: &watches) { (owner: ReplicationController) in owner.spec.replicas }
  }

  mutating func reconcile(_ key: ObjectKey, in context: ReconcileContext) -> ReconcilePlan<Step> {
    if let podKey = key.podKey { return check(podKey, in: context) }
    var plan = ReconcilePlan<Step>()
    guard let budget = context.cache.get(PodDisruptionBudget.self, key) else {
      warned[key] = nil
      return plan
    }
    let selector: LabelSelector
    do { selector = try LabelSelector(budget.spec.selector) } catch {
      return failSafe(
        budget, PolicyError(error.message), event: ("NoPods", "Failed to get pods"), now: context.now)
    }
    let pods = context.cache.list(Pod.self, in: key.namespace, matching: selector)
    do throws(PolicyError) {
      let scales = budget.spec.dependsOnScale ? try OwnerScales(of: pods, in: context.cache) : nil
      guard let scales, !scales.customOwners.isEmpty else {
        return try update(budget, pods: pods, scales: scales, now: context.now)
      }
      if served.isStale(at: context.uptime) {
        plan.send(.discovery)
        plan.resume(at: .discover)
        return plan
      }
      var reads: [APIRequest] = []
      for owner in scales.customOwners {
        reads.append(.get(try served.resource(of: owner.kind), owner.key, subresource: "scale"))
      }
      plan.send(all: reads, despiteFailures: true)
      plan.resume(at: .readScales(budget, pods, scales))
      return plan
    } catch {
      return failSafe(budget, error, now: context.now)
    }
  }

  mutating func resume(
    _ key: ObjectKey, at step: Step, responses: [APIResponse], in context: ReconcileContext
  ) -> ReconcilePlan<Step> {
    switch step {
    case .discover:
      served.update(with: responses.first, at: context.uptime)
      return reconcile(key, in: context)
    case .readScales(let budget, let pods, var scales):
      do throws(PolicyError) {
        for (owner, response) in zip(scales.customOwners, responses) {
          try scales.add(response, of: owner, served: served)
        }
        var plan = try update(budget, pods: pods, scales: scales, now: context.now)
        plan.requeue(after: Self.pollInterval)
        return plan
      } catch {
        return failSafe(budget, error, now: context.now)
      }
    }
  }

  /// Events are recorded only with a change, so that a budget at rest causes no writes.
  private mutating func update(
    _ budget: PodDisruptionBudget, pods: [Pod], scales: OwnerScales?, now: Timestamp
  ) throws(PolicyError) -> ReconcilePlan<Step> {
    var plan = ReconcilePlan<Step>()
    let evaluation = try BudgetEvaluation(budget, pods: pods, scale: scales?.total, now: now)
    if let timeout = evaluation.nextTimeout { plan.requeue(after: timeout.elapsed(since: now)) }
    if scales?.hasUnmanagedPods != true {
      warned[budget.key] = nil
    } else if warned.updateValue(budget.uid, forKey: budget.key) != budget.uid {
      plan.event(
        budget, .warning, reason: "UnmanagedPods",
        message: """
          Pods selected by this PodDisruptionBudget (selector: \(budget.spec.selector.text)) were found to be \
          unmanaged. As a result, the status of the PDB cannot be calculated correctly, which may result in \
          undefined behavior. To account for these pods please set ".spec.minAvailable" field of the PDB to an \
          integer value.
          """)
    }
    guard evaluation.status != budget.status else { return plan }
    plan.send(.updateStatus(budget.with { $0.status = evaluation.status }))
    if pods.isEmpty { plan.event(budget, .normal, reason: "NoPods", message: "No matching pods found") }
    for pod in evaluation.notDeleted {
      plan.event(
        pod, .warning, reason: "NotDeleted",
        message: "Pod was expected by PDB \(budget.key) to be deleted but it wasn't")
    }
    return plan
  }

  /// A budget that cannot be evaluated allows nothing.
  private func failSafe(
    _ budget: PodDisruptionBudget, _ error: PolicyError,
    event: (reason: String, prefix: String) = (
      "CalculateExpectedPodCountFailed", "Failed to calculate the number of expected pods"
    ), now: Timestamp
  ) -> ReconcilePlan<Step> {
    var plan = ReconcilePlan<Step>()
    plan.requeue(after: Self.pollInterval)
    let failed = budget.with {
      $0.status.allow(0, reason: "SyncFailed", message: shortened(error.description), at: now)
    }
    guard failed.status != budget.status else { return plan }
    plan.send(.updateStatus(failed))
    plan.event(budget, .warning, reason: event.reason, message: "\(event.prefix): \(error)")
    return plan
  }

  private func check(_ key: ObjectKey, in context: ReconcileContext) -> ReconcilePlan<Step> {
    var plan = ReconcilePlan<Step>()
    guard var pod = context.cache.get(Pod.self, key) else { return plan }
    let budgets = Self.budgets(selecting: pod, in: context.cache)
    if budgets.count > 1 {
      let names = budgets.prefix(10).map(\.name).joined(separator: ", ")
      plan.event(
        pod, .warning, reason: "MultiplePodDisruptionBudgets",
        message: """
          Pod "\(key.namespace)"/"\(key.name)" matches multiple PodDisruptionBudgets (\(names)), so it cannot be \
          evicted. Change their selectors so that only one matches.
          """)
    }
    guard let expiry = Self.disruptionExpiry(of: pod) else { return plan }
    guard expiry <= context.now else {
      plan.requeue(after: expiry.elapsed(since: context.now))
      return plan
    }
    let cleared = PodCondition.with {
      $0.type = PodConditionType.disruptionTarget
      $0.status = .false
      $0.observedGeneration = pod.metadata.generation
    }
    _ = pod.status.setCondition(cleared, at: context.now)
    plan.send(.updateStatus(pod))
    return plan
  }

  /// Returns when the pod's DisruptionTarget condition becomes stale. The kubelet's own never does.
  private static func disruptionExpiry(of pod: Pod) -> Timestamp? {
    guard let condition = pod.status.condition(PodConditionType.disruptionTarget), condition.status == .true,
      condition.reason != "TerminationByKubelet", pod.isActive
    else { return nil }
    return (condition.lastTransitionTime ?? Timestamp(seconds: 0)).adding(
      seconds: BudgetEvaluation.evictionTimeout)
  }

  private static func budgets(selecting pod: Pod, in cache: Cache) -> [ObjectKey] {
    let labels = pod.labels
    return cache.list(PodDisruptionBudget.self, in: pod.namespace)
      .filter { (try? LabelSelector($0.spec.selector))?.matches(labels) == true }.map(\.key)
  }

  private static func keys(_ old: Pod?, _ new: Pod?, _ cache: Cache) -> [ObjectKey] {
    guard let pod = new ?? old else { return [] }
    var keys = new.flatMap(disruptionExpiry) == nil ? [] : [ObjectKey(pod: pod.key)]
    guard cache.count(PodDisruptionBudget.resource, in: pod.namespace) > 0 else { return keys }
    let isRelabelled = old?.labels != new?.labels
    guard
      isRelabelled || old?.isReady != new?.isReady || old?.isDeleting != new?.isDeleting
        || old?.controller?.uid != new?.controller?.uid
    else { return keys }
    let current = new.map { budgets(selecting: $0, in: cache) } ?? []
    if isRelabelled, current.count > 1 { keys.append(ObjectKey(pod: pod.key)) }
    if isRelabelled, let old { keys += budgets(selecting: old, in: cache) }
    return keys + current
  }

  private static func watchScale<Owner: ResourceView>(
    in watches: inout Watches, _ replicas: @escaping @Sendable (Owner) -> Int?
  ) {
    watches.watch(Owner.self) { old, new, cache in
      if let old, let new, replicas(old) == replicas(new), old.controller?.uid == new.controller?.uid {
        return []
      }
      guard let namespace = (new ?? old)?.namespace else { return [] }
      return cache.list(PodDisruptionBudget.self, in: namespace).filter(\.spec.dependsOnScale).map(\.key)
    }
  }
}

extension LabelSelectorSpec? {
  /// The selector as Go prints it, which is how upstream's conditions and Events have it.
  var text: String {
    guard let self else { return "nil" }
    let labels = self.matchLabels.dictionary.sorted(by: <).map { "\($0.key): \($0.value)," }
    let expressions = self.matchExpressions.map {
      "LabelSelectorRequirement{Key:\($0.key),Operator:\($0.operator),Values:[\($0.values.joined(separator: " "))],},"
    }
    return "&LabelSelector{MatchLabels:map[string]string{\(labels.joined())},"
      + "MatchExpressions:[]LabelSelectorRequirement{\(expressions.joined())},}"
  }
}
