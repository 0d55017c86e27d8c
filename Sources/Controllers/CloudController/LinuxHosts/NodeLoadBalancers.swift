internal import ControllerRuntime
internal import HostNetworking
internal import KubeObject
internal import KubeTypes

/// Load balancers on the nodes' own addresses. Services share those, so this gives out ports, each to the first that asks.
///
/// The addresses have the mode `Proxy`, which keeps every proxy from taking the traffic to another machine (KEP-1860).
/// Only a node's own proxy knows whether a program there has the port.
struct NodeLoadBalancers: LoadBalancerProvider {
  /// A Gateway's status, into which they are copied, takes no more.
  private static let maxAddresses = 16
  private static let maxPorts = 100
  private static let defaultNodePorts = 30000...32767
  /// SSH, DHCP's clients and Tern's servers keep their ports also while they are not listening.
  /// The second manager runs only beside a cloud's, which then provides the load balancers.
  private static let reserved = Set(
    [22, 68, 546] + ServerPort.allCases.filter { $0 != .secondCloudControllerManager }.map(\.rawValue))

  private static let byWantedPort = CacheIndex<Service>("load-balancer-wanted-port") {
    $0.wantsLoadBalancer ? ["all"] + wantedPorts(of: $0).prefix(maxPorts).map(\.label) : []
  }
  private static let bySharedPort = CacheIndex<Service>("load-balancer-shared-port") {
    $0.sharedPorts.map(\.label)
  }
  private static let byNodePort = CacheIndex<Service>("load-balancer-node-port") { nodePorts(of: $0) }

  /// It releases the addresses of a pool that was removed.
  var controllers: [any Reconciler] { [AddressClaimCollector()] }

  func register(_ watches: inout Watches) {
    for index in [Self.byWantedPort, Self.bySharedPort, Self.byNodePort] { watches.index(index) }
    watches.index(AddressClaim.byService)
    watches.index(HolderChoice.eligibleNodes)
    watches.index(HolderChoice.nodesByDrawback)
    watches.index(HolderChoice.slicesByService)
    watches.watch(Service.self) { old, new, cache in
      Self.takenPorts(of: old).symmetricDifference(Self.takenPorts(of: new)).sorted()
        .flatMap { cache.keys(Self.byWantedPort, $0) }
    }
    watches.watch(Node.self) { old, new, cache in
      let isSame =
        old.map(HolderChoice.families) == new.map(HolderChoice.families)
        && old.map(HolderChoice.drawbacks) == new.map(HolderChoice.drawbacks)
        && old?.ipAddresses == new?.ipAddresses
      return isSame ? [] : cache.keys(Self.byWantedPort, "all")
    }
    watches.watch(EndpointSlice.self) { old, new, cache in
      [old, new].compactMap { $0.flatMap(HolderChoice.service) }.filter {
        cache.get(Service.self, $0)?.spec.externalTrafficPolicy == "Local"
      }
    }
  }

  func ensureLoadBalancer(of service: Service, in context: ReconcileContext, plan: inout Plan)
    -> LoadBalancerState?
  {
    var (ports, problem) = Self.ports(for: service, in: context.cache)
    let addresses = ports.isEmpty ? [] : Self.addresses(for: service, in: context.cache)
    if addresses.isEmpty, problem == nil {
      let needs = service.spec.externalTrafficPolicy == "Local" ? " and an endpoint of it" : ""
      problem = "no ready node has an address of the Service's IP families\(needs)"
    }
    var status = service.status
    status.loadBalancer.ingress = addresses.map { address in
      LoadBalancerIngress.with { ($0.ip, $0.ipMode, $0.ports) = (address.text, "Proxy", ports) }
    }
    let condition = Condition.with {
      $0.type = AddressHolder.conditionType
      $0.status = addresses.isEmpty ? .false : .true
      $0.reason = addresses.isEmpty ? AddressHolder.unsharedReason : AddressHolder.sharedReason
      $0.message = problem ?? "Served on the nodes' own addresses"
    }
    status.set(condition, at: context.now)
    return LoadBalancerState(status: status, problem: problem)
  }

