internal import ControllerRuntime
internal import HostNetworking
internal import KubeObject
internal import KubeTypes

/// Load balancers that are addresses from a pool, each Service's held by one node. The proxy there does the balancing.
///
/// An address is in the status of a Service only while the Service has its `AddressClaim`.
struct PoolLoadBalancers: LoadBalancerProvider {
  private enum Allocation {
    case usable(IPAddress)
    /// The address has to be claimed first.
    case free(IPAddress)
    case failed(reason: String, message: String)
  }

  /// The Services that want a load balancer, and those of them that lack an address or a holder.
  private static let services = CacheIndex<Service>("load-balancer-state") { service in
    guard service.wantsLoadBalancer else { return [] }
    let isComplete = service.loadBalancerAddresses.count == service.spec.ipFamilies.count
    return isComplete ? ["all"] : ["all", "waiting"]
  }

  /// The EndpointSlice of the API servers. It also has the masters that have no Node.
  private static let apiServers = ObjectKey(namespace: "default", name: "kubernetes")

  private let pool: AddressPool
  private let nodesByListedAddress: CacheIndex<Node>
  private let nodesByReservedAddress: CacheIndex<Node>

  init(pool: AddressPool) {
    self.pool = pool
    nodesByListedAddress = CacheIndex("load-balancer-node-address") {
      pool.addresses(listedBy: $0).map(\.text)
    }
    nodesByReservedAddress = CacheIndex("load-balancer-reserved-address") {
      pool.addresses(reservedBy: $0).map(\.text)
    }
  }

  var controllers: [any Reconciler] { [AddressClaimCollector()] }

  func register(_ watches: inout Watches) {
    watches.index(Self.services)
    watches.index(AddressClaim.byService)
    watches.index(HolderChoice.eligibleNodes)
    watches.index(HolderChoice.nodesByDrawback)
    watches.index(HolderChoice.nodesByNetwork)
    watches.index(HolderChoice.nodesByLinkSize)
    watches.index(nodesByListedAddress)
    watches.index(nodesByReservedAddress)
    watches.index(HolderChoice.slicesByService)
    PingDependents.register(&watches)
    watches.watch(Node.self) { [pool] old, new, cache in
      let isSame =
        old.map(HolderChoice.families) == new.map(HolderChoice.families)
        && old.map(HolderChoice.drawbacks) == new.map(HolderChoice.drawbacks)
        && old.map(HolderChoice.networks) == new.map(HolderChoice.networks)
        && old.map(HolderChoice.nextHops) == new.map(HolderChoice.nextHops)
      guard isSame else { return cache.keys(Self.services, "all") }
      let listsAny = old.map { !pool.addresses(listedBy: $0).isEmpty } ?? false
      let mayRelease = listsAny && old?.status.addresses != new?.status.addresses
      return mayRelease ? cache.keys(Self.services, "waiting") : []
    }
    watches.watch(EndpointSlice.self) { [pool] old, new, cache in
      if (new ?? old)?.key == Self.apiServers,
        Self.addresses(in: old).symmetricDifference(Self.addresses(in: new)).contains(where: pool.contains)
      {
        return cache.keys(Self.services, "all")
      }
      return [old, new].compactMap { $0.flatMap(HolderChoice.service) }.filter {
        cache.get(Service.self, $0)?.wantsLoadBalancer == true
      }
    }
    watches.watch(IPAddressObject.self) { old, new, cache in
      guard let object = new ?? old else { return [] }
      let isReleased = new == nil && IPAddress(object.name).map(pool.contains) == true
      return (AddressClaim(object).map { [$0.service] } ?? [])
        + (isReleased ? cache.keys(Self.services, "waiting") : [])
    }
  }

  func ensureLoadBalancer(of service: Service, in context: ReconcileContext, plan: inout Plan)
    -> LoadBalancerState?
  {
    var addresses: [IPAddress] = []
    var claims: [APIRequest] = []
    var failure: (reason: String, message: String)?
    for allocation in allocations(for: service, in: context.cache) {
      switch allocation {
      case .usable(let address): addresses.append(address)
      case .free(let address): claims.append(.create(AddressClaim.object(address, for: service)))
      case .failed(let reason, let message): failure = failure ?? (reason, message)
      }
    }
    guard claims.isEmpty else {
      plan.send(all: claims)
      return nil
    }
    var condition = Condition.with { $0.type = AddressHolder.conditionType }
    if let node = HolderChoice.holder(of: service, addresses: addresses, in: context.cache) {
      (condition.status, condition.reason, condition.message) = (
        .true, "NodeChosen", AddressHolder.message(for: node)
      )
    } else {
      let needs = service.spec.externalTrafficPolicy == "Local" ? " and has an endpoint of the Service" : ""
      failure = failure ?? ("NoNode", "no ready node on the address's link runs tern node-network\(needs)")
      (condition.status, condition.reason, condition.message) = (
        .false, failure?.reason ?? "", failure?.message ?? ""
      )
    }
    return LoadBalancerState(
      status: Self.status(of: service, addresses: addresses, condition: condition, at: context.now),
      problem: failure?.message)
  }

