internal import ControllerRuntime
internal import KubeClient
internal import KubeHelpers
internal import KubeObject
internal import KubeTypes

/// Keeps one ReplicaSet for each template that a Deployment has had, and moves the replicas to the newest.
struct DeploymentController: Reconciler {
  enum Step: Sendable {
    case adopt(Adoption)
    /// The new ReplicaSet was sent. The status waits for the outcome, because a failure becomes a condition.
    case report(Deployment, created: ReplicaSet, old: [ReplicaSet])
  }

  let name = "deployment-controller"

  func register(_ watches: inout Watches) {
    watches.reconcile(Deployment.self)
    watches.owns(ReplicaSet.self, ownedBy: Deployment.self)
    watches.adopts(ReplicaSet.self, for: Deployment.self) { LabelSelector(ofWorkload: $0.spec.selector) }
    // Recreate waits for terminating pods, and not every cluster counts them in a ReplicaSet's status.
    watches.watch(Pod.self) { old, new, cache in
      guard let old, new?.isTerminal ?? true, !old.isTerminal, let setName = old.controller?.name,
        let owner = cache.get(ReplicaSet.self, namespace: old.namespace, name: setName)?.controller,
        let deployment = cache.get(Deployment.self, namespace: old.namespace, name: owner.name),
        !RolloutBounds(deployment.spec).isRolling
      else { return [] }
      return [deployment.key]
    }
  }

  func reconcile(_ key: ObjectKey, in context: ReconcileContext) -> ReconcilePlan<Step> {
    var plan = ReconcilePlan<Step>()
    guard let deployment = context.cache.get(Deployment.self, key),
      let selector = LabelSelector(ofWorkload: deployment.spec.selector)
    else { return plan }
    let candidates = context.cache.claimCandidates(ReplicaSet.self, for: deployment)
    let claim = Claim(by: deployment, among: candidates) { selector.matches($0.labels) }
    if let plan = claim.plan(resumingAt: Step.adopt) { return plan }

    var rollout = Rollout(deployment, sets: claim.owned)
    var progress = DeploymentProgress(deployment, now: context.now)
    // History is trimmed only once the stored status says that the rollout is over.
    let wasComplete =
      progress.isComplete && deployment.status.observedGeneration >= deployment.metadata.generation
    var isRollingOut = false
    if !deployment.isDeleting {
      progress.notePause()
      if !deployment.spec.paused, let rollback = Rollback(rollout) { return self.plan(rollback, rollout) }
      if deployment.spec.paused || rollout.isScalingEvent {
        rollout.scale()
      } else if let size = step(&rollout, cache: context.cache) {
        return create(rollout.makeNewSet(size: size), for: rollout, in: context)
      } else {
        isRollingOut = true
      }
    }

    writeSets(of: rollout, in: &plan)
    let isPausedForGood =
      deployment.spec.paused && deployment.annotations[DeploymentAnnotation.rollbackTo] == nil
    if isRollingOut ? wasComplete : isPausedForGood && !deployment.isDeleting {
      let expired: [APIRequest] = rollout.expiredSets.map { .delete($0, ifUnchanged: true) }
      // A ReplicaSet that cannot be deleted must not hold up the status.
      for request in expired { plan.finally(request) }
    }
    if let newSet = rollout.newSet { progress.noteNewSet(newSet, wasCreated: false) }
    progress.count(rollout.sets, newSet: rollout.newSet)
    if isRollingOut {
      progress.judge(rollout.sets, newSet: rollout.newSet)
      if let timeLeft = progress.timeLeft { plan.requeue(after: timeLeft + .seconds(1)) }
    }
    write(progress, in: &plan)
    return plan
  }

  func resume(
    _ key: ObjectKey, at step: Step, responses: [APIResponse], in context: ReconcileContext
  ) -> ReconcilePlan<Step> {
    switch step {
    case .adopt(let adoption):
      return adoption.plan(after: responses)
    case .report(let deployment, let created, let old):
      var plan = ReconcilePlan<Step>()
      var progress = DeploymentProgress(deployment, now: context.now)
      if case .failure(let failure) = responses.first {
        if failure.isNamespaceTerminating { return plan }
        let message = "Failed to create new replica set \"\(created.name)\": \(failure.message)"
        plan.retry(because: message)
        // The cache will soon show the ReplicaSet of this name, if there is one.
        if failure.isAlreadyExists || failure.isUnknownOutcome || failure.isUnreachable { return plan }
        plan.event(
          deployment, .warning, reason: DeploymentProgress.Reason.createFailed.rawValue, message: message)
        progress.report(.createFailed, message)
      } else {
        progress.noteNewSet(created, wasCreated: true)
        progress.count(old + [created], newSet: created)
      }
      write(progress, in: &plan)
      return plan
    }
  }

  /// Advances the rollout. Returns a size if the new ReplicaSet must be created first.
  private func step(_ rollout: inout Rollout, cache: Cache) -> Int? {
    let replicas = rollout.bounds.replicas
    if rollout.bounds.isRolling {
      guard let new = rollout.newIndex else { return min(replicas, rollout.surgeRoom) }
      rollout.stepRollingUpdate(new: new)
    } else if rollout.stopOldSets(hasRunningPods: {
      cache.list(Pod.self, controlledBy: $0.uid).contains { !$0.isTerminal }
    }) {
      guard let new = rollout.newIndex else { return replicas }
      if rollout.sets[new].size != replicas { rollout.resize(new, to: replicas) }
    }
    return nil
  }

  private func create(_ set: ReplicaSet, for rollout: Rollout, in context: ReconcileContext) -> ReconcilePlan<
    Step
  > {
    var plan = ReconcilePlan<Step>()
    if context.cache.get(ReplicaSet.self, set.key) != nil {
      // The name belongs to another template or another owner. A new collision count gives another hash.
      var progress = DeploymentProgress(rollout.deployment, now: context.now)
      progress.noteCollision()
      write(progress, in: &plan)
      return plan
    }
    plan.send(.create(set), onSuccess: scalingEvent(rollout.deployment, set, from: 0))
    plan.resume(at: .report(rollout.deployment, created: set, old: rollout.sets))
    return plan
  }

  private func plan(_ rollback: Rollback, _ rollout: Rollout) -> ReconcilePlan<Step> {
    var plan = ReconcilePlan<Step>()
    writeSets(of: rollout, in: &plan)
    let event = SuccessEvent(
      rollout.deployment, rollback.isDone ? .normal : .warning, reason: rollback.reason,
      message: rollback.message)
    plan.send(.update(rollback.deployment), onSuccess: event)
    return plan
  }

  private func writeSets(of rollout: Rollout, in plan: inout ReconcilePlan<Step>) {
    for (old, new) in rollout.changes {
      plan.send(.update(new), onSuccess: scalingEvent(rollout.deployment, new, from: old.size))
    }
  }

  private func write(_ progress: DeploymentProgress, in plan: inout ReconcilePlan<Step>) {
    if let changed = progress.changed { plan.send(.updateStatus(changed), ignoring: { $0.isNotFound }) }
  }

  private func scalingEvent(_ deployment: Deployment, _ set: ReplicaSet, from size: Int) -> SuccessEvent? {
    guard size != set.size else { return nil }
    let message =
      "Scaled \(set.size > size ? "up" : "down") replica set \(set.name) from \(size) to \(set.size)"
    return SuccessEvent(deployment, reason: "ScalingReplicaSet", message: message)
  }
}
