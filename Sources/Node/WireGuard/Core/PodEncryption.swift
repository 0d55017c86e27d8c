internal import HostNetworking
package import KubeObject

/// Whether the packets of pods cross between nodes inside WireGuard.
///
/// The masters publish the cluster's setting in cluster-info, and each node reports the state that it has reached.
package enum PodEncryption: String, Sendable {
  case off
  /// Nodes make keys and try their tunnels, but send nothing else through them. So a cluster in which it cannot work
  /// is refused before any traffic depends on it.
  case preparing
  case on

  package static let device = "tern-wg"
  /// The UDP port. WireGuard's customary 51820 is often taken by the machine's own VPN.
  package static let port = 8473

  /// Nil unless the ConfigMap has a value that this release knows. That never turns encryption off.
  package init?(clusterInfo: JSONValue) {
    self.init(rawValue: clusterInfo.string(at: "data", PodEncryptionKey.name))
  }

  /// Returns the ConfigMap with this value.
  package func published(in clusterInfo: JSONValue) -> JSONValue {
    var info = clusterInfo
    info.set("data", PodEncryptionKey.name, to: .string(rawValue))
    return info
  }
}
