internal import Bytes
internal import ControllerRuntime
internal import HostNetworking
internal import KubeObject
internal import KubeTypes
internal import NodeLiveness

/// Chooses the node that answers for a Service's addresses.
enum HolderChoice {
  private static let serviceLabel = "kubernetes.io/service-name"

  /// By the name of a family, the nodes that can hold an address of it.
  static let eligibleNodes = CacheIndex<Node>("load-balancer-families") { families(of: $0) }

  /// Why a node holds an address only if no other can, from the stronger reason to the weaker.
  private enum Drawback: String, CaseIterable {
    /// A move breaks connections, so it waits for the cut, like that of the API's address.
    case lost
    /// A node is drained before it is stopped, and only while it runs can it hand an address over without a gap.
    case cordoned
    /// The loss of a master that runs no pods should fail no request to a Service.
    case controlPlane

    func applies(to node: Node) -> Bool {
      switch self {
      case .lost: node.silence == .lost
      case .cordoned: node.spec.unschedulable
      case .controlPlane: node.spec.taints.contains { $0.key == WellKnownKey.controlPlane }
      }
    }
  }

  static let nodesByDrawback = CacheIndex<Node>("load-balancer-drawback") { drawbacks(of: $0) }

  static func drawbacks(of node: Node) -> [String] {
    Drawback.allCases.filter { $0.applies(to: node) }.map(\.rawValue)
  }

  /// By each network of their link, the nodes that have reported it. Older releases only ran on one link.
  static let nodesByNetwork = CacheIndex<Node>("load-balancer-network") { networks(of: $0) }
  private static let unreported = "unreported"

  /// A node reports what it likes, and no link is larger than a /8.
  static func networks(of node: Node) -> [String] {
    guard let report = node.networkReport else { return [unreported] }
    return report.networks.filter { $0.prefix >= 8 }.map(\.text)
  }

  /// By the family and prefix length of the widest network that they report around their own address.
  static let nodesByLinkSize = CacheIndex<Node>("load-balancer-link-size") { node in
    nextHops(of: node).compactMap { own in
      let widest = node.networkReport?.networks.filter { $0.contains(own) }.map(\.prefix).min()
      return widest.map { linkSize(own.family, prefix: $0) }
    }
  }

  private static func linkSize(_ family: IPAddress.Family, prefix: Int) -> String {
    "\(family.rawValue)/\(prefix)"
  }

  static func nextHops(of node: Node) -> [IPAddress] {
    [IPAddress.Family.v4, .v6].compactMap { node.nextHop(for: $0) }
  }

  static let slicesByService = CacheIndex<EndpointSlice>("load-balancer-service") {
    service(of: $0).map { [$0.description] } ?? []
  }

  static func service(of slice: EndpointSlice) -> ObjectKey? {
    slice.labels[serviceLabel].map { ObjectKey(namespace: slice.namespace, name: $0) }
  }

  static func families(of node: Node) -> [String] {
    guard node.isReady, !node.isDeleting, node.labels[AddressHolder.excludedLabel] == nil,
      node.annotations[NodeNetworkKey.configuredRanges] != nil || node.annotations[NodeNetworkKey.mode] != nil
    else { return [] }
    return nextHops(of: node).map(\.family.rawValue)
  }

  /// The present holder stays for as long as it can, because a move breaks connections.
  static func holder(of service: Service, addresses: [IPAddress], in cache: Cache) -> String? {
    let families = addresses.map(\.family)
    guard let family = families.first else { return nil }
    var candidates = cache.keys(eligibleNodes, family.rawValue).map(\.name)
    for other in families.dropFirst() {
      let names = Set(cache.keys(eligibleNodes, other.rawValue).map(\.name))
      candidates = candidates.filter(names.contains)
    }
    for address in addresses { candidates = onLink(candidates, of: address, in: cache) }
    let best = preferred(candidates, for: service, in: cache)
    guard let present = service.addressHolder.flatMap({ cache.get(Node.self, name: $0) }) else {
      return choice(among: best, for: service)
    }
    if best.contains(present.name) { return present.name }
    let isCandidate = candidates.contains(present.name)
    if isCandidate, present.silence == .lost, service.keepsConnections { return present.name }
    let reaching = reachingEndpoints(candidates, of: service, in: cache)
    let better = preferred(reaching, for: service, in: cache)
    if better.contains(present.name) { return present.name }
    // A holder that is out of contact may still serve, which no other node could.
    let mayServe = present.isUnreachable || (isCandidate && present.silence != nil)
    if better.isEmpty, mayServe, !endpoints(of: service, in: cache).isEmpty { return present.name }
    return choice(among: better.isEmpty ? best : better, for: service)
  }

