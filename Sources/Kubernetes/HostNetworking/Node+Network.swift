package import KubeObject
package import KubeTypes

/// The annotations and labels of a Node by which the control plane and the node's own processes agree on its network.
package enum NodeNetworkKey {
  /// Written by `tern node-network`: the pod ranges that it has set up. Only nodes whose pods use them have it.
  package static let configuredRanges = "tern.dev/configured-pod-cidrs"
  /// Written by `tern node-network`: two parts of its `NetworkReport`.
  package static let mode = "tern.dev/network-mode"
  package static let linkNetworks = "tern.dev/link-networks"
  /// Written by `tern node-network`: `enforced` while NetworkPolicies hold. `tern node` removes it if that process fails.
  package static let policies = "tern.dev/network-policies"
  /// Written by `tern node-network`: the addresses that pods still have from a range that is no longer the Node's. The
  /// kubelet gives those pods new sandboxes.
  package static let staleAddresses = "tern.dev/stale-pod-ips"
  /// Written by `tern node-network`: the UDP port of its tunnel, unless that is the default.
  package static let vxlanPort = "tern.dev/vxlan-port"
  /// Written by the cloud controller manager: the node's addresses to which its pod ranges are routed.
  package static let nextHops = "tern.dev/route-via"
  /// A label with the port on which the node runs `tern dns`.
  package static let dnsPort = "tern.dev/dns-port"
  /// A condition, written by `tern node`: its DNS server keeps failing.
  package static let dnsUnavailable = "tern.dev/DNSUnavailable"
}

extension Node {
  /// Whether its Lease has expired.
  package var isUnreachable: Bool {
    status.conditions.contains { $0.type == "Ready" && $0.status == .unknown }
  }

  package var podRanges: [CIDR] {
    let spec = spec
    return (spec.podCIDRs.isEmpty ? [spec.podCIDR] : spec.podCIDRs).compactMap { CIDR($0) }
  }

  /// The addresses whose pods need new sandboxes. None is in the Node's ranges, so a new sandbox is never among them.
  package var stalePodAddresses: Set<IPAddress> {
    guard let text = annotations[NodeNetworkKey.staleAddresses], case let ranges = podRanges, !ranges.isEmpty
    else { return [] }
    let listed = text.split(separator: ",").compactMap { IPAddress($0) }
    return Set(listed.filter { address in !ranges.contains { $0.contains(address) } })
  }

  /// The internal addresses, and then the external ones. Those that other machines cannot reach are left out.
  package var ipAddresses: [IPAddress] {
    ipAddresses(ofType: "InternalIP") + ipAddresses(ofType: "ExternalIP")
  }

  /// Where the node's own servers listen. A cloud may list only external addresses for a machine without a private
  /// network. Otherwise those may belong to a NAT.
  package var hostAddresses: [IPAddress] {
    let internals = ipAddresses(ofType: "InternalIP")
    return internals.isEmpty ? ipAddresses(ofType: "ExternalIP") : internals
  }

  package func ipAddresses(ofType type: String) -> [IPAddress] {
    status.addresses.filter { $0.type == type }.compactMap { IPAddress($0.address) }.filter(\.isRoutable)
  }

  /// The public address on which the node serves load balancers, beside its primary one.
  package func externalAddress(of family: IPAddress.Family) -> IPAddress? {
    ipAddresses(ofType: "ExternalIP").first { $0.family == family }
  }

  /// The recorded next hop while it is one of the node's addresses, and otherwise its first address. The pod
  /// network therefore also works without a cloud controller manager.
  package func nextHop(for family: IPAddress.Family) -> IPAddress? {
    let addresses = ipAddresses.filter { $0.family == family }
    let recorded = (annotations[NodeNetworkKey.nextHops] ?? "").split(separator: ",", maxSplits: 2)
    return recorded.compactMap { IPAddress($0) }.first(where: addresses.contains) ?? addresses.first
  }
}

extension IPAddress {
  /// Whether this can be the address of one machine for others.
  package var isRoutable: Bool {
    !(isUnspecified || isLoopback || isLinkLocal || isMulticast || isBroadcast) && unmapped == self
  }
}

extension [CIDR] {
  /// The form of `NodeNetworkKey.configuredRanges`.
  package var commaSeparated: String { map(\.text).joined(separator: ",") }
}
