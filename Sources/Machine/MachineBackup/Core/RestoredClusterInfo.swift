internal import KubeObject
internal import WireGuard

/// Nodes follow cluster-info at once. With the value of the past, they would send pod traffic in clear and delete their
/// keys before a master had published the cluster's setting again.
enum RestoredClusterInfo {
  static func key(under prefix: String) -> String { prefix + "/configmaps/kube-public/cluster-info" }

  /// Edits a value of the store. Returns nil if it needs no change or cannot be decoded, as without its KMS plugin.
  static func publishing(_ state: PodEncryption, in stored: [UInt8], codec: SnapshotCodec) -> [UInt8]? {
    let key = Array(key(under: codec.prefix).utf8)
    guard let info = try? codec.decode(stored, key: key), info.name == "cluster-info",
      (PodEncryption(clusterInfo: info) ?? .off) != state
    else { return nil }
    return try? codec.encode(state.published(in: info), key: key)
  }
}
