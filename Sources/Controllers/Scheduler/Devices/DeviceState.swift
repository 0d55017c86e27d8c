import KubeHelpers
import KubeObject
import KubeTypes
import ResourceClaims

/// The allocation that an assumed pod counts on for one of its ResourceClaims.
struct PlannedClaim: Sendable {
  var key: ObjectKey
  /// Empty if the claim is still to be created.
  var uid: String
  var allocation: AllocationResult
  /// Whether the allocation was chosen for this pod, and is still to be written.
  var isNew: Bool
  /// Set if the claim is for the pod's extended resources.
  var extended: ExtendedClaim?

  func isFor(_ claim: ResourceClaim) -> Bool { extended?.isMet(by: claim) ?? (claim.uid == uid) }

  func isMet(by other: AllocationResult) -> Bool {
    other.devices.results == allocation.devices.results && other.nodeSelector == allocation.nodeSelector
  }
}

extension [PlannedClaim] {
  /// What the pod's status must say before the pod is bound.
  var extendedStatus: PodExtendedResourceClaimStatus? {
    guard let plan = last(where: { $0.extended != nil }), let mappings = plan.extended?.mappings else {
      return nil
    }
    return .with { ($0.resourceClaimName, $0.requestMappings) = (plan.key.name, mappings) }
  }
}

/// The devices and their claims, including the allocations that the scheduler has chosen but not yet seen.
struct DeviceState: Sendable {
  var inventory = DeviceInventory()
  /// Whether the inventory shows all allocations of the former leader. Only pods with claims wait for that.
  var isSynced = false
  private(set) var assumptions: [ObjectKey: Int] = [:]
  /// The name of the class that stands for each extended resource.
  private var classesByResource: [String: String] = [:]
  /// The claims for extended resources, by the UID of their pod.
  private var extendedKeys: [String: Set<ObjectKey>] = [:]

  /// Returns whether the change can alter which extended resources have a class.
  mutating func setClass(_ name: String, to new: DeviceClass?) -> Bool {
    let old = inventory.classes[name]
    inventory.classes[name] = new
    for resource in [old, new].compactMap({ $0?.spec.extendedResourceName }) {
      // The newest class wins, and among those of one second the first by name.
      let rivals = inventory.classes.values.filter { $0.spec.extendedResourceName == resource }
      let ranks = rivals.map { (-($0.metadata.creationTimestamp?.seconds ?? 0), $0.name) }
      classesByResource[resource] = ranks.min(by: <)?.1
    }
    return old == nil || old?.spec.extendedResourceName != new?.spec.extendedResourceName
  }

  mutating func setClaim(_ key: ObjectKey, to claim: ResourceClaim?) {
    if let uid = inventory.claims[key]?.extendedOwner?.uid { extendedKeys.remove(key, at: uid) }
    if let uid = claim?.extendedOwner?.uid { extendedKeys[uid, default: []].insert(key) }
    inventory.setClaim(key, to: claim)
  }

  /// Returns the name of the class of each of the pod's extended resources that has one.
  func classes(for pod: PodRequest) -> [String: String] {
    guard !inventory.classes.isEmpty else { return [:] }
    var classes: [String: String] = [:]
    for request in pod.extendedRequests {
      let (resource, prefix) = (request.resource, ResourceClaim.classResourcePrefix)
      classes[resource] =
        resource.hasPrefix(prefix)
        ? inventory.classes[String(resource.dropFirst(prefix.count))]?.name : classesByResource[resource]
    }
    return classes
  }

  /// The claims that earlier attempts, also those of another scheduler, have made for the pod's extended resources.
  func extendedClaims(of pod: PodInfo) -> [ResourceClaim] {
    guard let keys = extendedKeys[pod.uid] else { return [] }
    return keys.filter { $0.namespace == pod.key.namespace }.sorted().compactMap { inventory.claims[$0] }
  }

  /// The one of those that the pod can go on with. Any other has to be deleted first.
  func reservedExtendedClaim(of pod: PodInfo) -> ResourceClaim? {
    let claims = extendedClaims(of: pod)
    return claims.count == 1 ? claims.first { $0.isReserved(for: pod.uid) && !$0.isDeleting } : nil
  }

  /// Whether the plugin DynamicResources has a say about the pod.
  func concerns(_ pod: PodRequest) -> Bool {
    guard pod.resourceClaims.isEmpty else { return true }
    return !pod.extendedRequests.isEmpty && (extendedKeys[pod.info.uid] != nil || !classes(for: pod).isEmpty)
  }

  /// Counts a new allocation in, or with the sign -1 out.
  mutating func assume(_ claim: PlannedClaim?, sign: Int) {
    guard let claim, claim.isNew else { return }
    inventory.hold(claim.allocation, sign: sign)
    assumptions.adjust(claim.key, by: sign)
  }
}
