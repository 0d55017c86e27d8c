internal import ControllerRuntime
internal import KubeHelpers
internal import KubeObject
internal import KubeSchema
internal import KubeTypes

/// What a CronJob's Jobs say about its status, and which of them are no longer kept.
struct CronJobHistory {
  private static let scheduledTimeKey = "batch.kubernetes.io/cronjob-scheduled-timestamp"

  private(set) var status: CronJobStatus
  private(set) var events: [RecordedEvent] = []
  /// The oldest finished Jobs beyond the history limits.
  private(set) var expired: [Job] = []

  /// `referenced` has the Jobs of `status.active` that still exist, which need not belong to the CronJob any more.
  init(_ cronJob: CronJob, jobs: [Job], referenced: [Job]) {
    status = cronJob.status
    let existing = Dictionary(referenced.map { ($0.uid, $0) }) { first, _ in first }
    status.active = status.active.filter { reference in
      let job = existing[reference.uid]
      if let condition = job?.status.finalCondition {
        let message = "Saw completed job: \(reference.name), condition: \(condition.type)"
        events.append(RecordedEvent(cronJob, .normal, reason: "SawCompletedJob", message: message))
      } else if job == nil {
        let message = "Active job went missing: \(reference.name)"
        events.append(RecordedEvent(cronJob, .normal, reason: "MissingJob", message: message))
      }
      return job?.isFinished == false
    }
    let active = Set(status.active.map(\.uid))
    for job in jobs { take(job, of: cronJob, isListed: active.contains(job.uid)) }
    expired =
      Self.oldest(of: jobs, with: .complete, beyond: cronJob.spec.successfulJobsHistoryLimit)
      + Self.oldest(of: jobs, with: .failed, beyond: cronJob.spec.failedJobsHistoryLimit)
  }

  /// Returns the Job for a run. Its name depends only on the time, so no run can start twice.
  static func job(of cronJob: CronJob, at time: Timestamp, localTime: String) -> Job {
    let template = cronJob.spec.jobTemplate
    return Job.with {
      $0.metadata.name = jobName(of: cronJob, at: time)
      $0.metadata.namespace = cronJob.namespace
      $0.metadata.labels = template.metadata.labels
      $0.metadata.annotations = template.metadata.annotations
      $0.metadata.annotations[scheduledTimeKey] = localTime
      $0.metadata.ownerReferences = [OwnerReference(controller: cronJob)]
      $0.spec = template.spec
    }
  }

  private static func jobName(of cronJob: CronJob, at time: Timestamp) -> String {
    "\(cronJob.name)-\(time.seconds / 60)"
  }

  private mutating func take(_ job: Job, of cronJob: CronJob, isListed: Bool) {
    if job.status.condition(.complete) != nil, let time = job.status.completionTime {
      status.lastSuccessfulTime = max(time, status.lastSuccessfulTime ?? time)
    }
    guard !isListed else { return }
    if let time = job.annotations[Self.scheduledTimeKey].flatMap({ Timestamp(rfc3339: $0) }),
      job.name == Self.jobName(of: cronJob, at: time),
      cronJob.status.lastScheduleTime.map({ $0 < time }) ?? true
    {
      // The Job was created, but the status was not written afterwards.
      status.record(job, scheduledAt: time)
    } else if !job.isFinished, !job.isDeleting {
      let message = "Saw a job that the controller did not create or forgot: \(job.name)"
      events.append(RecordedEvent(cronJob, .warning, reason: "UnexpectedJob", message: message))
    }
  }

  private static func oldest(of jobs: [Job], with type: JobConditionType, beyond limit: Int?) -> [Job] {
    guard let limit else { return [] }
    let finished = jobs.filter { $0.status.condition(type) != nil && !$0.isDeleting }
    func rank(_ job: Job) -> (Int64, String) { (job.status.startTime?.seconds ?? .max, job.name) }
    return Array(finished.sorted { rank($0) < rank($1) }.dropLast(max(0, limit)))
  }
}

extension CronJobStatus {
  mutating func record(_ job: Job, scheduledAt time: Timestamp) {
    lastScheduleTime = max(time, lastScheduleTime ?? time)
    guard !job.isFinished else { return }
    active.append(
      ObjectReference.with {
        $0.apiVersion = Job.groupVersionKind.apiVersion
        $0.kind = Job.groupVersionKind.kind
        $0.namespace = job.namespace
        $0.name = job.name
        $0.uid = job.uid
        $0.resourceVersion = job.resourceVersion
      })
  }
}
