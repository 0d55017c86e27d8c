internal import ControllerRuntime
internal import KubeHelpers
internal import KubeObject
internal import KubeTypes

/// What one reconcile of an unfinished Job does. The status describes the pods in the cache, never those that are
/// about to be created or deleted, so it can be written first.
struct JobDecision {
  private(set) var status: JobStatus
  /// The pods that lose their finalizer after the status is written.
  private(set) var released: [Pod] = []
  private(set) var deleted: [Pod] = []
  /// The deleted pods that keep their finalizer until they are terminating.
  private(set) var releasedLast: [Pod] = []
  private(set) var created: [Pod] = []
  private(set) var limit: PodCreationLimit?
  /// The times at which the decision changes by itself.
  private(set) var deadlines: [Timestamp] = []

  init(_ progress: JobProgress, backoff: FailureBackoff, now: Timestamp) {
    let job = progress.job
    status = job.status
    status.active = progress.active.count
    status.ready = progress.active.count { $0.pod.isReady }
    status.terminating = progress.terminating.count

    let outcome = JobOutcome.recorded(in: status) ?? decideOutcome(progress, now: now)
    let accounting = JobAccounting(progress, status: status, outcome: outcome)
    (status, released) = (accounting.status, accounting.released)
    if let outcome {
      deleted = progress.active.prefix(JobAccounting.batchSize).map(\.pod)
      let stopped = Set(deleted.map(\.uid))
      releasedLast = released.filter { stopped.contains($0.uid) }
      released.removeAll { stopped.contains($0.uid) }
      if accounting.isSettled, progress.active.isEmpty, progress.terminating.isEmpty {
        finish(job, with: outcome, now: now)
      }
    } else if !job.isDeleting {
      let scaling = JobScaling(progress, backoff: backoff, now: now)
      (created, deleted, limit) = (scaling.created, scaling.surplus, scaling.limit)
      // Without its finalizer, a pod that the Job itself deletes does not count as failed.
      released += deleted.filter(\.hasTrackingFinalizer)
      if let time = scaling.delayedUntil { deadlines.append(time) }
    }
  }

  /// Starts, suspends or resumes the Job, and records its outcome if it has one now.
  private mutating func decideOutcome(_ progress: JobProgress, now: Timestamp) -> JobOutcome? {
    let job = progress.job
    var deadline: Timestamp?
    if !job.isSuspended {
      let isResumed = status.setCondition(
        .suspended, .false, reason: "JobResumed", message: "Job resumed", at: now)
      if isResumed || status.startTime == nil { status.startTime = now }
      deadline = job.spec.activeDeadlineSeconds.flatMap { status.startTime?.adding(seconds: Int64($0)) }
    }
    if let outcome = JobOutcome.reached(by: progress, isPastDeadline: deadline.map { $0 <= now } ?? false) {
      let type: JobConditionType = outcome.isSuccess ? .successCriteriaMet : .failureTarget
      status.setCondition(type, .true, reason: outcome.reason, message: outcome.message, at: now)
      return outcome
    }
    if let deadline { deadlines.append(deadline) }
    if job.isSuspended, !job.isDeleting,
      status.setCondition(.suspended, .true, reason: "JobSuspended", message: "Job suspended", at: now)
    {
      // Without a start time, the Job's scheduling directives may be changed again (KEP-5440).
      status.startTime = nil
    }
    return nil
  }

  private mutating func finish(_ job: Job, with outcome: JobOutcome, now: Timestamp) {
    status.setCondition(
      outcome.isSuccess ? .complete : .failed, .true, reason: outcome.reason, message: outcome.message,
      at: now)
    // The API server wants a start time that is not after the end, even if another leader's clock was ahead.
    if status.startTime == nil, job.spec.completions != 0 || !job.isSuspended { status.startTime = now }
    if outcome.isSuccess { status.completionTime = max(now, status.startTime ?? now) }
  }
}
