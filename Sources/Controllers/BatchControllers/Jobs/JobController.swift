internal import ControllerRuntime
internal import KubeClient
internal import KubeHelpers
internal import KubeObject
internal import KubeTypes

/// Runs the pods of each Job, and counts how they end.
struct JobController: Reconciler {
  enum Step {
    case adopt(Adoption)
    /// The Job was read from the API server, to confirm that these pods' owner is gone.
    case release([Pod])
    /// The response to the status decides whether these events are true.
    case report([RecordedEvent])
    /// The pod cache has caught up with these counters, which another leader wrote.
    case caughtUp(KnownCounts.Counters)
  }

  let name = "job-controller"
  private var backoffs: [ObjectKey: (uid: String, backoff: FailureBackoff)] = [:]
  private var knownCounts: [ObjectKey: KnownCounts] = [:]

  func register(_ watches: inout Watches) {
    watches.reconcile(Job.self)
    watches.owns(Pod.self, ownedBy: Job.self)
    watches.adopts(Pod.self, for: Job.self) { $0.isFinished ? nil : try? LabelSelector($0.spec.selector) }
    AbandonedPods.register(&watches)
  }

  mutating func reconcile(_ key: ObjectKey, in context: ReconcileContext) -> ReconcilePlan<Step> {
    var plan = ReconcilePlan<Step>()
    if let podKey = key.podKey {
      plan.send(all: AbandonedPods.releaseIfOwnerless(podKey, in: context.cache), ignoring: \.isNotFound)
      return plan
    }
    let job = context.cache.get(Job.self, key)
    let abandoned = AbandonedPods.list(of: key, job: job, in: context.cache)
    if abandoned.contains(where: { $0.controller?.uid != job?.uid }) {
      plan.send(.get(Job.resource, key))
      plan.resume(at: .release(abandoned))
      return plan
    }
    guard let job, !job.isFinished, !job.isManagedElsewhere else {
      backoffs[key] = nil
      knownCounts[key] = nil
      release(abandoned, in: &plan)
      return plan
    }
    return run(job, in: context)
  }

  mutating func resume(
    _ key: ObjectKey, at step: Step, responses: [APIResponse], in context: ReconcileContext
  ) -> ReconcilePlan<Step> {
    var plan = ReconcilePlan<Step>()
    switch step {
    case .adopt(let adoption):
      return adoption.plan(after: responses)
    case .release(let pods):
      if let failure = responses.first?.failure, !failure.isNotFound {
        plan.retry(because: "cannot read the Job: \(failure.message)")
        return plan
      }
      let owner = responses.first.flatMap { try? $0.get().uid }
      release(pods.filter { $0.controller?.uid != owner }, in: &plan)
      if plan.requests.isEmpty { plan.retry(because: "the cache does not show the Job yet") }
    case .caughtUp(let counters):
      knownCounts[key]?.verified = counters
      return reconcile(key, in: context)
    case .report(let events):
      if responses.first?.failure == nil { for event in events { plan.event(event) } }
      if let failure = responses.lazy.compactMap(\.failure).first { plan.retry(because: failure.message) }
    }
    return plan
  }

  private mutating func run(_ job: Job, in context: ReconcileContext) -> ReconcilePlan<Step> {
    var plan = ReconcilePlan<Step>()
    guard job.isIndexed || job.spec.completionMode ?? "NonIndexed" == "NonIndexed" else {
      plan.event(
        job, .warning, reason: "UnknownCompletionMode",
        message: "Skipped Job sync because completion mode is unknown")
      return plan
    }
    guard job.spec.selector != nil, let selector = try? LabelSelector(job.spec.selector) else {
      plan.log(.warning, "Job \(job.key) is skipped because its selector is invalid")
      return plan
    }
    if knownCounts[job.key]?.jobUID != job.uid { knownCounts[job.key] = KnownCounts(jobUID: job.uid) }
    guard knownCounts[job.key]?.cover(job.status) == true else {
      plan.synchronize(Pod.resource)
      plan.resume(at: .caughtUp(job.status.counters))
      return plan
    }
    let candidates = context.cache.claimCandidates(Pod.self, for: job)
    let claim = Claim(by: job, among: candidates, finalizers: [JobPod.trackingFinalizer]) {
      selector.matches($0.labels)
    }
    if let plan = claim.plan(resumingAt: { Step.adopt($0) }) { return plan }

    let progress = JobProgress(job, pods: claim.owned)
    var backoff = backoffs[job.key].flatMap { $0.uid == job.uid ? $0.backoff : nil } ?? FailureBackoff()
    backoff.record(progress.pods, at: context.now)
    backoffs[job.key] = (job.uid, backoff)
    let decision = JobDecision(progress, backoff: backoff, now: context.now)
    knownCounts[job.key]?.sent = decision.status
    return self.plan(for: decision, of: job, now: context.now)
  }

  private func plan(for decision: JobDecision, of job: Job, now: Timestamp) -> ReconcilePlan<Step> {
    var plan = ReconcilePlan<Step>()
    if decision.status != job.status {
      plan.send(.updateStatus(job.with { $0.status = decision.status }))
      let events = Self.events(of: job, becoming: decision.status)
      if !events.isEmpty { plan.resume(at: .report(events)) }
    }
    release(decision.released, in: &plan)
    let deletions = decision.deleted.map { pod in
      PlannedRequest(
        .delete(pod),
        onSuccess: SuccessEvent(job, reason: "SuccessfulDelete", message: "Deleted pod: \(pod.name)"),
        onFailure: FailureEvent(job, reason: "FailedDelete", prefix: "Error deleting: "))
    }
    plan.send(all: deletions, despiteFailures: true)
    release(decision.releasedLast, in: &plan)
    plan.send(
      all: decision.created.map { APIRequest.create($0) },
      onSuccess: SuccessEvent(job, reason: "SuccessfulCreate") { "Created pod: \($0.name)" },
      onFailure: FailureEvent(job, reason: "FailedCreate", prefix: "Error creating: "),
      ignoring: \.isNamespaceTerminating)
    decision.limit?.report(for: job, in: &plan)
    for time in decision.deadlines { plan.requeue(at: time, now: now) }
    return plan
  }

  private func release(_ pods: [Pod], in plan: inout ReconcilePlan<Step>) {
    plan.send(all: pods.map { APIRequest.untrack($0) }, despiteFailures: true, ignoring: \.isNotFound)
  }

  private static func events(of job: Job, becoming status: JobStatus) -> [RecordedEvent] {
    var events: [RecordedEvent] = []
    func add(_ type: EventType, _ reason: String, _ message: String) {
      events.append(RecordedEvent(job, type, reason: reason, message: message))
    }
    switch (job.status.condition(.suspended), status.condition(.suspended)) {
    case (nil, .some): add(.normal, "Suspended", "Job suspended")
    case (.some, nil): add(.normal, "Resumed", "Job resumed")
    default: break
    }
    if let failure = status.condition(.failed) { add(.warning, failure.reason, failure.message) }
    if status.condition(.complete) != nil {
      if status.succeeded > job.spec.completions ?? .max {
        add(
          .warning, "TooManySucceededPods", "Too many succeeded pods running after completion count reached")
      }
      add(.normal, "Completed", "Job completed")
    }
    return events
  }
}
