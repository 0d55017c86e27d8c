internal import ControllerRuntime
internal import KubeClient
internal import KubeObject
internal import KubeTypes

/// Deletes a finished Job, with its pods, after its `ttlSecondsAfterFinished` (KEP-592).
struct FinishedJobController: Reconciler {
  let name = "ttl-after-finished-controller"
  let queueName = "ttl_jobs_to_delete"

  func register(_ watches: inout Watches) {
    watches.watch(Job.self) { _, job, _ in
      guard let job, Self.expiry(of: job) != nil else { return [] }
      return [job.key]
    }
  }

  func reconcile(_ key: ObjectKey, in context: ReconcileContext) -> Plan {
    var plan = Plan()
    guard let job = context.cache.get(Job.self, key), let expiry = Self.expiry(of: job) else { return plan }
    if expiry > context.now {
      plan.requeue(at: expiry, now: context.now)
    } else {
      // The time to live may just have been extended.
      plan.send(.delete(job, propagation: .foreground, ifUnchanged: true))
    }
    return plan
  }

  private static func expiry(of job: Job) -> Timestamp? {
    guard let seconds = job.spec.ttlSecondsAfterFinished, !job.isDeleting else { return nil }
    return job.status.finalCondition?.lastTransitionTime?.adding(seconds: Int64(seconds))
  }
}
