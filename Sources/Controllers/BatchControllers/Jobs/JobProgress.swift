internal import KubeTypes

/// How far a Job has come, by its status and by the pods that its status doesn't know yet.
///
/// Invariant: no index has both succeeded and failed.
struct JobProgress {
  let job: Job
  let pods: [JobPod]
  let active: [JobPod]
  let terminating: [JobPod]
  /// The UIDs in `status.uncountedTerminatedPods`.
  let listed: Set<String>
  private(set) var succeeded: Int
  private(set) var failed: Int
  private(set) var succeededIndexes = CompletionIndexes()
  private(set) var failedIndexes = CompletionIndexes()
  /// For each index that will be retried, its last failed pod. That pod keeps its finalizer until it has a
  /// replacement, because it holds the index's failure count (KEP-3850).
  private(set) var retries: [Int: JobPod] = [:]
  /// The message of a FailJob rule that a pod has matched.
  private(set) var policyFailure: String?

  private let isIndexed: Bool
  private let policy: PodFailurePolicy?

  init(_ job: Job, pods owned: [Pod]) {
    let (status, failsWhenDeleted) = (job.status, !job.replacesOnlyFailedPods)
    let indexLimit = job.isIndexed ? job.spec.completions ?? 0 : nil
    let uncounted = status.uncountedTerminatedPods ?? UncountedTerminatedPods()
    self.job = job
    isIndexed = indexLimit != nil
    policy = job.spec.podFailurePolicy
    pods = owned.map { JobPod($0, indexLimit: indexLimit, failsWhenDeleted: failsWhenDeleted) }
    active = pods.filter(\.isActive)
    terminating = pods.filter(\.isTerminating)
    listed = Set(uncounted.succeeded + uncounted.failed)
    succeeded = status.succeeded + uncounted.succeeded.count
    failed = status.failed + uncounted.failed.count

    let ended = pods.filter { $0.isTracked && $0.result != nil && isCountable($0) }
    for pod in ended {
      let action = pod.result == .failed ? action(for: pod) : nil
      if case .failJob(let message) = action { policyFailure = policyFailure ?? message }
      guard !listed.contains(pod.uid) else { continue }
      if action == nil { succeeded += 1 } else if action != .ignore { failed += 1 }
    }
    if let indexLimit { addIndexes(of: ended, below: indexLimit) }
  }

  /// An indexed Job does not count pods without a valid index.
  func isCountable(_ pod: JobPod) -> Bool { !isIndexed || pod.index != nil }

  func action(for pod: JobPod) -> FailureAction { FailureAction(for: pod.pod, policy: policy) }

  private mutating func addIndexes(of ended: [JobPod], below limit: Int) {
    let failedBefore = CompletionIndexes(job.status.failedIndexes ?? "", below: limit)
    let successes = ended.filter { $0.result == .succeeded && !listed.contains($0.uid) }.compactMap(\.index)
    succeededIndexes = CompletionIndexes(job.status.completedIndexes, below: limit)
      .union(CompletionIndexes(successes.filter { !failedBefore.contains($0) }))
    succeeded = succeededIndexes.count
    guard let backoffLimit = job.spec.backoffLimitPerIndex else { return }

    var failures: [(index: Int, pod: JobPod)] = []
    for pod in ended where pod.result == .failed {
      if let index = pod.index, !succeededIndexes.contains(index) { failures.append((index, pod)) }
    }
    let exhausted = failures.filter { _, pod in
      let action = action(for: pod)
      return action == .failIndex || (action != .ignore && pod.earlierFailures >= backoffLimit)
    }
    failedIndexes = failedBefore.union(CompletionIndexes(exhausted.map(\.index)))
    let running = Set(active.compactMap(\.index))
    for (index, pod) in failures where !failedIndexes.contains(index) && !running.contains(index) {
      if let other = retries[index],
        (pod.earlierAttempts, pod.finishTime) < (other.earlierAttempts, other.finishTime)
      {
        continue
      }
      retries[index] = pod
    }
  }
}
