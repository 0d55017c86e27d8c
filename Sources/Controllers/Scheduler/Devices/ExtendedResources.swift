import KubeHelpers
import KubeObject
import KubeTypes
import ResourceClaims

/// The extended resources of one pod that DeviceClasses stand for. Each node may need a different claim for them.
struct ExtendedResources: Sendable {
  /// The claim that an earlier attempt has allocated. The pod fits only the nodes that need just this one.
  let reserved: ResourceClaim?

  private let pod: PodRequest
  /// The name of each resource's class.
  private let classes: [String: String]
  private var claims: [[String: String]: ExtendedClaim] = [:]

  init(_ pod: PodRequest, classes: [String: String], in devices: DeviceState) throws(PodProblem) {
    guard pod.extendedRequests.count <= ExtendedClaim.maximumRequests else {
      throw PodProblem(
        message: "the pod has \(pod.extendedRequests.count) requests for extended resources, "
          + "and at most \(ExtendedClaim.maximumRequests) are supported", remedies: .devices)
    }
    (self.pod, self.classes) = (pod, classes)
    reserved = devices.reservedExtendedClaim(of: pod.info)
    guard reserved == nil else { return }
    let key = ResourceClaim.extendedKey(forPod: pod.info.key, uid: pod.info.uid)
    let leftovers = devices.extendedClaims(of: pod.info)
    if let held = leftovers.first(where: { $0.isDeleting && !$0.status.reservedFor.isEmpty }) {
      throw PodProblem(message: "resourceclaim \"\(held.name)\" is being deleted", remedies: .devices)
    }
    guard leftovers.isEmpty, devices.assumptions[key] == nil else { throw PodDevices.notYet }
    guard devices.inventory.claims[key] == nil else {
      throw PodProblem(
        message: "resourceclaim \"\(key.name)\" was not created for this pod (delete it)", remedies: .devices)
    }
  }

  /// Returns nil if the node's device plugins have all of the resources.
  mutating func claim(on node: NodeInfo) -> ExtendedClaim? {
    let needed = classes.filter { node.allocatable[.scalar($0.key)] == 0 }
    guard !needed.isEmpty else { return nil }
    if claims[needed] == nil { claims[needed] = ExtendedClaim(for: pod, classes: needed) }
    return claims[needed]
  }
}
