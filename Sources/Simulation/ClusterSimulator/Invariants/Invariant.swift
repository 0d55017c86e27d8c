/// What must hold in every run. The check of each says exactly when it is relaxed, and why.
package enum Invariant: String, CaseIterable, Sendable {
  /// No component is denied a request, and none keeps the cluster busy without letting time pass.
  case liveness
  case validRequests = "valid-requests"
  /// No write of a leader is applied after its successor has taken over, and no other is refused by its fence.
  case fencing
  case podCount = "pod-count"
  case surge
  case availability
  case ordinals
  case disruptionBudget = "disruption-budget"
  case placement
  case ownership
  case namespaces
  case jobCount = "job-count"
  case volumes
  case devices
  case podCIDRs = "pod-cidrs"
  case nodeEviction = "node-eviction"
  // On the machines.
  case singleInstance = "single-instance"
  case containerOrder = "container-order"
  case finishedPod = "finished-pod"
  case undisturbed
  case gracePeriod = "grace-period"
  case mounts
  // Of the workload `silence`.
  case witnesses
  case briefPause = "brief-pause"
  case massSilence = "mass-silence"
  case lastEndpoints = "last-endpoints"
  case silentNode = "silent-node"
  case proofOfLife = "proof-of-life"
  case earlyEviction = "early-eviction"
  // At rest.
  case leftovers
  case convergence
  case endpoints
  case rest
  /// The history of the clients of the workload `api` passes `APIChecker`.
  case apiHistory = "api-history"
}

package struct Violation: Sendable, CustomStringConvertible {
  package let invariant: Invariant
  package let message: String
  /// A part of the names of the objects concerned, by which the story is filtered. Empty for all objects.
  let subject: String

  init(_ invariant: Invariant, _ message: String, about subject: String = "") {
    self.invariant = invariant
    self.message = message
    self.subject = subject
  }

  package var description: String { "\(invariant.rawValue): \(message)" }
}