  private static func endpoints(of service: Service, in cache: Cache) -> [Endpoint] {
    cache.list(slicesByService, service.key.description).flatMap(\.endpoints)
  }

  /// Those of the nodes that reach a ready endpoint, as far as pings tell. See `PingDependents`.
  private static func reachingEndpoints(_ nodes: [String], of service: Service, in cache: Cache) -> [String] {
    let hosts = Set(
      endpoints(of: service, in: cache).filter { $0.conditions.ready != false }.map { $0.nodeName ?? "" }
    )
    .filter { cache.get(Node.self, name: $0)?.silence == nil }
    return nodes.filter { name in
      guard let node = cache.get(Node.self, name: name), node.silence == nil else { return false }
      let report = node.neighborReport ?? NeighborReport()
      return hosts.contains { !report.callsSilent($0) }
    }
  }

  private static func choice(among candidates: [String], for service: Service) -> String? {
    // Rendezvous hashing spreads Services over the nodes, and gives every leader the same answer.
    candidates.map { (score: hash("\(service.key) \($0)"), name: $0) }.max { $0 < $1 }?.name
  }

  /// Those of the nodes that can serve the Service, and have the least drawbacks.
  static func preferred(_ nodes: [String], for service: Service, in cache: Cache) -> [String] {
    var candidates = nodes
    if service.spec.externalTrafficPolicy == "Local" {
      candidates = withEndpoints(candidates, of: service, in: cache)
    }
    for drawback in Drawback.allCases {
      let avoided = Set(cache.keys(nodesByDrawback, drawback.rawValue).map(\.name))
      if !candidates.allSatisfy(avoided.contains) { candidates.removeAll(where: avoided.contains) }
    }
    return candidates
  }

  /// Announcements do not cross a router. An address that is on the link of none of these nodes may be
  /// routed, and any of them can have it.
  private static func onLink(_ nodes: [String], of address: IPAddress, in cache: Cache) -> [String] {
    var (links, attached, doubted) = ([CIDR](), Set<String>(), Set<String>())
    for network in (0...address.family.bits).compactMap({ CIDR(address: address, prefix: $0) }) {
      let reporters = Set(cache.keys(nodesByNetwork, network.text).map(\.name)).intersection(nodes)
      guard !reporters.isEmpty else { continue }
      // A network is no link unless more nodes say so than find it divided. Otherwise one node with a wrong netmask,
      // or a false report, would get all the addresses in it.
      let objections = Set(dividers(of: network, in: cache)).subtracting(reporters).intersection(nodes).count
      if reporters.count > objections {
        links.append(network)
        attached.formUnion(reporters)
      } else {
        doubted.formUnion(reporters)
      }
    }
    guard !attached.isEmpty else { return nodes }
    for name in doubted {
      guard let own = cache.get(Node.self, name: name)?.nextHop(for: address.family) else { continue }
      if links.contains(where: { $0.contains(own) }) { attached.insert(name) }
    }
    return nodes.filter(attached.union(cache.keys(nodesByNetwork, unreported).map(\.name)).contains)
  }

  /// The nodes that are in the network, and report that their own link is only a part of it.
  private static func dividers(of network: CIDR, in cache: Cache) -> [String] {
    let family = network.address.family
    return (network.prefix...family.bits).dropFirst()
      .flatMap { cache.keys(nodesByLinkSize, linkSize(family, prefix: $0)).map(\.name) }
      .filter { cache.get(Node.self, name: $0)?.nextHop(for: family).map(network.contains) == true }
  }

  /// Like the proxy, it falls back on endpoints that still serve while they terminate.
  private static func withEndpoints(_ nodes: [String], of service: Service, in cache: Cache) -> [String] {
    let slices = cache.list(slicesByService, service.key.description)
    let (endpoints, avoided) = (slices.flatMap(\.endpoints), Set(slices.flatMap(\.avoidedAddresses)))
    let ready = Set(
      endpoints.filter { $0.conditions.ready != false || $0.isAmong(avoided) }.compactMap(\.nodeName))
    if nodes.contains(where: ready.contains) { return nodes.filter(ready.contains) }
    let draining = endpoints.filter { $0.conditions.terminating == true && $0.conditions.serving == true }
    return nodes.filter(Set(draining.compactMap(\.nodeName)).contains)
  }

  /// The same in every process, unlike `Hasher`.
  static func hash(_ text: String) -> UInt64 { text.utf8.reduce(1) { SplitMix64.mixed($0 &+ UInt64($1)) } }
}
