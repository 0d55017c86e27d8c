package import KubeClient
internal import KubeObject
package import MachineState

/// The checks of a machine that is about to found or join a cluster, or to try that again. They change nothing.
package enum Preflight {
  /// `servers` are the API servers through which it joins. An error among the findings means that going on would fail.
  package static func run(
    _ configuration: MachineConfiguration, layout: MachineLayout, settings: ClusterSettings?,
    servers: [ServerAddress]
  ) async -> [Finding] {
    let masters = PeerObserver.masters(of: configuration, settings: settings, servers: servers)
    async let peers = PeerObserver.observe(masters, readsClocks: true)
    let own = await examineMachine(configuration, layout: layout, settings: settings)
    let needsServer = !servers.isEmpty && !servers.contains { $0.host == configuration.address.text }
    let paths = PeerFacts(
      ownAddress: configuration.address, peers: await peers, isPreflight: true, needsServer: needsServer)
    return own + paths.findings
  }

  /// The checks that involve no other machine of the cluster.
  static func examineMachine(
    _ configuration: MachineConfiguration, layout: MachineLayout, settings: ClusterSettings?
  ) async -> [Finding] {
    async let system = SystemObserver.observe(configuration, layout: layout)
    let network = await NetworkObserver.observe(configuration, layout: layout, settings: settings)
    return await system.findings + network.findings
  }
}
