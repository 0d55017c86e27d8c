internal import HostNetworking
internal import KubeObject
internal import KubeTypes
internal import Primitives
internal import WireGuard

/// The parts of Nodes, Services and Pods that decide a node's network. A heartbeat changes none of them.
///
/// A node can list any address as its own, so another node's addresses decide only where that node's range is routed.
struct ClusterView: Equatable, Sendable {
  struct Member: Equatable, Sendable {
    var uid: String
    var isArbiter: Bool
    var createdAt: Int64
    var addresses: [IPAddress]
    var podRanges: [CIDR]
    var nextHops: [IPAddress]
    var configuredRanges: String?
    var report: NetworkReport?
    var staleAddresses: String?
    var encryption: EncryptionReport
    /// Nil if it runs no pods.
    var claim: PeerClaim?

    init(_ node: Node) {
      uid = node.uid
      createdAt = node.metadata.creationTimestamp?.seconds ?? 0
      addresses = node.ipAddresses
      isArbiter = node.isArbiter
      // An arbiter is given ranges like any Node, and never uses them.
      podRanges = isArbiter ? [] : node.podRanges.map(\.canonical)
      nextHops = node.nextHops
      configuredRanges = node.annotations[NodeNetworkKey.configuredRanges]
      report = node.networkReport
      staleAddresses = node.annotations[NodeNetworkKey.staleAddresses]
      encryption = EncryptionReport(node)
      guard NodeEncryption.hasPods(node) else { return }
      claim = PeerClaim(
        key: encryption.key(of: node.name),
        externalAddresses: [node.externalAddress(of: .v4), node.externalAddress(of: .v6)].compactMap(\.self),
        endpoint: node.annotations[EncryptionReport.endpointAnnotation])
    }
  }

  /// Only a proxy in user space needs open ports, and each change of the table loads them all.
  static let maxOpenPorts = 1024
  /// Ranges that the Internet does not route (RFC 6890).
  private static let privateRanges = [
    "10.0.0.0/8", "100.64.0.0/10", "172.16.0.0/12", "192.168.0.0/16", "198.18.0.0/15", "240.0.0.0/4",
    "fc00::/7",
  ].compactMap { CIDR($0) }

  var nodes: [String: Member] = [:]
  /// Only the Services whose addresses this node holds.
  var services: [ObjectKey: [HeldAddress]] = [:]
  /// Only this node's pods that have host ports.
  var pods: [ObjectKey: [PortMapping]] = [:]
  /// What cluster-info says, under its name.
  var encryption: [String: PodEncryption] = [:]
  /// By the names of their ServiceCIDRs.
  var serviceRanges: [String: [CIDR]] = [:]

  /// No route leads to an arbiter, so it is pinged at its own addresses.
  var arbiterAddresses: [String: [IPAddress]] { nodes.filter(\.value.isArbiter).mapValues(\.nextHops) }

  static func addresses(of service: Service, heldBy node: String) -> [HeldAddress]? {
    guard service.spec.type == "LoadBalancer", service.addressHolder == node else { return nil }
    let ports = service.spec.ports.prefix(maxOpenPorts).compactMap { TransportPort($0.protocol, $0.port) }
    // The pool gives a Service one address of each family.
    return service.loadBalancerAddresses.filter(\.isRoutable).prefix(2).map {
      HeldAddress(address: $0, ports: ports)
    }
  }

  /// Also returns why ranges of other nodes have no route. `own` outlives the Node, whose pods may still run.
  func desiredNetwork(of name: String, own: Member?, clusterRanges: [CIDR], mode: NetworkMode = .auto)
    -> (DesiredNetwork, [String])
  {
    var network = DesiredNetwork(
      nodeAddresses: own?.addresses ?? [], clusterRanges: clusterRanges, mode: mode,
      nextHops: own?.nextHops ?? [])
    network.encryption = encryption.values.first
    network.serviceRanges = Set(serviceRanges.values.joined().map(\.canonical)).sorted { $0.text < $1.text }
    network.hasEncryptingNode = nodes.values.contains { $0.encryption.state == .on }
    if nodes[name] != nil {
      var seen = Set(network.nodeAddresses)
      network.heldAddresses = services.sorted { $0.key < $1.key }.flatMap(\.value)
        .filter { seen.insert($0.address).inserted }
    }
    guard mode != .external else { return (network, []) }
    network.podRanges = own?.podRanges ?? []
    var problems: [String] = []
    var taken = DisjointRanges()
    for range in network.podRanges { _ = taken.insert(range) }
    // A node can register with any range, so the older of two keeps its traffic.
    let others = nodes.filter { $0.key != name }.sorted {
      ($0.value.createdAt, $0.key) < ($1.value.createdAt, $1.key)
    }
    for (other, node) in others {
      for range in node.podRanges {
        let prefix = "no route to \(range.text) of node \(other): "
        // A node that has only just registered has no address yet.
        let hop = node.nextHops.first { $0.family == range.address.family }
        if let objection = Self.objection(to: range, in: network) {
          problems.append(prefix + objection)
        } else if !taken.insert(range) {
          problems.append(prefix + "it overlaps the range of another node")
        } else if let hop {
          network.routes.append(PodRoute(destination: range, nextHop: hop))
          network.reports[range] = node.report
          network.nodeNames[range] = other
          network.claims[other] = node.claim
          if node.report == nil, node.configuredRanges != nil { network.directOnly.insert(range) }
        }
      }
    }
    var frontends: Set<PortMapping.Frontend> = []
    network.portMappings = pods.sorted { $0.key < $1.key }.flatMap(\.value)
      .filter { frontends.insert($0.frontend).inserted }
    return (network, problems)
  }

  /// Why this cannot be the range of another node's pods, or nil if it can.
  private static func objection(to range: CIDR, in network: DesiredNetwork) -> String? {
    if let address = network.nodeAddresses.first(where: range.contains) {
      return "it contains the node address \(address.text)"
    }
    guard network.clusterRanges.isEmpty else {
      return network.clusterRanges.contains { $0.covers(range) } ? nil : "it is outside --cluster-cidr"
    }
    guard range.prefix >= 8, range.network.isRoutable else { return "pods cannot have such addresses" }
    let nearby = network.podRanges.compactMap {
      CIDR(address: $0.address, prefix: $0.address.family.bits / 4)
    }
    if nearby.isEmpty || (nearby + privateRanges).contains(where: { $0.covers(range) }) { return nil }
    return "it is public and far from this node's range; if it is right, give --cluster-cidr"
  }
}

/// Ranges that do not overlap, in ascending order.
private struct DisjointRanges {
  var ranges: [CIDR] = []

  /// Returns false, and changes nothing, if the range overlaps one of the others.
  mutating func insert(_ range: CIDR) -> Bool {
    let index = ranges.partitioningIndex { $0.lastAddress >= range.network }
    guard index == ranges.count || ranges[index].network > range.lastAddress else { return false }
    ranges.insert(range, at: index)
    return true
  }
}
