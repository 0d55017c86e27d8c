internal import ControllerRuntime
internal import KubeHelpers
internal import KubeObject
internal import KubeTypes

/// The pods that a running or suspended Job creates or deletes next. It never does both at once.
struct JobScaling {
  private static let batchSize = 500
  private static let indexVariable = "JOB_COMPLETION_INDEX"
  /// The API server cuts a longer `generateName`.
  private static let namePrefixLimit = 58

  private(set) var created: [Pod] = []
  private(set) var surplus: [Pod] = []
  /// When the next pod that waits for a back-off may be created.
  private(set) var delayedUntil: Timestamp?
  /// Nil unless pods are to be created.
  private(set) var limit: PodCreationLimit?

  init(_ progress: JobProgress, backoff: FailureBackoff, now: Timestamp) {
    let job = progress.job
    let wanted = Self.wantedCount(progress)
    surplus = Array(Self.surplus(of: progress, wanted: wanted).prefix(Self.batchSize))
    let stopping = job.replacesOnlyFailedPods ? progress.terminating : []
    let missing = min(wanted - progress.active.count - stopping.count, Self.batchSize)
    guard surplus.isEmpty, missing > 0 else { return }
    if job.spec.backoffLimitPerIndex == nil, let end = backoff.end, end > now {
      delayedUntil = end
      return
    }
    let limit = PodCreationLimit(
      active: progress.active.map(\.pod), failures: Self.rejections(progress), now: now)
    self.limit = limit
    guard limit.count > 0 else { return }

    var pod = Pod(template: job.spec.template, controlledBy: job)
    if !pod.hasTrackingFinalizer { pod.metadata.finalizers.append(JobPod.trackingFinalizer) }
    guard job.isIndexed else {
      created = Array(repeating: pod, count: min(missing, limit.count))
      return
    }
    pod.spec.initContainers = pod.spec.initContainers.map(Self.addingIndexVariable)
    pod.spec.containers = pod.spec.containers.map(Self.addingIndexVariable)
    let taken = CompletionIndexes((progress.active + stopping).compactMap(\.index))
      .union(progress.succeededIndexes).union(progress.failedIndexes)
    for index in taken.firstMissing(missing, below: job.spec.completions ?? 0) {
      let end = progress.retries[index].map {
        FailureBackoff.end(after: $0.earlierAttempts + 1, lastAt: $0.finishTime)
      }
      if let end, end > now {
        delayedUntil = min(end, delayedUntil ?? end)
      } else if created.count < limit.count {
        created.append(Self.indexed(pod, index, progress))
      }
    }
  }

  /// With a back-off for each index, a Job whose pods the kubelet refuses would rush through all its indexes.
  private static func rejections(_ progress: JobProgress) -> [Timestamp] {
    guard progress.job.spec.backoffLimitPerIndex != nil else { return [] }
    let lastSuccess = progress.pods.filter { $0.result == .succeeded }.compactMap(
      \.pod.metadata.creationTimestamp
    ).max()
    // A pod has a reason of its own only if the kubelet ended it.
    return progress.pods.filter { $0.result == .failed && !$0.pod.status.reason.isEmpty }
      .compactMap { PodCreationLimit.earlyFailure(of: $0.pod) }.filter { $0 >= (lastSuccess ?? $0) }
  }

  private static func wantedCount(_ progress: JobProgress) -> Int {
    let spec = progress.job.spec
    if progress.job.isSuspended { return 0 }
    let parallelism = max(0, spec.parallelism ?? 1)
    // In a work queue the first success ends the creation of pods, and the others finish by themselves.
    guard let completions = spec.completions else {
      return progress.succeeded > 0 ? progress.active.count : parallelism
    }
    return max(0, min(completions - progress.succeeded, parallelism))
  }

  /// Returns the pods with an invalid or duplicate index, and then those that have come least far.
  private static func surplus(of progress: JobProgress, wanted: Int) -> [Pod] {
    let isIndexed = progress.job.isIndexed
    let distinct = isIndexed ? Set(progress.active.compactMap(\.index)).count : progress.active.count
    guard progress.active.count > min(wanted, distinct) else { return [] }
    var indexes: [String: Int] = [:]
    for pod in progress.active { indexes[pod.uid] = pod.index }
    var taken: Set<Int> = []
    var (kept, surplus): ([Pod], [Pod]) = ([], [])
    // A pod without a finalizer goes first: its deletion was interrupted, and its result would not count.
    let ordered = PodDeletionOrder.sorted(progress.active.map(\.pod))
    for pod in (ordered.filter { !$0.hasTrackingFinalizer } + ordered.filter(\.hasTrackingFinalizer))
      .reversed()
    {
      let isUseful = !isIndexed || indexes[pod.uid].map { taken.insert($0).inserted } == true
      if isUseful { kept.append(pod) } else { surplus.append(pod) }
    }
    return surplus + kept.dropFirst(wanted).reversed()
  }

  private static func addingIndexVariable(to container: Container) -> Container {
    guard !container.env.contains(where: { $0.name == indexVariable }) else { return container }
    let field = ObjectFieldSelector.with { $0.fieldPath = "metadata.labels['\(JobPod.indexKey)']" }
    let variable = EnvVar.with {
      $0.name = indexVariable
      $0.valueFrom = EnvVarSource.with { $0.fieldRef = field }
    }
    return container.with { $0.env.append(variable) }
  }

  private static func indexed(_ template: Pod, _ index: Int, _ progress: JobProgress) -> Pod {
    var pod = template
    let (name, suffix) = (progress.job.name, "-\(index)-")
    pod.metadata.generateName = name.prefix(namePrefixLimit - suffix.count) + suffix
    pod.metadata.labels[JobPod.indexKey] = String(index)
    pod.metadata.annotations[JobPod.indexKey] = String(index)
    pod.spec.hostname = "\(name)-\(index)"
    guard progress.job.spec.backoffLimitPerIndex != nil else { return pod }
    var (failures, ignored) = (0, 0)
    if let previous = progress.retries[index] {
      (failures, ignored) = (previous.earlierFailures, previous.earlierIgnoredFailures)
      if progress.action(for: previous) == .ignore { ignored += 1 } else { failures += 1 }
    }
    pod.metadata.annotations[JobPod.failureCountKey] = String(failures)
    if ignored > 0 { pod.metadata.annotations[JobPod.ignoredFailureCountKey] = String(ignored) }
    return pod
  }
}
