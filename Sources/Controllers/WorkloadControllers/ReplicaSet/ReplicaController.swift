internal import ControllerRuntime
internal import KubeClient
internal import KubeHelpers
internal import KubeObject
internal import KubeTypes
internal import PlantedBugs

/// Keeps the number of a ReplicaSet's or a ReplicationController's active pods at its `replicas`.
struct ReplicaController<Owner: ReplicaOwner>: Reconciler {
  enum Step: Sendable {
    case adopt(Adoption)
    /// Pods were created or deleted. The status waits for the outcome, because a failure becomes a condition.
    case report(Owner, ReplicaSetStatus, failureReason: String)
  }

  /// The most pods that one pass creates or deletes.
  static var burstLimit: Int { 500 }

  var name: String { Owner.controllerName }
  var serviceAccount: String { Owner.serviceAccount }
  var eventSource: String { Owner.serviceAccount }
  var queueName: String { Owner.queueName }

  private var evictions = TaintEvictions()

  func register(_ watches: inout Watches) {
    watches.reconcile(Owner.self)
    watches.owns(Pod.self, ownedBy: Owner.self)
    watches.observe(Pod.self)
    watches.adopts(Pod.self, for: Owner.self) { $0.podSelector }
  }

  mutating func observe(_ change: CacheChange, in context: ReconcileContext) -> [ObjectKey] {
    evictions.observe(change, in: context) { (owner: Owner) in owner.replicaSpec.template }
    return []
  }

  func reconcile(_ key: ObjectKey, in context: ReconcileContext) -> ReconcilePlan<Step> {
    var plan = ReconcilePlan<Step>()
    guard let owner = context.cache.get(Owner.self, key), let selector = owner.podSelector else {
      return plan
    }
    let candidates = context.cache.claimCandidates(Pod.self, for: owner)
    let (deleting, active) = Self.split(candidates)
    let claim = Claim(by: owner, among: active) { selector.matches($0.labels) }
    if let plan = claim.plan(resumingAt: Step.adopt) { return plan }

    let pods = claim.owned
    let availability = Availability(minReadySeconds: owner.replicaSpec.minReadySeconds, now: context.now)
    if let delay = availability.nextChange(among: pods) { plan.requeue(after: delay) }
    var status = Self.status(of: owner, pods: pods, availability)
    status.terminatingReplicas = deleting.count { owner.controls($0) && selector.matches($0.labels) }

    let missing = owner.isDeleting ? 0 : max(0, owner.replicaSpec.replicas ?? 1) - pods.count
    var count = min(abs(missing), Self.burstLimit)
    if missing > 0 {
      let failures = candidates.filter { $0.isTerminal && owner.controls($0) }.compactMap(
        PodCreationLimit.earlyFailure)
      let limit = PodCreationLimit(
        active: pods, failures: failures + evictions.failures(of: owner), now: context.now)
      limit.report(for: owner, in: &plan)
      count = min(count, limit.count)
    }
    if missing > 0, count > 1, !context.hasTurn {
      plan.waitForTurn()
      // The spec has not been acted on yet, and a ReplicaSet without pods has nothing to report.
      status.observedGeneration = owner.replicaStatus.observedGeneration
      if !candidates.isEmpty || owner.replicaStatus.replicas > 0 { write(status, of: owner, in: &plan) }
    } else if missing > 0, count > 0 {
      plan.send(all: creations(count, for: owner, cache: context.cache))
      plan.resume(at: .report(owner, status, failureReason: "FailedCreate"))
    } else if missing < 0 {
      let surplus = surplus(count, of: pods, owner: owner, in: context)
      plan.send(all: surplus.map { PlannedRequest.delete($0, for: owner) }, despiteFailures: true)
      plan.resume(at: .report(owner, status, failureReason: "FailedDelete"))
    } else {
      ReplicaFailure.clear(in: &status)
      write(status, of: owner, in: &plan)
    }
    return plan
  }

