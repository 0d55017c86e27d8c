internal import KubeObject
internal import NFTables

/// The servers on lost nodes, whose clients are to give up their connections.
struct LostServers: Equatable, Sendable {
  var podRanges: [CIDR] = []
  /// Of the connections to a node itself, only those through a Service count.
  var nodeAddresses: Set<IPAddress> = []
  /// Single servers that were spared before.
  var removed: Set<Destination> = []
  /// The frontends that still lead to each server, for lack of another. A new connection would only go there again.
  var spared: [Destination: Set<Frontend>] = [:]
  /// The last pods of headless Services, which are spared for the same reason.
  var lastPods: Set<IPAddress> = []

  func isOnLostNode(_ address: IPAddress) -> Bool {
    nodeAddresses.contains(address) || podRanges.contains { $0.contains(address) }
  }

  /// `frontend` is nil for a connection that bypasses Services.
  func contains(_ server: Destination, through frontend: Frontend?) -> Bool {
    guard isOnLostNode(server.address) || removed.contains(server) else { return false }
    guard let frontend else {
      return spared[server] == nil && !lastPods.contains(server.address)
        && !nodeAddresses.contains(server.address)
    }
    return spared[server, default: []].isDisjoint(with: [frontend, frontend.asNodePort])
  }
}
