internal import KubeObject
internal import KubeTypes

/// A leader never creates more pods, and never deletes more, than their owner asks for.
struct PodCountCheck: WriteCheck {
  func check(_ write: Write, in audit: Audit) {
    if let pod = write.createdPod { checkCreation(of: pod, write, audit) }
    if let pod = write.pod.old, pod.isActive, write.beginsDeletion, write.isBy("replicaset-controller") {
      checkDeletion(of: pod, audit)
    }
  }

  private func checkCreation(of pod: PodFacts, _ write: Write, _ audit: Audit) {
    let history = audit.history
    var siblings = history.pods.filter { $0.owner == pod.owner && $0.isActive }
    let limit: Int?
    if write.isBy("replicaset-controller") {
      limit = history.recent(ReplicaSet.self, pod.owner).map { $0.spec.replicas ?? 1 }.max()
    } else if write.isBy("job-controller") {
      limit = history.recent(Job.self, pod.owner).map { $0.spec.parallelism ?? 1 }.max()
    } else if write.isBy("daemon-set-controller") {
      let node = pod.pinnedNode
      siblings = siblings.filter { $0.pinnedNode == node }
      limit = 1
    } else {
      return
    }
    guard siblings.count > limit ?? 0 else { return }
    audit.world.violate(
      .podCount, "pod \(pod.name) was created although the limit is \(limit ?? 0): \(siblings.map(\.name))",
      about: pod.app)
  }

  /// Pods that others have just taken away still count, since the controller may not know of it.
  private func checkDeletion(of pod: PodFacts, _ audit: Audit) {
    let history = audit.history
    guard let wanted = history.recent(ReplicaSet.self, pod.owner).map({ $0.spec.replicas ?? 1 }).min() else {
      return
    }
    let left = history.pods.count { $0.owner == pod.owner && $0.isActive }
    let takenByOthers = history.recentPodWrites.count { write in
      guard let old = write.pod.old, old.owner == pod.owner, old.isActive else { return false }
      let stays = write.pod.new.map { $0.isActive && $0.owner == pod.owner } ?? false
      return !stays && !write.isBy("replicaset-controller")
    }
    guard left + takenByOthers < wanted else { return }
    audit.world.violate(
      .podCount, "pod \(pod.name) was deleted, which leaves \(left) of \(wanted) replicas", about: pod.app)
  }
}
