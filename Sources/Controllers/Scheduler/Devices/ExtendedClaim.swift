import KubeHelpers
import KubeObject
import KubeTypes

/// The ResourceClaim through which a pod gets extended resources that its node has no device plugin for (KEP-5004).
struct ExtendedClaim: Sendable {
  /// Bounds the work of sharing devices with init containers.
  static let maximumRequests = 256

  /// As it is to be created.
  private(set) var claim: ResourceClaim
  /// Which of the claim's requests each container gets.
  private(set) var mappings: [ContainerExtendedResourceRequest] = []

  /// - Parameter classes: The name of the DeviceClass of each resource that the claim is for.
  init(for pod: PodRequest, classes: [String: String]) {
    let key = ResourceClaim.extendedKey(forPod: pod.info.key, uid: pod.info.uid)
    claim = ResourceClaim.with {
      $0.metadata.namespace = key.namespace
      $0.metadata.name = key.name
      $0.metadata.annotations[ResourceClaim.extendedAnnotation] = "true"
      $0.metadata.finalizers = [ResourceClaim.finalizer]
      $0.metadata.ownerReferences = [
        OwnerReference(controller: pod.info.reference).with { $0.blockOwnerDeletion = nil }
      ]
    }
    var requests: [ClaimRequest] = []
    for (resource, className) in classes.sorted(by: { $0.key < $1.key }) {
      for share in share(pod.extendedRequests.filter { $0.resource == resource }) {
        let devices = ExactDeviceRequest.with {
          ($0.deviceClassName, $0.allocationMode, $0.count) = (className, "ExactCount", share.count)
        }
        requests.append(.with { ($0.name, $0.exactly) = (share.name, devices) })
      }
    }
    claim.spec.devices.requests = requests.sorted { $0.name < $1.name }
  }

  /// Whether the stored claim belongs to the same pod and asks for the same devices.
  func isMet(by stored: ResourceClaim) -> Bool {
    stored.controller?.uid == claim.controller?.uid
      && stored.spec.devices.requests.elementsEqual(claim.spec.devices.requests) {
        $0.name == $1.name && $0.exactly?.deviceClassName == $1.exactly?.deviceClassName
          && $0.exactly?.count == $1.exactly?.count
      }
  }

  /// Maps the containers that want one resource, and returns the requests that the claim needs for them.
  ///
  /// An init container borrows the devices of the containers that start after it. What it still lacks comes from one
  /// more request, which all init containers share.
  private mutating func share(_ wants: [ExtendedRequest]) -> [ExtendedRequest] {
    let lasting = wants.filter { !$0.isInitializer }
    var uses = lasting.map { (want: $0, request: String?.some($0.name)) }
    var extra: ExtendedRequest?
    for (index, want) in wants.enumerated() where want.isInitializer {
      var rest = want
      for later in wants[index...] where !later.isInitializer && rest.count > 0 {
        uses.append((want, later.name))
        rest.count -= later.count
      }
      guard rest.count > 0 else { continue }
      uses.append((want, nil))
      if rest.count > extra?.count ?? 0 { extra = rest }
    }
    for (want, request) in uses {
      let name = request ?? extra?.name ?? ""
      mappings.append(
        .with { ($0.containerName, $0.resourceName, $0.requestName) = (want.container, want.resource, name) })
    }
    return lasting + (extra.map { [$0] } ?? [])
  }
}
