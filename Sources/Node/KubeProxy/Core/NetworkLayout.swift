internal import HostNetworking
internal import KubeObject

/// What all routes share. When it changes, all of them are programmed anew.
struct NetworkLayout: Equatable, Sendable {
  /// Clients in these ranges are pods.
  var podRanges: [CIDR] = []
  /// Whether it is certain that other clients are not pods of this node. An endpoint's replies to them need not
  /// come back through this node, so their connections to cluster IPs are masqueraded.
  var masqueradesOutsiders = false
  var masqueradesAll = false
  var masqueradeMark: UInt32 = 0x4000
  /// Nil for all local addresses.
  var nodePortRanges: [CIDR]?
  var serviceRanges: [CIDR] = []
  var vxlanPort = Overlay.port
  var matchesSockets = false

  /// Whether a UDP datagram to this place may enter another node's tunnel. That takes whatever comes from a node's
  /// address, so a proxy in user space must send none.
  func mayBeTunnel(_ destination: Destination) -> Bool {
    destination.port == vxlanPort && !podRanges.contains { $0.contains(destination.address) }
  }
}

extension NetworkLayout {
  init(_ settings: ServiceProxySettings, node: NodeInfo, serviceRanges: [CIDR]) {
    let usesClusterRanges = settings.podDetection == .clusterCIDR && !settings.clusterRanges.isEmpty
    podRanges = usesClusterRanges ? settings.clusterRanges : node.podRanges
    // Unless it is configured, the Node's range is a guess: some network plugins allocate elsewhere.
    masqueradesOutsiders = usesClusterRanges || settings.podDetection == .nodeCIDR
    masqueradesAll = settings.masqueradesAll
    masqueradeMark = 1 << settings.masqueradeBit
    self.serviceRanges = serviceRanges
    vxlanPort = node.vxlanPort
    matchesSockets = settings.matchesSockets
    switch settings.nodePortAddresses {
    case .all: nodePortRanges = nil
    case .primary: nodePortRanges = node.addresses.map { CIDR(host: $0) }
    case .ranges(let ranges): nodePortRanges = ranges
    }
  }
}
