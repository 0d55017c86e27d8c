internal import KubeObject
internal import KubeTypes

/// How a Job ends. Once it is in the status, as SuccessCriteriaMet or FailureTarget, it never changes.
struct JobOutcome: Equatable {
  let isSuccess: Bool
  let reason: String
  let message: String

  /// Returns the outcome that the status has already.
  static func recorded(in status: JobStatus) -> JobOutcome? {
    if let met = status.condition(.successCriteriaMet) { return success(met.reason, met.message) }
    return status.condition(.failureTarget).map { failure($0.reason, $0.message) }
  }

  /// Returns nil while the Job goes on. Failures come first.
  static func reached(by progress: JobProgress, isPastDeadline: Bool) -> JobOutcome? {
    let spec = progress.job.spec
    if let message = progress.policyFailure { return failure("PodFailurePolicy", message) }
    if exceedsBackoffLimit(progress) {
      return failure("BackoffLimitExceeded", "Job has reached the specified backoff limit")
    }
    if isPastDeadline { return failure("DeadlineExceeded", "Job was active longer than specified deadline") }
    let failedIndexes = progress.failedIndexes.count
    if let limit = spec.maxFailedIndexes, failedIndexes > limit {
      return failure(
        "MaxFailedIndexesExceeded", "Job has exceeded the specified maximal number of failed indexes")
    }
    if failedIndexes > 0, failedIndexes + progress.succeeded >= spec.completions ?? 0 {
      return failure("FailedIndexes", "Job has failed indexes")
    }
    if let rule = spec.successPolicy?.rules.firstIndex(where: { isMet($0, by: progress) }) {
      return success("SuccessPolicy", "Matched rules at index \(rule)")
    }
    // Without completions the pods share a work queue, and the first success says that it is empty.
    guard progress.active.isEmpty, progress.succeeded >= spec.completions ?? 1 else { return nil }
    return success("CompletionsReached", "Reached expected number of succeeded pods")
  }

  private static func exceedsBackoffLimit(_ progress: JobProgress) -> Bool {
    let spec = progress.job.spec
    let limit = spec.backoffLimit ?? 6
    if progress.failed > limit { return true }
    guard spec.template.spec.restartPolicy == .onFailure else { return false }
    let restarts = (progress.active + progress.terminating).reduce(0) { $0 + $1.restartCount }
    return restarts >= max(limit, 1)
  }

  private static func isMet(_ rule: SuccessPolicyRule, by progress: JobProgress) -> Bool {
    let succeeded = progress.succeededIndexes
    guard !succeeded.isEmpty else { return false }
    guard let text = rule.succeededIndexes else { return succeeded.count >= rule.succeededCount ?? .max }
    let required = CompletionIndexes(text, below: progress.job.spec.completions ?? 0)
    let needed = min(required.count, rule.succeededCount ?? .max)
    return !required.isEmpty && succeeded.count(sharedWith: required) >= needed
  }

  private static func success(_ reason: String, _ message: String) -> JobOutcome {
    JobOutcome(isSuccess: true, reason: reason, message: message)
  }

  private static func failure(_ reason: String, _ message: String) -> JobOutcome {
    JobOutcome(isSuccess: false, reason: reason, message: message)
  }
}
