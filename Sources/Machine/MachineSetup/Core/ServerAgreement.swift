internal import KubeClient

/// Whether the API servers that a node has found on its link belong to one copy of its cluster.
struct ServerAgreement {
  var servers: [ServerAddress]
  /// The servers that each publishes, if it has said.
  var lists: [ServerAddress: [ServerAddress]] = [:]

  /// Why the node must not follow them, as a clause.
  var doubt: String? {
    guard Set(lists.values).count <= 1 else {
      let hosts = servers.map(\.host).joined(separator: ", ")
      return "the masters at \(hosts) belong to different copies of the cluster, as after a trial restore"
    }
    let silent = servers.filter { lists[$0] == nil }.map(\.host).joined(separator: ", ")
    guard !silent.isEmpty else { return nil }
    return "no list of the masters has come from \(silent), which may be slow or have no quorum"
  }
}
