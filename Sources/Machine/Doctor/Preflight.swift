package import KubeClient
internal import KubeObject
package import MachineState
internal import WireGuard

/// The checks of a machine that is about to found or join a cluster, or to try that again. They change nothing.
package enum Preflight {
  /// `servers` are the API servers through which it joins. An error among the findings means that going on would fail.
  package static func run(
    _ configuration: MachineConfiguration, layout: MachineLayout, settings: ClusterSettings?,
    servers: [ServerAddress]
  ) async -> [Finding] {
    var cluster = ClusterOutline(settings)
    async let system = SystemObserver.observe(configuration, layout: layout)
    var peers = await PeerObserver.observe(Peer.all(of: configuration, cluster: cluster, servers: servers))
    if configuration.kind.hasMember, settings == nil {
      // A new master gets the settings only for its token. Of its servers, those that respond to pings are masters.
      cluster.masters = peers.filter { $0.ports.contains(where: \.respondsToPings) }.compactMap { peer in
        IPAddress(peer.host).map { ClusterSettings.Master(name: peer.name, address: $0) }
      }
      peers.removeAll { peer in cluster.masters.contains { $0.name == peer.name } }
      peers += await PeerObserver.observe(Peer.all(of: configuration, cluster: cluster, servers: []))
    }
    cluster.machines = servers.filter { $0.port == MachineLayout.apiServerPort }.compactMap {
      IPAddress($0.host)
    }
    if settings == nil { cluster.podEncryption = await EncryptionObserver.published(by: servers) }
    let encryption = await EncryptionObserver.preflight(configuration, setting: cluster.podEncryption)
    let network = await examineNetwork(configuration, layout: layout, cluster: cluster)
    let needsServer = !servers.isEmpty && !servers.contains { $0.host == configuration.address.text }
    let paths = PeerFacts(
      ownAddress: configuration.address, peers: peers, isPreflight: true, needsServer: needsServer)
    return await system.findings + network + encryption + paths.findings
  }

  /// The machine's own links, ports and firewall.
  static func examineNetwork(
    _ configuration: MachineConfiguration, layout: MachineLayout, cluster: ClusterOutline
  ) async -> [Finding] {
    let network = await NetworkObserver.observe(configuration, layout: layout, cluster: cluster)
    guard let link = network.ownNetwork else { return network.findings }
    var firewall = FirewallFacts(configuration: configuration, cluster: cluster, link: link)
    firewall.secondaryLink = network.links?.flatMap(\.networks).first {
      $0.address == configuration.secondaryAddress
    }
    await FirewallObserver.complete(&firewall)
    return network.findings + firewall.findings
  }
}
