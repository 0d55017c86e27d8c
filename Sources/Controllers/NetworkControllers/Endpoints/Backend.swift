internal import KubeHelpers
internal import KubeObject
internal import KubeTypes

/// An address in Endpoints, with the ports that it serves.
struct Backend: Sendable {
  struct Address: Equatable, Sendable {
    let ip: String
    let hostname: String
    let nodeName: String?
    let target: BackendTarget?

    /// Pods on the host's network share an IP address, and differ only in their UID.
    var identity: (String, String) { (ip, target?.uid ?? "") }
  }

  let address: Address
  let isReady: Bool
  let ports: [BackendPort]
}

extension Backend {
  /// Fails for a pod that is not in the Service's Endpoints. Those have only the primary IP family.
  init?(_ pod: Pod, of service: SelectingService, resolved: inout SelectingService.ResolvedPorts) {
    let addresses = pod.endpointAddresses
    let family = service.families.first ?? addresses.first?.family
    guard let ip = addresses.first(where: { $0.family == family }),
      service.publishesNotReadyAddresses || !pod.isDeleting
    else { return nil }
    ports = service.ports(of: pod, resolved: &resolved)
    guard service.hasPorts ? !ports.isEmpty : !service.hasClusterIP else { return nil }
    address = Address(
      ip: ip.text, hostname: service.hostname(of: pod), nodeName: pod.spec.nodeName,
      target: BackendTarget(pod))
    isReady = service.publishesNotReadyAddresses || pod.isReady
  }
}

extension Backend.Address {
  init(_ address: EndpointAddress) {
    self.init(
      ip: address.ip, hostname: address.hostname, nodeName: address.nodeName,
      target: address.targetRef.map(BackendTarget.init))
  }

  var view: EndpointAddress {
    .with {
      $0.ip = ip
      $0.hostname = hostname
      $0.nodeName = nodeName
      $0.targetRef = target?.reference
    }
  }
}
