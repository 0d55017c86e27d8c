internal import HostNetworking
internal import KubeObject
internal import KubeTypes

/// The parts of Nodes and Services that decide a node's network. A heartbeat changes none of them.
struct ClusterView: Equatable, Sendable {
  struct Member: Equatable, Sendable {
    var uid: String
    var createdAt: Int64
    var addresses: [IPAddress]
    var podRanges: [CIDR]
    var nextHops: [IPAddress]
    var configuredRanges: String?

    init(_ node: Node) {
      uid = node.uid
      createdAt = node.metadata.creationTimestamp?.seconds ?? 0
      addresses = node.ipAddresses
      podRanges = node.podRanges.map(\.canonical)
      nextHops = [node.nextHop(for: .v4), node.nextHop(for: .v6)].compactMap { $0 }
      configuredRanges = node.annotations[NodeNetworkKey.configuredRanges]
    }
  }

  var nodes: [String: Member] = [:]
  /// Only the Services whose addresses this node holds.
  var services: [ObjectKey: [HeldAddress]] = [:]

  static func addresses(of service: Service, heldBy node: String) -> [HeldAddress]? {
    guard service.spec.type == "LoadBalancer", service.addressHolder == node else { return nil }
    let ports = service.spec.ports.compactMap { port -> TransportPort? in
      guard let transport = TransportPort.Transport(rawValue: port.protocol.lowercased()),
        let number = UInt16(exactly: port.port)
      else { return nil }
      return TransportPort(transport: transport, number: number)
    }
    return service.loadBalancerAddresses.filter(\.isRoutable).map { HeldAddress(address: $0, ports: ports) }
  }

  /// Also returns why ranges of other nodes have no route. `own` outlives the Node, whose pods may still run.
  func desiredNetwork(of name: String, own: Member?, clusterRanges: [CIDR]) -> (DesiredNetwork, [String]) {
    var network = DesiredNetwork(nodeAddresses: own?.addresses ?? [], podRanges: own?.podRanges ?? [])
    var problems: [String] = []
    let nodeAddresses = (nodes.values.flatMap(\.addresses) + network.nodeAddresses).sorted()
    var taken = DisjointRanges()
    for range in network.podRanges { _ = taken.insert(range) }
    // A node can register with any range, so the older of two keeps its traffic.
    let others = nodes.filter { $0.key != name }.sorted {
      ($0.value.createdAt, $0.key) < ($1.value.createdAt, $1.key)
    }
    for (other, node) in others {
      for range in node.podRanges {
        // A node that has only just registered has no address yet.
        guard let hop = node.nextHops.first(where: { $0.family == range.address.family }) else { continue }
        let prefix = "no route to \(range.text) of node \(other): "
        let next = nodeAddresses.firstIndex(notBefore: range.network, by: { $0 })
        if !clusterRanges.isEmpty, !clusterRanges.contains(where: { $0.covers(range) }) {
          problems.append(prefix + "it is outside --cluster-cidr")
        } else if next < nodeAddresses.count, range.contains(nodeAddresses[next]) {
          problems.append(prefix + "it contains the node address \(nodeAddresses[next].text)")
        } else if !taken.insert(range) {
          problems.append(prefix + "it overlaps the range of another node")
        } else if !network.nodeAddresses.contains(hop) {
          network.routes.append(PodRoute(destination: range, nextHop: hop))
        }
      }
    }
    network.clusterRanges = clusterRanges.isEmpty ? taken.ranges : clusterRanges + network.podRanges
    // An address of a node is never taken over, whatever the pool says.
    var seen = Set(nodeAddresses)
    network.heldAddresses = services.sorted { $0.key < $1.key }.flatMap(\.value)
      .filter { seen.insert($0.address).inserted }
    return (network, problems)
  }
}

/// Ranges that do not overlap, in ascending order.
private struct DisjointRanges {
  private(set) var ranges: [CIDR] = []

  /// Returns false, and changes nothing, if the range overlaps one of the others.
  mutating func insert(_ range: CIDR) -> Bool {
    let index = ranges.firstIndex(notBefore: range.network, by: \.lastAddress)
    guard index == ranges.count || ranges[index].network > range.lastAddress else { return false }
    ranges.insert(range, at: index)
    return true
  }
}

extension Array {
  /// A binary search in an array that is sorted by `key`.
  fileprivate func firstIndex(notBefore address: IPAddress, by key: (Element) -> IPAddress) -> Int {
    var (low, high) = (0, count)
    while low < high {
      let middle = (low + high) / 2
      if key(self[middle]) < address { low = middle + 1 } else { high = middle }
    }
    return low
  }
}
