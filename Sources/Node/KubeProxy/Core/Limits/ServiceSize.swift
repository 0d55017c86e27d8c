internal import KubeObject
internal import Primitives

/// The numbers whose product decides how much work a Service is. It is known before any route is made.
struct ServiceSize: Equatable, Sendable {
  /// The raw values are for messages.
  enum Dimension: String, CaseIterable, Sendable {
    case ports
    case externalIPs = "external IPs"
    case loadBalancerIPs = "load balancer addresses"
    case sourceRanges = "source ranges"
    case endpoints = "endpoints of a port"
  }

  /// A frontend or a rule takes about as long to program as this many elements of a map.
  private static let ruleCost = 4.0
  /// What a Service can best do without comes first. Nodes keep different endpoints, so all still get traffic.
  private static let reductions: [(dimension: Dimension, floor: Int)] = [
    (.endpoints, 32), (.externalIPs, 2), (.loadBalancerIPs, 2), (.endpoints, 2), (.sourceRanges, 1000),
    (.ports, 2),
    (.sourceRanges, 1), (.externalIPs, 0), (.endpoints, 1), (.ports, 0),
  ]

  private var counts: [Dimension: Int]
  /// Cluster IPs and node ports.
  private let fixedFrontends: Int
  /// The node's own addresses, if the Service has ports on them.
  private let sharedAddresses: Int
  private let endpointCost: Double

  init(_ service: ServiceInfo, slices: [SliceInfo], node: NodeInfo) {
    var endpoints: [EndpointSelection.Key: Int] = [:]
    for slice in slices {
      for target in slice.targets { endpoints[target.key, default: 0] += slice.members.count }
    }
    counts = [
      .ports: service.ports.count, .externalIPs: service.externalIPs.count,
      .loadBalancerIPs: service.loadBalancerIPs.count, .sourceRanges: service.sourceRanges.count,
      .endpoints: endpoints.values.max() ?? 0,
    ]
    fixedFrontends = service.clusterIPs.count * (service.ports.contains { $0.nodePort != nil } ? 2 : 1)
    let served = node.sharedAddresses.count { service.clusterIPs.map(\.family).contains($0.family) }
    sharedAddresses = service.ports.contains(where: \.isShared) ? served : 0
    // With affinity an endpoint has three rules. The policy `Local` has a second list of endpoints.
    let listCost = service.affinitySeconds == nil ? 1 : 3 * Self.ruleCost
    endpointCost = service.isExternalLocal ? 2 * listCost : listCost
  }

  subscript(dimension: Dimension) -> Int { counts[dimension] ?? 0 }

  /// An upper bound, in entries: one is an endpoint of a frontend. Floating point keeps the product from overflowing.
  var cost: Int {
    guard self[.ports] > 0 else { return 0 }
    let (ports, ranges) = (Double(self[.ports]), Double(self[.sourceRanges]))
    let balancers = self[.loadBalancerIPs] + sharedAddresses
    let guarded = ranges > 0 ? balancers : 0
    let addresses = fixedFrontends + self[.externalIPs] + balancers + guarded
    let frontendCost = Self.ruleCost + Double(self[.endpoints]) * endpointCost
    // The ports of an address share a chain of ranges, but the kernel validates it for each.
    let rangeCost = Double(guarded) * ranges * (Self.ruleCost + ports / 16)
    return Int(min(ports * Double(addresses) * frontendCost + rangeCost, 1e15))
  }

  /// The part of the Service that costs at most `allowance`.
  func reduced(to allowance: Int) -> ServiceSize {
    var size = self
    for (dimension, floor) in Self.reductions {
      guard size.cost > allowance else { break }
      let counts = min(floor, size[dimension]) + 1..<size[dimension] + 1
      let firstTooCostly = counts.partitioningIndex {
        size.counts[dimension] = $0
        return size.cost > allowance
      }
      size.counts[dimension] = firstTooCostly - 1
    }
    return size
  }
}

extension ServiceInfo {
  func reduced(to size: ServiceSize) -> ServiceInfo {
    var service = self
    service.ports.removeLast(ports.count - size[.ports])
    service.externalIPs.removeLast(externalIPs.count - size[.externalIPs])
    service.loadBalancerIPs.removeLast(loadBalancerIPs.count - size[.loadBalancerIPs])
    service.sourceRanges.removeLast(sourceRanges.count - size[.sourceRanges])
    // An address would be open to all if its family had no range left.
    for family in [IPAddress.Family.v4, .v6] {
      let index = sourceRanges.firstIndex { $0.address.family == family }
      if let index, index >= size[.sourceRanges] { service.sourceRanges.append(sourceRanges[index]) }
    }
    return service
  }
}
