internal import ControllerRuntime
internal import KubeObject
internal import KubeTypes

/// The requests of one pass over a StatefulSet, with upstream's events. A pod's claims are written before
/// the pod.
struct StatefulWrites {
  /// The most pods that one pass creates, changes or deletes.
  static let burstLimit = 500

  private let identity: StatefulIdentity
  private let retention: ClaimRetention
  private let cache: Cache
  private var claimRequests: [PlannedRequest] = []
  private var podRequests: [PlannedRequest] = []
  /// The pods that need new claims come last, so that a quota on claims does not hold up those that have them.
  private var newClaims: [PlannedRequest] = []
  private var podsWithNewClaims: [PlannedRequest] = []
  private var events: [RecordedEvent] = []
  /// The pods that this pass deletes.
  private(set) var deleted: [Pod] = []
  private(set) var creationCount = 0

  init(_ identity: StatefulIdentity, cache: Cache) {
    self.identity = identity
    retention = ClaimRetention(identity.set)
    self.cache = cache
  }

  var isFull: Bool { podRequests.count + podsWithNewClaims.count >= Self.burstLimit }
  /// A set may have thousands of claim templates.
  var isFullOfClaims: Bool { claimRequests.count + newClaims.count >= 4 * Self.burstLimit }
  private var set: StatefulSet { identity.set }

  /// Creates the pod after its claims, unless one of them is on its way out. Its removal queues the set
  /// again.
  mutating func create(_ pod: Pod, _ ordinal: Int) {
    for claim in existingClaims(ordinal) {
      if retention.isDoomed(claim, podName: pod.name) { return }
      guard claim.isDeleting else { continue }
      let message = failurePrefix("Create", pod) + "pvc \(claim.name) is being deleted"
      events.append(RecordedEvent(set, .warning, reason: "FailedCreate", message: message))
      return
    }
    let claims = claimCreations(for: pod, ordinal)
    let creation = planned(.create(pod), verb: "Create", pod)
    newClaims += claims
    creationCount += 1
    if claims.isEmpty { podRequests.append(creation) } else { podsWithNewClaims.append(creation) }
  }

  mutating func delete(_ pod: Pod) {
    guard !isFull else { return }
    podRequests.append(planned(.delete(pod), verb: "Delete", pod))
    deleted.append(pod)
  }

  /// Restores the pod's identity if it was changed or adopted without one.
  mutating func repair(_ pod: Pod, _ ordinal: Int) {
    guard !isFull, let repaired = identity.repaired(pod, ordinal) else { return }
    podRequests.append(planned(.update(repaired), verb: "Update", pod))
  }

  mutating func createMissingClaims(of pod: Pod, _ ordinal: Int) {
    guard !isFullOfClaims else { return }
    claimRequests += claimCreations(for: pod, ordinal)
  }

  private func claimCreations(for pod: Pod, _ ordinal: Int) -> [PlannedRequest] {
    var requests: [PlannedRequest] = []
    var names: Set<String> = []
    for template in identity.claimTemplates
    where names.insert(template.name).inserted && existingClaim(template, ordinal) == nil {
      var claim = identity.makeClaim(template, ordinal)
      if claim.controller == nil { claim.metadata.ownerReferences += retention.initialOwners }
      let place = "Pod \(pod.name) in StatefulSet \(set.name)"
      requests.append(
        PlannedRequest(
          .create(claim),
          onSuccess: SuccessEvent(
            set, reason: "SuccessfulCreate", message: "Create Claim \(claim.name) \(place) success"),
          onFailure: FailureEvent(
            set, reason: "FailedCreate", prefix: "Create Claim \(claim.name) for \(place) failed error: ")))
    }
    return requests
  }

  mutating func applyRetention(to pod: Pod, _ ordinal: Int) {
    for claim in existingClaims(ordinal) {
      let updated = retention.updated(claim, pod: pod, isScaledDown: !identity.ordinals.contains(ordinal))
      guard let updated else { continue }
      if retention.hasForeignController(claim, pod: pod) {
        let message = """
          PersistentVolumeClaim \(claim.name) has a conflicting OwnerReference that acts as a managing \
          controller, the retention policy is ignored for this claim
          """
        events.append(RecordedEvent(set, .warning, reason: "ConflictingController", message: message))
      }
      let failure = FailureEvent(set, reason: "FailedUpdate", prefix: failurePrefix("Update", pod))
      claimRequests.append(PlannedRequest(.update(updated), onFailure: failure))
    }
  }

  func add<Step>(to plan: inout ReconcilePlan<Step>) {
    for stage in [claimRequests, podRequests, newClaims, podsWithNewClaims] { plan.send(all: stage) }
    for event in events { plan.event(event) }
  }

  private func existingClaim(_ template: PersistentVolumeClaim, _ ordinal: Int) -> PersistentVolumeClaim? {
    cache.get(
      PersistentVolumeClaim.self, namespace: set.namespace, name: identity.claimName(template, ordinal))
  }

  private func existingClaims(_ ordinal: Int) -> [PersistentVolumeClaim] {
    identity.claimTemplates.compactMap { existingClaim($0, ordinal) }
  }

  private func planned(_ request: APIRequest, verb: String, _ pod: Pod) -> PlannedRequest {
    let message = "\(verb) Pod \(pod.name) in StatefulSet \(set.name) successful"
    return PlannedRequest(
      request, onSuccess: SuccessEvent(set, reason: "Successful\(verb)", message: message),
      onFailure: FailureEvent(set, reason: "Failed\(verb)", prefix: failurePrefix(verb, pod)))
  }

  private func failurePrefix(_ verb: String, _ pod: Pod) -> String {
    "\(verb) Pod \(pod.name) in StatefulSet \(set.name) failed error: "
  }
}
