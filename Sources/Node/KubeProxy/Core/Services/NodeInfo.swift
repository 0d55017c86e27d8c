internal import HostNetworking
internal import KubeObject
internal import KubeTypes

/// What the proxy keeps of its own Node.
struct NodeInfo: Equatable, Sendable {
  var zone = ""
  var podRanges: [CIDR] = []
  /// The primary address of each family.
  var addresses: [IPAddress] = []
  /// Whether load balancers should send traffic here (KEP-3836).
  var isEligible = false
  /// Those on which it serves the load balancers that have no address of their own.
  var sharedAddresses: [IPAddress] = []
  var vxlanPort = Overlay.port
}

extension NodeInfo {
  init(_ node: Node) {
    zone = node.labels["topology.kubernetes.io/zone"] ?? ""
    vxlanPort = node.vxlanPort
    podRanges = node.spec.podCIDRs.compactMap { CIDR($0) }
    let all = ["InternalIP", "ExternalIP"].flatMap { type in
      node.status.addresses.filter { $0.type == type }.compactMap { IPAddress($0.address) }
    }
    addresses = [IPAddress.Family.v4, .v6].compactMap { family in all.first { $0.family == family } }
    let external = [IPAddress.Family.v4, .v6].compactMap(node.externalAddress).filter {
      !addresses.contains($0)
    }
    if node.labels[AddressHolder.excludedLabel] == nil {
      sharedAddresses = addresses.filter(\.isRoutable) + external
    }
    isEligible = !node.isDeleting && !node.spec.taints.contains { $0.key == "ToBeDeletedByClusterAutoscaler" }
  }
}
