/// Mistakes that are easy to make in a controller, one switch each. `tern simulate --cluster --planted` switches one
/// on, and the cluster simulator must then find it.
public enum PlantedControllerBug: String, CaseIterable, ClusterBugSwitch {
  // The controller runtime.
  /// A key is reconciled again before the cache shows what it wrote.
  case ignoresOwnWrites = "ignores-own-writes"
  /// A write whose response was lost is taken for one that did not happen.
  case forgetsLostResponse = "forgets-lost-response"
  /// A new leader starts to work before its cache has caught up with its predecessor's writes.
  case leadsWithStaleCache = "leads-with-stale-cache"
  /// A relist leaves objects in the cache that were deleted while the watch was down.
  case relistKeepsDeleted = "relist-keeps-deleted"
  /// A key whose plan failed is not retried.
  case dropsFailedKey = "drops-failed-key"

  // Workloads.
  /// A rolling update scales the new ReplicaSet up by one pod more than `maxSurge` allows.
  case deploymentExceedsSurge = "deployment-exceeds-surge"
  /// A rolling update scales old ReplicaSets down as if all pods of the new one were available.
  case deploymentTrustsNewPods = "deployment-trusts-new-pods"
  /// A ReplicaSet's status is written although it has not changed, and again every ten seconds.
  case replicaSetRewritesStatus = "replicaset-rewrites-status"
  /// A StatefulSet with the OrderedReady policy does not wait for a pod to be ready.
  case statefulSetSkipsOrder = "statefulset-skips-order"
  /// A DaemonSet overlooks its pods that are not bound to their node yet.
  case daemonSetMissesUnboundPod = "daemonset-misses-unbound-pod"

  // Jobs and budgets.
  /// A finished pod is counted while it still has the tracking finalizer (KEP-2307).
  case jobCountsTrackedPod = "job-counts-tracked-pod"
  /// A disruption budget counts pods that are being deleted or were just evicted as healthy.
  case budgetCountsEvictedPods = "budget-counts-evicted-pods"

  // Garbage collection, namespaces and endpoints.
  /// The garbage collector takes an owner that is not in its cache for deleted, without asking the server.
  case collectorTrustsCache = "collector-trusts-cache"
  /// A namespace is finalized while objects in it are still waiting for their deletion.
  case namespaceFinalizesEarly = "namespace-finalizes-early"
  /// An EndpointSlice lists a pod that is not ready as ready.
  case sliceIgnoresReadiness = "slice-ignores-readiness"

  // Nodes and volumes.
  /// A pod CIDR counts as free until the cache shows the node that it was given to.
  case allocatorForgetsPendingCIDR = "allocator-forgets-pending-cidr"
  /// The volume binder gives a claim a volume that is reserved for another claim.
  case binderIgnoresClaimRef = "binder-ignores-claim-ref"
  /// Time in which the control plane was away counts as silence of the nodes.
  case blamesNodesForOutage = "blames-nodes-for-outage"

  // Silent nodes.
  /// One neighbor's report is enough to avoid a node.
  case believesOneNeighbor = "believes-one-neighbor"
  /// Nodes are avoided however many fall silent together.
  case ignoresMassSilence = "ignores-mass-silence"
  /// A neighbor is reported as lost as soon as it is suspected.
  case cutsAtFirstSuspicion = "cuts-at-first-suspicion"
  /// The endpoints on a silent node stop being ready although the Service has no others.
  case avoidsLastEndpoints = "avoids-last-endpoints"

  // The scheduler.
  /// A pod takes no resources of its node until the cache shows its binding.
  case schedulerForgetsAssumedPod = "scheduler-forgets-assumed-pod"
  /// The resources of a deleted pod are never given back to its node.
  case schedulerLeaksDeletedPod = "scheduler-leaks-deleted-pod"
}
