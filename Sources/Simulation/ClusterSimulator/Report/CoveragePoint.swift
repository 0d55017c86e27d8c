/// States that many seeds together should reach. An invariant about something that never happens checks nothing.
package enum CoveragePoint: String, CaseIterable, Sendable {
  case conflict
  case writeOfDeposedLeader = "write-of-deposed-leader"
  case surge
  case rollingScaleDown = "rolling-scale-down"
  case ordinalReplaced = "ordinal-replaced"
  case evictionWithinBudget = "eviction-within-budget"
  case evictionRefused = "eviction-refused"
  case preemption
  case garbageCollected = "garbage-collected"
  case namespaceRemoved = "namespace-removed"
  case failedPodCounted = "failed-pod-counted"
  case cronJobRan = "cron-job-ran"
  case volumeBound = "volume-bound"
  case deviceAllocated = "device-allocated"
  case nodeDeclaredSilent = "node-declared-silent"
  case taintEviction = "taint-eviction"
  case containerRestarted = "container-restarted"
  case initRepeatedInNewSandbox = "init-repeated-in-new-sandbox"
  case startOfUnknownOutcome = "start-of-unknown-outcome"
  case sidecarStoppedLast = "sidecar-stopped-last"
  case stopAfterFailedProbe = "stop-after-failed-probe"
  case orphanRemoved = "orphan-removed"
  case runningContainerLost = "running-container-lost"
}
