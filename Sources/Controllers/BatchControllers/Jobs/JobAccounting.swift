internal import KubeTypes
internal import PlantedBugs

/// Counts each ended pod exactly once, although a pod and its Job cannot be written together (KEP-2307):
///
/// 1. The pod's UID is listed in `status.uncountedTerminatedPods`.
/// 2. Only after that write, the pod's finalizer is removed.
/// 3. Once the cache shows the pod without its finalizer, one write moves it from the list to a counter.
///
/// A success of an indexed Job needs no list, because adding an index twice changes nothing.
struct JobAccounting {
  /// Limits the size of the status, and the requests of one reconcile.
  static let batchSize = 500

  private(set) var status: JobStatus
  /// The pods that lose their finalizer once `status` is stored.
  private(set) var released: [Pod] = []
  /// Whether `status` has counted every pod that it will ever count.
  private(set) var isSettled = true

  init(_ progress: JobProgress, status: JobStatus, outcome: JobOutcome?) {
    self.status = status
    let (isIndexed, isDeleting) = (progress.job.isIndexed, progress.job.isDeleting)
    let trackedPods = progress.pods.filter(\.isTracked)
    let tracked = PlantedControllerBug.jobCountsTrackedPod.isPlanted ? [] : Set(trackedPods.map(\.uid))
    let before = status.uncountedTerminatedPods ?? UncountedTerminatedPods()
    var succeeded = before.succeeded.filter(tracked.contains)
    var failed = before.failed.filter(tracked.contains)
    self.status.succeeded += before.succeeded.count - succeeded.count
    self.status.failed += before.failed.count - failed.count

    for pod in trackedPods {
      let isListed = progress.listed.contains(pod.uid)
      let awaitsReplacement = pod.index.flatMap { progress.retries[$0]?.uid } == pod.uid
      guard outcome != nil || isDeleting || (pod.result != nil && !awaitsReplacement) else { continue }
      guard released.count < Self.batchSize, isListed || succeeded.count + failed.count < Self.batchSize
      else {
        isSettled = false
        continue
      }
      released.append(pod.pod)
      guard !isListed, progress.isCountable(pod) else { continue }
      if pod.result == .succeeded {
        if !isIndexed { succeeded.append(pod.uid) }
      } else if pod.result == .failed || outcome?.isSuccess == false, progress.action(for: pod) != .ignore {
        // The pods that a failing Job stops count as failed.
        failed.append(pod.uid)
      }
    }

    isSettled = isSettled && succeeded.isEmpty && failed.isEmpty
    self.status.uncountedTerminatedPods = .with {
      $0.succeeded = succeeded
      $0.failed = failed
    }
    guard isIndexed else { return }
    self.status.succeeded = progress.succeededIndexes.count
    self.status.completedIndexes = progress.succeededIndexes.description
    self.status.failedIndexes =
      progress.job.spec.backoffLimitPerIndex == nil ? nil : progress.failedIndexes.description
  }
}
