internal import ControllerRuntime
internal import HostNetworking
internal import KubeObject
internal import KubeTypes

/// The IPAddress object that reserves an address of the pool for one Service. Its name is the address, so the API
/// server lets only one Service have it, also as a cluster IP.
///
/// A claim names the version of the Service for which it was made, and only an update of exactly that version may
/// put the address into the status. Once a later version lacks the address, no leader can publish it any more,
/// however stale its cache or late its request, so the claim can be deleted.
struct AddressClaim: Sendable {
  private static let managedBy = "ipaddress.kubernetes.io/managed-by"
  private static let manager = "load-balancer.tern.dev"
  private static let uidKey = "tern.dev/service-uid"
  private static let versionKey = "tern.dev/service-resource-version"

  static let byService = CacheIndex<IPAddressObject>("load-balancer-claims") {
    AddressClaim($0).map { [$0.service.description] } ?? []
  }

  let address: IPAddress
  let service: ObjectKey
  let serviceUID: String
  let serviceVersion: String

  /// Fails for the objects of other allocators.
  init?(_ object: IPAddressObject) {
    guard object.labels[Self.managedBy] == Self.manager, let address = IPAddress(object.name),
      let parent = object.spec.parentRef
    else { return nil }
    self.address = address
    service = ObjectKey(namespace: parent.namespace, name: parent.name)
    serviceUID = object.annotations[Self.uidKey] ?? ""
    serviceVersion = object.annotations[Self.versionKey] ?? ""
  }

  static func object(_ address: IPAddress, for service: Service) -> IPAddressObject {
    IPAddressObject.with {
      $0.metadata.name = address.text
      $0.metadata.labels = [managedBy: manager, "ipaddress.kubernetes.io/ip-family": address.family.rawValue]
      $0.metadata.annotations = [uidKey: service.uid, versionKey: service.resourceVersion]
      $0.spec.parentRef = ParentReference.with {
        $0.resource = "services"
        $0.namespace = service.namespace
        $0.name = service.name
      }
    }
  }

  /// Whether an update of this version of the Service may have the address in its status.
  func isUsable(by service: Service) -> Bool {
    service.uid == serviceUID
      && (service.resourceVersion == serviceVersion || service.loadBalancerAddresses.contains(address))
  }
}
