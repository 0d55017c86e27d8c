internal import KubeTypes

/// Tells whether the pod cache is known to be as new as a Job's counters.
///
/// A counted pod has lost its finalizer, and only that keeps it from being counted again. If another leader did the
/// counting, this cache may have the new Job and still the old pod. The Job's resource version does not guard
/// against that, so counters that this process did not write need a barrier on the pods.
struct KnownCounts {
  struct Counters: Equatable {
    var succeeded = 0
    var failed = 0
  }

  let jobUID: String
  /// The cache shows all pods in these counters without their finalizer.
  var verified = Counters()
  /// The last status that this process sent. It may not have been stored.
  var sent: JobStatus?

  init(jobUID: String) { self.jobUID = jobUID }

  /// A status with the counters and the uncounted pods that were sent has counted the same pods, whoever wrote it.
  mutating func cover(_ status: JobStatus) -> Bool {
    if let sent, sent.counters == status.counters,
      sent.uncountedTerminatedPods == status.uncountedTerminatedPods
    {
      verified = status.counters
    }
    return verified == status.counters
  }
}

extension JobStatus {
  var counters: KnownCounts.Counters { KnownCounts.Counters(succeeded: succeeded, failed: failed) }
}
