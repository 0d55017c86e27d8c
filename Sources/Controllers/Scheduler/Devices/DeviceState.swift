import KubeObject
import KubeTypes
import ResourceClaims

/// The allocation that an assumed pod counts on for one of its ResourceClaims.
struct PlannedClaim: Sendable {
  var key: ObjectKey
  var uid: String
  var allocation: AllocationResult
  /// Whether the allocation was chosen for this pod, and is still to be written.
  var isNew: Bool

  func isMet(by other: AllocationResult) -> Bool {
    other.devices.results == allocation.devices.results && other.nodeSelector == allocation.nodeSelector
  }
}

/// The devices and their claims, including the allocations that the scheduler has chosen but not yet seen.
struct DeviceState: Sendable {
  var inventory = DeviceInventory()
  /// Whether the inventory shows all allocations of the former leader. Only pods with claims wait for that.
  var isSynced = false
  private(set) var assumptions: [ObjectKey: Int] = [:]

  /// Counts a new allocation in, or with the sign -1 out.
  mutating func assume(_ claim: PlannedClaim?, sign: Int) {
    guard let claim, claim.isNew else { return }
    inventory.hold(claim.allocation, sign: sign)
    assumptions.adjust(claim.key, by: sign)
  }
}
