package import KubeObject
package import KubeTypes

/// What `tern node-network` tells the cluster about its node, in annotations of the Node.
///
/// Two nodes choose the path between them from the same two reports, so they agree on it.
package struct NetworkReport: Equatable, Sendable {
  package static let maxNetworks = 16

  package var mode: NetworkMode
  /// The networks that the node's link reaches without a router.
  package var networks: [CIDR]
  /// Of its tunnel.
  package var port: Int

  package init(mode: NetworkMode, networks: [CIDR], port: Int = Overlay.port) {
    self.port = port
    self.mode = mode
    self.networks = Array(networks.prefix(Self.maxNetworks))
  }

  package func isOnLink(_ address: IPAddress) -> Bool { networks.contains { $0.contains(address) } }
}

extension Node {
  /// Nil until the node has reported, which releases before 0.3.0 never do.
  package var networkReport: NetworkReport? {
    let annotations = annotations
    guard let mode = annotations[NodeNetworkKey.mode].flatMap(NetworkMode.init) else { return nil }
    let texts = (annotations[NodeNetworkKey.linkNetworks] ?? "")
      .split(separator: ",", maxSplits: NetworkReport.maxNetworks)
    return NetworkReport(mode: mode, networks: texts.compactMap { CIDR(String($0)) }, port: vxlanPort)
  }

  package var vxlanPort: Int { Overlay.port(reported: annotations[NodeNetworkKey.vxlanPort]) }
}