  /// `AddressClaimCollector` releases the addresses once they have left the status.
  func removeLoadBalancer(of service: Service, in context: ReconcileContext, plan: inout Plan)
    -> ServiceStatus?
  {
    service.statusWithoutAddresses
  }

  private static func status(
    of service: Service, addresses: [IPAddress], condition: Condition, at now: Timestamp
  ) -> ServiceStatus {
    var status = service.status
    status.loadBalancer.ingress = addresses.map { address in
      LoadBalancerIngress.with {
        $0.ip = address.text
        $0.ipMode = "VIP"
      }
    }
    status.set(condition, at: now)
    return status
  }

  private static func addresses(in slice: EndpointSlice?) -> Set<IPAddress> {
    Set((slice?.endpoints ?? []).flatMap(\.addresses).compactMap { IPAddress($0) })
  }

  /// One for each family of the Service that the pool has.
  private func allocations(for service: Service, in cache: Cache) -> [Allocation] {
    let all = service.spec.ipFamilies.compactMap(IPAddress.Family.init)
    let text = service.spec.loadBalancerIP
    let requested = IPAddress(text)
    if !text.isEmpty, !(requested.map { pool.contains($0) && all.contains($0.family) } ?? false) {
      let message = "loadBalancerIP is not in --load-balancer-pool, or not of the Service's IP families"
      return [.failed(reason: "AddressNotInPool", message: message)]
    }
    let families = all.filter(pool.has)
    guard !families.isEmpty else {
      return [
        .failed(
          reason: "NoAddress", message: "--load-balancer-pool has no address of the Service's IP families")
      ]
    }
    return families.map {
      allocation(of: $0, requested: requested?.family == $0 ? requested : nil, for: service, in: cache)
    }
  }

  private func allocation(
    of family: IPAddress.Family, requested: IPAddress?, for service: Service, in cache: Cache
  ) -> Allocation {
    let servers = Self.addresses(in: cache.get(EndpointSlice.self, Self.apiServers))
    func isControlPlanes(_ address: IPAddress) -> Bool { pool.excludes(address) || servers.contains(address) }
    func isWanted(_ address: IPAddress) -> Bool {
      address.family == family && pool.contains(address) && (requested ?? address) == address
        && !isControlPlanes(address)
    }
    func isUnclaimed(_ address: IPAddress) -> Bool {
      cache.get(IPAddressObject.self, name: address.text) == nil && !isControlPlanes(address)
    }
    let usable = cache.list(AddressClaim.byService, service.key.description).compactMap(AddressClaim.init)
      .filter { $0.isUsable(by: service) }.map(\.address).filter(isWanted)
    // An address that clients know is kept, also if its claim was deleted or another controller had assigned it.
    for address in service.loadBalancerAddresses where isWanted(address) && service.sharedPorts.isEmpty {
      if usable.contains(address) { return .usable(address) }
      if isUnclaimed(address) { return .free(address) }
    }
    if let address = usable.first { return .usable(address) }
    func isFree(_ address: IPAddress) -> Bool {
      isUnclaimed(address) && cache.count(nodesByListedAddress, address.text) == 0
    }
    func isUnreserved(_ address: IPAddress) -> Bool {
      isUnclaimed(address) && cache.count(nodesByReservedAddress, address.text) == 0
    }
    if let requested {
      return isFree(requested)
        ? .free(requested)
        : .failed(reason: "AddressInUse", message: "loadBalancerIP \(requested.text) is in use")
    }
    let seed = HolderChoice.hash(service.key.description)
    let address =
      pool.firstAddress(of: family, seed: seed, where: isFree)
      ?? pool.firstAddress(of: family, seed: seed, where: isUnreserved)
    return address.map(Allocation.free)
      ?? .failed(
        reason: "NoAddress", message: "all \(family.rawValue) addresses of --load-balancer-pool are in use")
  }
}
