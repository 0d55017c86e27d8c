internal import KubeHelpers
internal import KubeObject
package import KubeTypes

/// How a ResourceClaim counts against the quotas on extended resources (KEP-5004).
package struct ClaimCharging: Sendable {
  /// The extended resource of each DeviceClass that has one.
  let resources: [String: String]
  /// The pod for whose extended resources the claim was made. What that pod is charged, the claim is not.
  package var pod: Pod?

  package init(classes: [DeviceClass] = []) {
    var resources: [String: String] = [:]
    for deviceClass in classes { resources[deviceClass.name] = deviceClass.spec.extendedResourceName }
    self.resources = resources
  }

  /// Whether the pod's charge covers a stored claim that names it as its owner.
  ///
  /// Until the pod's status names a claim, upstream believes the oldest. But a user could then make it an ordinary claim
  /// again, and the pod would get another. Here only that name counts which keeps the scheduler from making another.
  package static func isCovered(_ claim: ResourceClaim, by pod: Pod) -> Bool {
    guard pod.controls(claim) else { return false }
    if let named = pod.extendedResourceClaim { return named == claim.key }
    return pod.spec.nodeName.isEmpty && claim.key == ResourceClaim.extendedKey(forPod: pod.key, uid: pod.uid)
  }
}
