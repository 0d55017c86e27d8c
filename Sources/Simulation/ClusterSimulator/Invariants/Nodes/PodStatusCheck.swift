internal import KubeObject
internal import KubeTypes
internal import Kubelet

/// Compares each status that a kubelet writes with what has really happened. A terminal phase means that nothing
/// runs, restart counts never fall, and a ready container stays so unless something has happened to it.
///
/// Mirror pods are left out: a manifest that is removed and put back starts a new life under the same UID.
struct PodStatusCheck: WriteCheck {
  func check(_ write: Write, in audit: Audit) {
    if write.subresource == "resize", let pod = write.pod.new {
      audit.containers[pod.uid].resizeTime = audit.world.activeTime
    }
    guard case .node = write.author, write.subresource == "status", let old = write.pod.old,
      let new = write.pod.new,
      new.app != StaticPodWorkload.name
    else { return }
    func violate(_ invariant: Invariant, _ problem: String) {
      audit.world.violate(invariant, "pod \(new.name) on \(new.node) \(problem)", about: new.name)
    }
    let record = audit.containers[new.uid]
    if new.isTerminal, !old.isTerminal {
      audit.containers[new.uid].hasEnded = true
      if let run = record.runs.first(where: \.instance.isRunning) {
        violate(.finishedPod, "is reported as \(new.phase) while \(run.instance.name) runs")
      }
    }
    for (before, after) in zip(Self.statuses(of: old), Self.statuses(of: new)) {
      let name = after.string(at: "name")
      if after.int64(at: "restartCount") < before.int64(at: "restartCount") {
        violate(.undisturbed, "has a lower restart count of \(name) than before")
      }
      guard before.bool(at: "ready"), !after.bool(at: "ready"),
        let run = record.run(before.string(at: "containerID")),
        run.instance.isRunning, !run.isStopping, !run.hasBeenUnready, !run.hasFailed
      else { continue }
      violate(.undisturbed, "has \(name) reported as unready for no reason")
    }
  }

  private static func statuses(of pod: PodFacts) -> [JSONValue] {
    pod.json.array(at: "status", "initContainerStatuses") + pod.json.array(at: "status", "containerStatuses")
  }
}
