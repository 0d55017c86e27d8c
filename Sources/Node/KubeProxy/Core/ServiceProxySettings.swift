package import KubeObject

package struct ServiceProxySettings: Sendable {
  package enum NodePortAddresses: Equatable, Sendable {
    case all
    /// The Node's first address of each family.
    case primary
    case ranges([CIDR])
  }

  /// How the proxy tells a pod's connection from that of a client outside the cluster.
  package enum PodDetection: String, CaseIterable, Sendable {
    case clusterCIDR = "ClusterCIDR"
    case nodeCIDR = "NodeCIDR"
  }

  package static let defaultServiceEntries = 50_000
  package static let defaultNamespaceEntries = 250_000
  package static let entryLimits: ClosedRange<Int> = NamespaceBudget.minimumAllowance...100_000_000

  package var nodeName: String
  package var clusterRanges: [CIDR] = []
  package var podDetection = PodDetection.clusterCIDR
  package var nodePortAddresses = NodePortAddresses.all
  package var masqueradesAll = false
  /// The bit of the packet mark that asks for masquerading, from 0 to 31.
  package var masqueradeBit = 14
  /// The limits of `ServiceSize.cost`, for one Service and for those of one namespace together.
  package var maxServiceEntries = defaultServiceEntries
  package var maxNamespaceEntries = defaultNamespaceEntries
  /// Where the ports of the machine's programs are kept across restarts.
  package var programPortsFile: String?
  /// Whether the kernel has nftables' expression `socket`.
  var matchesSockets = false

  package init(nodeName: String) { self.nodeName = nodeName }
}