  func resume(
    _ key: ObjectKey, at step: Step, responses: [APIResponse], in context: ReconcileContext
  ) -> ReconcilePlan<Step> {
    switch step {
    case .adopt(let adoption):
      return adoption.plan(after: responses)
    case .report(let owner, var status, let reason):
      var plan = ReconcilePlan<Step>()
      let failures = responses.compactMap { response -> APIStatus? in
        guard case .failure(let failure) = response, !failure.isNamespaceTerminating else { return nil }
        // The pod to delete is gone, or its name belongs to another pod by now.
        return reason == "FailedDelete" && (failure.isNotFound || failure.isConflict) ? nil : failure
      }
      if let failure = failures.first {
        plan.retry(because: failure.message)
        // Such a pod may exist. Writing the status would change the names that the retry uses.
        if failures.contains(where: { $0.isUnknownOutcome || $0.isAlreadyExists || $0.isUnreachable }) {
          return plan
        }
        ReplicaFailure.set(in: &status, reason: reason, message: failure.message, now: context.now)
      } else {
        ReplicaFailure.clear(in: &status)
      }
      write(status, of: owner, in: &plan)
      return plan
    }
  }

  /// Leaves out the pods that have finished.
  private static func split(_ pods: [Pod]) -> (terminating: [Pod], active: [Pod]) {
    var (terminating, active): ([Pod], [Pod]) = ([], [])
    for pod in pods where !pod.isTerminal {
      if pod.isDeleting { terminating.append(pod) } else { active.append(pod) }
    }
    return (terminating, active)
  }

  private static func status(of owner: Owner, pods: [Pod], _ availability: Availability) -> ReplicaSetStatus {
    let templateLabels = LabelSelector(matching: owner.replicaSpec.template.metadata.labels)
    let ready = pods.filter(\.isReady)
    return owner.replicaStatus.with {
      $0.observedGeneration = owner.metadata.generation
      $0.replicas = pods.count
      $0.fullyLabeledReplicas = pods.count { templateLabels.matches($0.labels) }
      $0.readyReplicas = ready.count
      $0.availableReplicas =
        availability.minReadySeconds > 0 ? ready.count(where: availability.holds) : ready.count
    }
  }

  private func write(_ status: ReplicaSetStatus, of owner: Owner, in plan: inout ReconcilePlan<Step>) {
    let updated = owner.with { $0.replicaStatus = status }
    if PlantedControllerBug.replicaSetRewritesStatus.isPlanted {
      plan.requeue(after: .seconds(10))
    } else if updated.replicaStatus == owner.replicaStatus {
      return
    }
    plan.send(.updateStatus(updated), ignoring: { $0.isNotFound })
  }

  private func creations(_ count: Int, for owner: Owner, cache: Cache) -> [PlannedRequest] {
    let pod = Pod(template: owner.replicaSpec.template, controlledBy: owner)
    var names = PodNames(for: owner)
    return (0..<count).map { _ in .create(pod.with { $0.metadata.name = names.next(in: cache) }, for: owner) }
  }

  /// The pods to delete. Those that share a node with other pods of the same Deployment go earlier.
  private func surplus(_ count: Int, of pods: [Pod], owner: Owner, in context: ReconcileContext) -> [Pod] {
    guard count < pods.count else { return pods }
    var podsByNode: [String: Int] = [:]
    for sibling in owner.controller.map({ context.cache.list(Owner.self, controlledBy: $0.uid) }) ?? [] {
      for pod in context.cache.list(Pod.self, controlledBy: sibling.uid) where pod.isActive {
        podsByNode[pod.spec.nodeName, default: 0] += 1
      }
    }
    let order = PodDeletionOrder.sortedForScaleDown(
      pods, relatedPodsByNode: podsByNode, minReadySeconds: owner.replicaSpec.minReadySeconds,
      now: context.now)
    return Array(order.prefix(count))
  }
}
