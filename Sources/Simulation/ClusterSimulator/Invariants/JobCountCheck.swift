internal import InMemoryCluster
internal import KubeObject
internal import KubeTypes

/// A Job never counts a pod twice (KEP-2307): its counters never exceed the pods that really ended that way.
struct JobCountCheck: WriteCheck {
  private struct Ends {
    var all: Set<String> = []
    var succeeded: Set<String> = []
    /// A pod that is deleted before it has succeeded counts as failed.
    var failed: Set<String> = []
  }

  /// By the UID of the Job.
  private var ends: [String: Ends] = [:]

  mutating func check(_ write: Write, in audit: Audit) {
    if let pod = write.pod.new ?? write.pod.old, pod.labels["batch.kubernetes.io/job-name"] != nil {
      ends[pod.owner, default: Ends()].all.insert(pod.uid)
      if pod.phase == .succeeded {
        ends[pod.owner, default: Ends()].succeeded.insert(pod.uid)
      } else if !pod.isActive || write.pod.new == nil {
        ends[pod.owner, default: Ends()].failed.insert(pod.uid)
      }
    }
    guard let (old, job) = write.change.views(Job.self), let job else { return }
    if old == nil, job.controller?.kind == "CronJob" { audit.world.reach(.cronJobRan) }
    if job.status.failed > 0 { audit.world.reach(.failedPodCounted) }
    let real = ends[job.uid] ?? Ends()
    let uncounted = job.status.uncountedTerminatedPods
    let succeeded = job.status.succeeded + (uncounted?.succeeded.count ?? 0)
    let failed = job.status.failed + (uncounted?.failed.count ?? 0)
    // A failing Job counts the pods that it is about to stop.
    let isFailing = job.status.conditions.contains { $0.type == "FailureTarget" }
    let counts = [
      ("succeeded", succeeded, real.succeeded.count),
      ("failed", failed, (isFailing ? real.all : real.failed).count),
      ("ended", succeeded + failed, real.all.count),
    ]
    for (end, counted, real) in counts where counted > real {
      audit.world.violate(
        .jobCount, "Job \(job.name) counts \(counted) pods as \(end), but there were \(real)", about: job.name
      )
    }
  }
}
