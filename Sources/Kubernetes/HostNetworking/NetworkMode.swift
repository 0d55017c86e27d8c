/// How the packets of a node's pods reach other nodes.
package enum NetworkMode: String, Sendable, CaseIterable {
  /// By a direct route where two nodes share a link, and otherwise through VXLAN.
  case auto
  /// Always through VXLAN, for networks that drop packets with the addresses of pods.
  case vxlan
  /// Another CNI plugin provides the pod network, and enforces network policies.
  case external
}
