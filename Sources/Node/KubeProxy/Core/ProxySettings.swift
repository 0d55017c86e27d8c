package import KubeObject

package struct ProxySettings: Sendable {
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

  package var nodeName: String
  package var clusterRanges: [CIDR] = []
  package var podDetection = PodDetection.clusterCIDR
  package var nodePortAddresses = NodePortAddresses.all
  package var masqueradesAll = false
  /// The bit of the packet mark that asks for masquerading, from 0 to 31.
  package var masqueradeBit = 14

  package init(nodeName: String) { self.nodeName = nodeName }
}
