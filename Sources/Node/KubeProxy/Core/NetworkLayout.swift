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
    switch settings.nodePortAddresses {
    case .all: nodePortRanges = nil
    case .primary: nodePortRanges = node.addresses.map { CIDR(host: $0) }
    case .ranges(let ranges): nodePortRanges = ranges
    }
  }
}
