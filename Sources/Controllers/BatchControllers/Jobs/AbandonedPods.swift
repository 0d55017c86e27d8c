internal import ControllerRuntime
internal import KubeClient
internal import KubeHelpers
internal import KubeObject
internal import KubeTypes

/// Finds the pods that have the tracking finalizer although no Job will count them. They could never be deleted.
enum AbandonedPods {
  /// Tracked pods by the key of their Job.
  private static let byJob = CacheIndex<Pod>("tracked-pods-by-job") { pod in
    guard pod.hasTrackingFinalizer, let owner = pod.controller, owner.kind == "Job",
      owner.apiVersion == "batch/v1"
    else { return [] }
    return [ObjectKey(namespace: pod.namespace, name: owner.name).description]
  }

  static func register(_ watches: inout Watches) {
    watches.index(byJob)
    watches.watch(Pod.self) { _, pod, _ in
      guard let pod, isOwnerless(pod) else { return [] }
      return [ObjectKey(pod: pod.key)]
    }
  }

  /// Returns a batch of the pods that belong to a finished Job with this key, or to one that the cache lacks.
  static func list(of key: ObjectKey, job: Job?, in cache: Cache) -> [Pod] {
    let uid = job?.uid
    let isOver = job.map { $0.isFinished && !$0.isManagedElsewhere } ?? true
    let pods = cache.list(byJob, key.description).lazy.filter { isOver || $0.controller?.uid != uid }
    return Array(pods.prefix(JobAccounting.batchSize))
  }

  static func releaseIfOwnerless(_ key: ObjectKey, in cache: Cache) -> [APIRequest] {
    guard let pod = cache.get(Pod.self, key), isOwnerless(pod) else { return [] }
    // A Job may be adopting the pod at this moment.
    return [.untrack(pod, ifUnchanged: true)]
  }

  private static func isOwnerless(_ pod: Pod) -> Bool { pod.hasTrackingFinalizer && pod.controller == nil }
}

extension APIRequest {
  /// Removes the pod's tracking finalizer.
  static func untrack(_ pod: Pod, ifUnchanged: Bool = false) -> APIRequest {
    var metadata: JSONValue = ["$deleteFromPrimitiveList/finalizers": .strings([JobPod.trackingFinalizer])]
    if ifUnchanged { metadata["resourceVersion"] = .string(pod.resourceVersion) }
    var request = APIRequest.patch(pod, .strategicMerge, ["metadata": metadata])
    request.onlyMetadata = true
    return request
  }
}
