import Host
package import KubeObject
package import StoreConfiguration

/// The address ranges of a cluster with real nodes.
///
/// The plan that is chosen and saved has IPv4 ranges, from which those of IPv6 follow. Nodes always have an IPv4 address,
/// by which they reach the outside, but the cluster uses only those of `stacks`.
///
/// Invariant: all are of one family and disjoint, except that the pool may lie in the nodes' network, above their addresses.
package struct AddressPlan: Equatable, Sendable {
  package var nodes: CIDR
  package var loadBalancers: CIDR
  package var pods: CIDR
  package var services: CIDR
  package var family = NodeConfiguration.IPFamily.ipv4

  package static let maxAPIServers = 9
  /// The API server's default, which a cluster has if it began without real nodes.
  static let defaultServices = range("10.96.0.0/12")

  /// The address of the bridge.
  package var gateway: IPAddress { nodes.address(at: 1) }
  /// The address of the Service `kube-dns`.
  package var clusterDNS: IPAddress { services.address(at: 10) }

  package func apiServer(_ index: Int) -> IPAddress {
    precondition(index < Self.maxAPIServers, "the address is not a node's")
    return nodes.address(at: 2 + index)
  }

  package func node(_ number: Int) -> IPAddress { nodes.address(at: 10 + number) }

  /// The plans of the families that the cluster uses.
  package var stacks: [AddressPlan] { (family == .ipv6 ? [] : [self]) + [ipv6].compactMap(\.self) }
  /// The plan of the family of the API servers and of DNS.
  package var primary: AddressPlan { stacks[0] }

  /// Each unique local prefix (RFC 4193) contains an IPv4 range, so clusters that differ in those do not collide.
  /// 172.30.0.0/24 becomes fd71:ac1e::/64.
  var ipv6: AddressPlan? {
    guard family != .ipv4 else { return nil }
    func range(_ kind: UInt128, _ source: CIDR, _ prefix: Int, offset: UInt128 = 0) -> CIDR {
      Self.range(IPAddress(.v6, kind << 112 | source.network.number << 80 | offset).text + "/\(prefix)")
    }
    return AddressPlan(
      nodes: range(0xfd71, nodes, 64), loadBalancers: range(0xfd71, nodes, 120, offset: 0x100),
      pods: range(0xfd72, pods, 56), services: range(0xfd73, services, 112))
  }

  /// One of the ranges for each family of the cluster, as flags take them.
  package func list(_ range: KeyPath<AddressPlan, CIDR>) -> String {
    stacks.map { $0[keyPath: range].text }.joined(separator: ",")
  }

  static func range(_ text: String) -> CIDR {
    guard let range = CIDR(text) else { preconditionFailure("\(text) is a range") }
    return range
  }
}

// MARK: - Choosing

extension AddressPlan {
  /// Takes each range from the configuration, or from the last run, or from the defaults that are free.
  /// - Parameters:
  ///   - fixedServices: The range from which the cluster's Services have their addresses already.
  ///   - routes: Those of this machine, without the cluster's own.
  static func choose(
    _ configured: NodeConfiguration.Ranges, previous: AddressPlan?, fixedServices: CIDR?, routes: [HostRoute]
  ) throws(CommandFailure) -> AddressPlan {
    var chooser = Chooser(
      taken: routes.map { ($0.destination, "this machine's route to \($0.destination.text) (\($0.link))") })
    chooser.avoided =
      [configured.nodes, configured.pods, configured.services, configured.loadBalancers]
      .compactMap { $0.map(range) } + [previous?.pods].compactMap { $0 }
    let services = try chooser.take(
      "service-network", configured.services, fixed: fixedServices,
      defaults: (0..<16).map { "10.\(96 + $0).0.0/16" } + (0..<16).map { "100.\(96 + $0).0.0/16" })
    let pods = try chooser.take(
      "pod-network", configured.pods, fixed: previous?.pods,
      defaults: (0..<16).map { "10.\(128 + $0).0.0/16" } + [244, 245].map { "10.\($0).0.0/16" }
        + (0..<16).map { "100.\(112 + $0).0.0/16" })
    let outside = chooser.taken
    let defaults = (0..<16).map { "172.30.\($0).0/24" } + (0..<16).map { "192.168.\(208 + $0).0/24" }
    // A configured pool may lie within the nodes' network.
    chooser.avoided = []
    let nodes = try chooser.take(
      "network", configured.nodes, defaults: [previous?.nodes.text].compactMap { $0 } + defaults)
    let machines = range(nodes.network.text + "/25")
    chooser.taken = outside + [(machines, "the nodes' addresses in \(machines.text)")]
    let pool = try chooser.take(
      "load-balancer-pool", configured.loadBalancers, defaults: [nodes.address(at: 192).text + "/27"])
    return AddressPlan(nodes: nodes, loadBalancers: pool, pods: pods, services: services)
  }

  private struct Chooser {
    var taken: [(range: CIDR, owner: String)]
    /// Ranges that later keys need.
    var avoided: [CIDR] = []

    mutating func take(
      _ key: String, _ configured: String?, fixed: CIDR? = nil, defaults: [String]
    ) throws(CommandFailure) -> CIDR {
      let configured = configured.map(range)
      if let configured, let fixed, configured != fixed {
        throw CommandFailure(
          "nodes.\(key) is \(configured.text), but the cluster in this data directory has \(fixed.text), which "
            + "cannot be changed. Remove the key, or choose another directory with --data-dir.",
          status: .configuration)
      }
      let free = defaults.map(range).first { !(taken.map(\.range) + avoided).contains(where: $0.overlaps) }
      guard let chosen = fixed ?? configured ?? free else {
        throw CommandFailure(
          "this machine has routes to all defaults of nodes.\(key). Set that key in cluster.conf.",
          status: .configuration)
      }
      if let clash = taken.first(where: { $0.range.overlaps(chosen) }) {
        let remedy =
          fixed == nil
          ? "Set another range in cluster.conf."
          : "The range of an existing cluster cannot be changed: stop what uses it, or choose another directory with --data-dir."
        throw CommandFailure(
          "nodes.\(key) \(chosen.text) overlaps \(clash.owner). \(remedy)", status: .configuration)
      }
      taken.append((chosen, "nodes.\(key) \(chosen.text)"))
      return chosen
    }
  }
}

// MARK: - Saving

extension AddressPlan {
  private static let keys = ["network", "load-balancer-pool", "pod-network", "service-network"]

  var text: String {
    zip(Self.keys, [nodes, loadBalancers, pods, services]).map { "\($0) \($1.text)\n" }.joined()
      + (family == .ipv4 ? "" : "ip-family \(family.rawValue)\n")
  }

  init?(_ text: String) {
    let lines = text.split(separator: "\n").map { $0.split(separator: " ").map(String.init) }
    let ranges = Self.keys.compactMap { key in lines.first { $0.first == key }?.last.flatMap { CIDR($0) } }
    let name = lines.first { $0.first == "ip-family" }?.last ?? "ipv4"
    guard let family = NodeConfiguration.IPFamily(rawValue: name), ranges.count == 4,
      !ranges.contains(where: \.address.isIPv6),
      [ranges[0], ranges[3]].allSatisfy({ $0.prefix <= 24 })
    else { return nil }
    self.init(
      nodes: ranges[0], loadBalancers: ranges[1], pods: ranges[2], services: ranges[3], family: family)
  }
}

extension CIDR {
  fileprivate func address(at offset: Int) -> IPAddress {
    IPAddress(address.family, network.number + UInt128(offset))
  }

  fileprivate func overlaps(_ other: CIDR) -> Bool { contains(other.network) || other.contains(network) }
}
