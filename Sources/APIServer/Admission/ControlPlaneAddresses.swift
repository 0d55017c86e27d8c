internal import HostNetworking
internal import KubeAccess
package import KubeObject
internal import KubeSchema
internal import KubeTypes

/// The one address of the API, if it is an IP address.
package struct ControlPlaneEndpoint: Sendable {
  var address: IPAddress
  var port: Int

  package init(address: IPAddress, port: Int) { (self.address, self.port) = (address.unmapped, port) }
}

/// Refuses a Service that would take the traffic of the API or the store.
///
/// It knows only the API servers that are up. Machines of `tern init` also protect these ports in their kernels, against
/// whatever is stored. Only what a write adds is judged, so a stored Service can always be changed or deleted.
struct ControlPlaneAddresses: AdmissionPlugin {
  /// What a Service can take from others.
  private enum Claim: Hashable, Comparable {
    /// With all its ports: a cluster IP, or a load balancer's address that a node puts on its link.
    case address(IPAddress)
    case port(IPAddress, Int)
    /// On every machine.
    case nodePort(Int)
  }

  /// For clients and for peers.
  private static let storePorts = [2379, 2380]

  let reader: any ObjectReader
  let endpoint: ControlPlaneEndpoint?

  var resources: [GroupResource]? { [.services] }

  func validate(_ object: JSONValue?, _ request: AdmissionRequest) async throws(APIStatus) {
    guard let object, !request.isServersOwn else { return }
    let (new, old) = (Claims(Service(object)), request.old.map { Claims(Service($0)) })
    guard new != old else { return }
    let taken = try await reservedClaims().filter { new.contains($0) && old?.contains($0) != true }
    guard let claim = taken.min() else { return }
    let what =
      switch claim {
      case .address(let address): "the address \(address.text)"
      case .port(let address, let port): "the port \(port) of \(address.text)"
      case .nodePort(let port): "the node port \(port)"
      }
    throw request.forbidden(object, "\(what) belongs to the control plane; choose another")
  }

  private func reservedClaims() async throws(APIStatus) -> [Claim] {
    let servers = try await reader.object(
      .endpoints, namespace: KubernetesServiceAccess.namespace, name: KubernetesServiceAccess.name,
      isNewest: false)
    var listeners = endpoint.map { [($0.address, [$0.port])] } ?? []
    var claims: [Claim] = []
    for subset in Endpoints(servers ?? [:]).subsets {
      let ports = subset.ports.map(\.port) + Self.storePorts
      // No Service is served on a loopback address.
      let addresses = subset.addresses.compactMap { IPAddress($0.ip)?.unmapped }.filter { !$0.isLoopback }
      listeners += addresses.map { ($0, ports) }
      if !addresses.isEmpty { claims += ports.map(Claim.nodePort) }
    }
    for (address, ports) in listeners { claims += [.address(address)] + ports.map { .port(address, $0) } }
    return claims
  }

  /// Those of one Service. Its addresses times its ports may be too many to list.
  private struct Claims: Equatable {
    private var ownAddresses: Set<IPAddress>
    private var sharedAddresses: Set<IPAddress>
    private var ports: Set<Int>
    private var nodePorts: Set<Int>

    init(_ service: Service) {
      func parsed(_ texts: [String]) -> Set<IPAddress> { Set(texts.compactMap { IPAddress($0)?.unmapped }) }
      let (spec, ingress) = (service.spec, service.status.loadBalancer.ingress)
      let held = service.addressHolder == nil ? [] : ingress.map(\.ip)
      ownAddresses = parsed(spec.clusterIPs + [spec.clusterIP] + held)
      sharedAddresses = parsed(spec.externalIPs + ingress.filter { $0.ipMode != "Proxy" }.map(\.ip))
      ports = Set(spec.ports.map(\.port))
      nodePorts = Set(spec.ports.map(\.nodePort) + [spec.healthCheckNodePort])
    }

    func contains(_ claim: Claim) -> Bool {
      switch claim {
      case .address(let address): ownAddresses.contains(address)
      case .port(let address, let port): sharedAddresses.contains(address) && ports.contains(port)
      case .nodePort(let port): nodePorts.contains(port)
      }
    }
  }
}
