internal import KubeHelpers
internal import KubeObject
internal import KubeTypes

/// A pod as its Job sees it.
struct JobPod {
  enum Result { case succeeded, failed }

  /// Keeps a pod until its Job has recorded how it ended (KEP-2307).
  static let trackingFinalizer = "batch.kubernetes.io/job-tracking"
  static let indexKey = "batch.kubernetes.io/job-completion-index"
  static let failureCountKey = "batch.kubernetes.io/job-index-failure-count"
  static let ignoredFailureCountKey = "batch.kubernetes.io/job-index-ignored-failure-count"

  let pod: Pod
  let uid: String
  let isTracked: Bool
  let isActive: Bool
  let isTerminating: Bool
  let result: Result?
  /// Nil unless the Job is indexed and the pod has an index below its completions.
  let index: Int?

  /// `indexLimit` is nil for a Job that is not indexed.
  init(_ pod: Pod, indexLimit: Int?, failsWhenDeleted: Bool) {
    let (phase, isDeleting) = (pod.status.phase, pod.isDeleting)
    let isTerminal = phase == .succeeded || phase == .failed
    self.pod = pod
    uid = pod.uid
    isTracked = pod.hasTrackingFinalizer
    isActive = !isTerminal && !isDeleting
    isTerminating = !isTerminal && isDeleting
    if phase == .succeeded {
      result = .succeeded
    } else {
      result = phase == .failed || (isDeleting && failsWhenDeleted) ? .failed : nil
    }
    index = indexLimit.flatMap { limit in
      pod.annotations[Self.indexKey].flatMap { Int($0) }.flatMap { $0 >= 0 && $0 < limit ? $0 : nil }
    }
  }

  /// How often the index failed before this pod (KEP-3850).
  var earlierFailures: Int { count(Self.failureCountKey) }
  var earlierIgnoredFailures: Int { count(Self.ignoredFailureCountKey) }
  var earlierAttempts: Int { earlierFailures + earlierIgnoredFailures }

  var restartCount: Int {
    (pod.status.initContainerStatuses + pod.status.containerStatuses).reduce(0) {
      $0 + Int(Int32(clamping: $1.restartCount))
    }
  }

  /// When the pod ended, by the best evidence that it has. It does not depend on when the controller looks.
  var finishTime: Timestamp {
    let sidecars = Set(pod.spec.initContainers.filter { $0.restartPolicy == "Always" }.map(\.name))
    let statuses =
      pod.status.containerStatuses + pod.status.initContainerStatuses.filter { sidecars.contains($0.name) }
    let times = statuses.compactMap { $0.state.terminated?.finishedAt }
    if times.count == statuses.count, let last = times.max() { return last }
    if let ready = pod.status.condition(PodConditionType.ready), ready.status == .false,
      let time = ready.lastTransitionTime
    {
      return time
    }
    let gracePeriod = Int64(max(0, pod.metadata.deletionGracePeriodSeconds ?? 0))
    return pod.metadata.deletionTimestamp?.adding(seconds: -gracePeriod) ?? pod.metadata.creationTimestamp
      ?? Timestamp(seconds: 0)
  }

  private func count(_ key: String) -> Int { max(0, Int(pod.annotations[key].flatMap { Int32($0) } ?? 0)) }
}

extension Pod {
  var hasTrackingFinalizer: Bool { metadata.finalizers.contains(JobPod.trackingFinalizer) }
}
