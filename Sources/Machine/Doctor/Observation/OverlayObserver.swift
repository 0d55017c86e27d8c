internal import HostNetworking
internal import KubeObject

enum OverlayObserver {
  private static let maxPeers = 32

  /// Probes the ready nodes to whose pods this machine has a route through the overlay.
  static func observe(_ nodes: [NodeFacts.Node], port: Int) async -> OverlayFacts {
    let routes = await NetworkObserver.ip([
      "route", "show", "table", "all", "protocol", NetworkObserver.podRouteProtocol,
    ])
    let tunneled = Set(
      (routes ?? []).filter { $0.string(at: "dev").hasPrefix(Overlay.devicePrefix) }.map {
        $0.string(at: "dst")
      })
    // A node's end of the tunnel has the first address of its range.
    let peers = nodes.filter { $0.unreadiness == nil }.flatMap { node in
      node.podRanges.filter { tunneled.contains($0.text) }.map {
        Peer(name: node.name, host: $0.network.text, ports: [])
      }
    }
    return OverlayFacts(peers: await PeerObserver.observe(Array(peers.prefix(maxPeers))), port: port)
  }
}