  func removeLoadBalancer(of service: Service, in context: ReconcileContext, plan: inout Plan)
    -> ServiceStatus?
  {
    service.statusWithoutAddresses
  }

  /// A Service gets all its new ports or none, and a refusal does not cost it those that it has.
  private static func ports(for service: Service, in cache: Cache) -> ([PortStatus], problem: String?) {
    guard service.spec.loadBalancerIP.isEmpty else {
      return ([], "loadBalancerIP needs a --load-balancer-pool. Remove it to get the nodes' addresses")
    }
    let (wanted, held) = (wantedPorts(of: service), Set(service.sharedPorts.map(\.label)))
    func problem(of port: PortStatus) -> String? {
      objection(to: port, for: service, isHeld: held.contains(port.label), in: cache).map {
        "port \(port.label) of the nodes' addresses \($0). Choose another port, or set a --load-balancer-pool"
      }
    }
    let first =
      wanted.count > maxPorts
      ? "over \(maxPorts) ports need a --load-balancer-pool" : wanted.compactMap(problem).first
    return (
      first == nil ? wanted : wanted.filter { held.contains($0.label) && problem(of: $0) == nil }, first
    )
  }

  private static func objection(to port: PortStatus, for service: Service, isHeld: Bool, in cache: Cache)
    -> String?
  {
    if port.protocol == "SCTP" { return "is neither TCP nor UDP" }
    if reserved.contains(port.port) { return "is reserved for the machines and the control plane" }
    if defaultNodePorts.contains(port.port) || cache.count(byNodePort, port.label) > 0 {
      return "is reserved for node ports"
    }
    // Two Services can get a port before the cache shows either write. The older one then keeps it.
    func rank(_ service: Service) -> (Int64, ObjectKey) {
      (service.metadata.creationTimestamp?.seconds ?? 0, service.key)
    }
    return cache.list(bySharedPort, port.label).first { !isHeld || rank($0) < rank(service) }
      .map { "belongs to the Service \($0.key)" }
  }

  /// While no node qualifies, the last addresses stay, and with them the Service's claim to its ports.
  private static func addresses(for service: Service, in cache: Cache) -> [IPAddress] {
    let families = service.spec.ipFamilies.compactMap(IPAddress.Family.init)
    let addresses = families.flatMap { family -> ArraySlice<IPAddress> in
      let names = cache.keys(HolderChoice.eligibleNodes, family.rawValue).map(\.name)
      func preferred(_ address: (Node) -> IPAddress?) -> [IPAddress] {
        var found: [String: IPAddress] = [:]
        for name in names { found[name] = cache.get(Node.self, name: name).flatMap(address) }
        return HolderChoice.preferred(found.keys.sorted(), for: service, in: cache).sorted().compactMap {
          found[$0]
        }
      }
      // The list ends up in DNS, where a private address among public ones would fail some clients.
      let external = preferred { $0.externalAddress(of: family) }
      let listed = external.isEmpty ? preferred { $0.ipAddresses.first { $0.family == family } } : external
      return listed.prefix(maxAddresses / families.count)
    }
    return addresses.isEmpty && !service.sharedPorts.isEmpty ? service.loadBalancerAddresses : addresses
  }

  private static func wantedPorts(of service: Service) -> [PortStatus] {
    service.spec.ports.map { port in PortStatus.with { ($0.port, $0.protocol) = (port.port, port.protocol) } }
  }

  private static func nodePorts(of service: Service) -> [String] {
    service.spec.ports.filter { $0.nodePort != 0 }.map { "\($0.nodePort)/\($0.protocol)" }
  }

  private static func takenPorts(of service: Service?) -> Set<String> {
    Set(service.map { $0.sharedPorts.map(\.label) + nodePorts(of: $0) } ?? [])
  }
}

extension PortStatus {
  fileprivate var label: String { "\(port)/\(self.protocol)" }
}
