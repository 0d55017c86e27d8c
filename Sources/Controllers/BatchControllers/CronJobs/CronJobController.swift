internal import ControllerRuntime
internal import KubeClient
internal import KubeHelpers
internal import KubeObject
internal import KubeTypes
internal import TimeZones

/// Creates the Jobs of each CronJob on its schedule, and deletes the old ones.
struct CronJobController: Reconciler {
  enum Step {
    /// The active Jobs that the cache lacks were read from the API server.
    case readActive(CronJob, cached: [Job])
    /// The last request created the Job of this run. Those before it deleted the Jobs that it replaces.
    case create(CronJob, run: Timestamp, replacing: Int, expired: [Job])
  }

  let name = "cronjob-controller"
  let timeZones: TimeZoneDatabase

  func register(_ watches: inout Watches) {
    watches.reconcile(CronJob.self)
    watches.owns(Job.self, ownedBy: CronJob.self)
  }

  func reconcile(_ key: ObjectKey, in context: ReconcileContext) -> ReconcilePlan<Step> {
    var plan = ReconcilePlan<Step>()
    guard let cronJob = context.cache.get(CronJob.self, key) else { return plan }
    var (cached, unknown): ([Job], [APIRequest]) = ([], [])
    // A reference that is no Job's name cannot be read, and counts as missing.
    for reference in cronJob.status.active where !reference.name.isEmpty && !reference.name.contains("/") {
      let jobKey = ObjectKey(namespace: key.namespace, name: reference.name)
      if let job = context.cache.get(Job.self, jobKey), job.uid == reference.uid {
        cached.append(job)
      } else {
        unknown.append(.get(Job.resource, jobKey))
      }
    }
    guard !unknown.isEmpty else { return decide(cronJob, referenced: cached, in: context) }
    plan.send(all: unknown, despiteFailures: true)
    plan.resume(at: .readActive(cronJob, cached: cached))
    return plan
  }

  func resume(
    _ key: ObjectKey, at step: Step, responses: [APIResponse], in context: ReconcileContext
  ) -> ReconcilePlan<Step> {
    var plan = ReconcilePlan<Step>()
    switch step {
    case .readActive(let cronJob, let cached):
      if let failure = responses.compactMap(\.failure).first(where: { !$0.isNotFound }) {
        plan.retry(because: "cannot read an active Job: \(failure.message)")
        return plan
      }
      return decide(cronJob, referenced: cached + responses.compactMap { try? Job($0.get()) }, in: context)
    case .create(var cronJob, let run, let replaced, let expired):
      guard responses.count > replaced, case .success(let job) = responses[replaced] else {
        plan.retry(because: responses.compactMap(\.failure).last?.message ?? "the Job was not created")
        // The old Jobs may be what fills a quota.
        plan.send(all: expired.map { deletion(of: $0, by: cronJob) }, despiteFailures: true)
        return plan
      }
      if replaced > 0 { cronJob.status.active = [] }
      cronJob.status.record(Job(job), scheduledAt: run)
      plan.send(.updateStatus(cronJob))
      return plan
    }
  }

  private func decide(_ cronJob: CronJob, referenced: [Job], in context: ReconcileContext) -> ReconcilePlan<
    Step
  > {
    var plan = ReconcilePlan<Step>()
    let jobs = context.cache.list(Job.self, controlledBy: cronJob.uid).filter {
      $0.namespace == cronJob.namespace
    }
    let history = CronJobHistory(cronJob, jobs: jobs, referenced: referenced)
    for event in history.events { plan.event(event) }
    // The status comes first, while the Jobs that it learns from still exist. Writing it queues the CronJob again.
    guard history.status == cronJob.status else {
      plan.send(.updateStatus(cronJob.with { $0.status = history.status }))
      return plan
    }
    if !cronJob.isDeleting, cronJob.spec.suspend != true {
      schedule(cronJob, active: referenced, expired: history.expired, in: context, plan: &plan)
    }
    if plan.step == nil {
      plan.send(all: history.expired.map { deletion(of: $0, by: cronJob) }, despiteFailures: true)
    }
    return plan
  }

  private func schedule(
    _ cronJob: CronJob, active: [Job], expired: [Job], in context: ReconcileContext,
    plan: inout ReconcilePlan<Step>
  ) {
    let timetable: CronJobTimetable
    do { timetable = try CronJobTimetable(cronJob, timeZones: timeZones, now: context.now) } catch {
      return plan.event(cronJob, .warning, reason: error.reason, message: error.message)
    }
    warn(about: cronJob, timetable, in: &plan)
    if let next = timetable.next { plan.requeue(at: next, now: context.now) }
    guard let run = timetable.due else { return }
    let job = CronJobHistory.job(of: cronJob, at: run, localTime: timetable.zone.rfc3339(run))
    guard context.cache.get(Job.self, job.key) == nil else { return }
    if cronJob.spec.concurrencyPolicy == "Forbid", !active.isEmpty {
      return plan.event(
        cronJob, .normal, reason: "JobAlreadyActive",
        message: "Not starting job because prior execution is running and concurrency policy is Forbid")
    }
    let replaced = cronJob.spec.concurrencyPolicy == "Replace" ? active : []
    plan.send(all: replaced.map { deletion(of: $0, by: cronJob) })
    plan.send(
      .create(job),
      onSuccess: SuccessEvent(cronJob, reason: "SuccessfulCreate", message: "Created job \(job.name)"),
      onFailure: FailureEvent(cronJob, reason: "FailedCreate", prefix: "Error creating job: "),
      ignoring: \.isAlreadyExists)
    plan.resume(at: .create(cronJob, run: run, replacing: replaced.count, expired: expired))
  }

  private func warn(about cronJob: CronJob, _ timetable: CronJobTimetable, in plan: inout ReconcilePlan<Step>)
  {
    let schedule = cronJob.spec.schedule
    if schedule.hasPrefix("TZ=") || schedule.hasPrefix("CRON_TZ=") {
      plan.event(
        cronJob, .warning, reason: "UnsupportedSchedule",
        message: "CRON_TZ or TZ used in schedule \"\(schedule)\" is not officially supported, see "
          + "https://kubernetes.io/docs/concepts/workloads/controllers/cron-jobs/ for more details")
    }
    if timetable.hasMissedMany {
      plan.event(
        cronJob, .warning, reason: "TooManyMissedTimes",
        message:
          "too many missed start times. Set or decrease .spec.startingDeadlineSeconds or check clock skew")
    }
  }

  private func deletion(of job: Job, by cronJob: CronJob) -> PlannedRequest {
    PlannedRequest(
      .delete(job, propagation: .background),
      onSuccess: SuccessEvent(cronJob, reason: "SuccessfulDelete", message: "Deleted job \(job.name)"),
      onFailure: FailureEvent(cronJob, reason: "FailedDelete", prefix: "Deleted job: "))
  }
}
