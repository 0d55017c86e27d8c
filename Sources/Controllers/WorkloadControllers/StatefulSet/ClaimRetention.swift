internal import KubeHelpers
internal import KubeSchema
internal import KubeTypes

/// A StatefulSet's retention policy, as owner references on its claims. The garbage collector does the
/// deleting (KEP-1847).
struct ClaimRetention {
  let deletesWithSet: Bool
  let deletesOnScaleDown: Bool
  private let setReference: OwnerReference

  init(_ set: StatefulSet) {
    let policy = set.spec.persistentVolumeClaimRetentionPolicy
    deletesWithSet = policy?.whenDeleted == "Delete"
    deletesOnScaleDown = policy?.whenScaled == "Delete"
    setReference = OwnerReference(controller: set)
  }

  /// The owners of a claim that is being created.
  var initialOwners: [OwnerReference] { deletesWithSet ? [setReference] : [] }

  /// Whether the claim belongs to a former pod of this name, and so is about to be deleted. A new pod must
  /// wait for that.
  func isDoomed(_ claim: PersistentVolumeClaim, podName: String) -> Bool {
    deletesOnScaleDown && claim.metadata.ownerReferences.contains { Self.isPod($0, named: podName) }
  }

  /// Whether another controller manages the claim, so that the policy cannot apply.
  func hasForeignController(_ claim: PersistentVolumeClaim, pod: Pod) -> Bool {
    (deletesWithSet || deletesOnScaleDown)
      && claim.metadata.ownerReferences.contains { $0.controller == true && !isOurs($0, pod: pod) }
  }

  /// The claim with the owners that the policy asks for, or nil if it needs no change.
  func updated(_ claim: PersistentVolumeClaim, pod: Pod, isScaledDown: Bool) -> PersistentVolumeClaim? {
    let references = claim.metadata.ownerReferences
    let ours = references.filter { isOurs($0, pod: pod) }
    // A reference to a former set or pod of the same name is left to the garbage collector.
    guard ours.allSatisfy({ $0.uid == setReference.uid || $0.uid == pod.uid }) else { return nil }
    var wanted = deletesOnScaleDown && isScaledDown ? [OwnerReference(controller: pod)] : initialOwners
    if hasForeignController(claim, pod: pod) { wanted = [] }
    if ours.map(\.uid) == wanted.map(\.uid), ours.allSatisfy({ $0.controller == true }) { return nil }
    return claim.with { $0.metadata.ownerReferences = references.filter { !isOurs($0, pod: pod) } + wanted }
  }

  private func isOurs(_ reference: OwnerReference, pod: Pod) -> Bool {
    Self.isPod(reference, named: pod.name)
      || (reference.apiVersion == setReference.apiVersion && reference.kind == setReference.kind
        && reference.name == setReference.name)
  }

  private static func isPod(_ reference: OwnerReference, named name: String) -> Bool {
    let kind = Pod.groupVersionKind
    return reference.apiVersion == kind.apiVersion && reference.kind == kind.kind && reference.name == name
  }
}
