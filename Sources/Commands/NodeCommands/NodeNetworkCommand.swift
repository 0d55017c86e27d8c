import ArgumentParser
import ComponentSupport
import Host
import HostNetworking
import KubeObject
import NetworkPolicies
import NodeNetwork

struct NodeNetworkCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "node-network",
    abstract: "Connect this node's pods with those of other nodes, and hold its LoadBalancer addresses.",
    discussion: """
      It writes the CNI configuration for the Node's pod CIDRs, keeps routes to the other nodes' pod CIDRs, and \
      masquerades pod traffic that leaves the cluster. Nodes on other links are reached through VXLAN, on UDP port \
      8472 by default. While the cluster encrypts pod traffic, all nodes are reached through WireGuard instead, on UDP \
      port 8473. Unless the mode is external, it enforces NetworkPolicies, and pings up to four other nodes to \
      report their loss. It needs root, ip, bridge and nft, and for WireGuard wg. \
      What it has set up stays in place when it stops, but LoadBalancer addresses expire after a minute. \
      It has a health port only with --secure-port.
      """)

  @OptionGroup var node: NodeNetworkOptions

  @Option(
    help: ArgumentHelp("Directory in which the container runtime looks for CNI networks.", valueName: "dir"),
    completion: .directory)
  var cniConfDir = "/etc/cni/net.d"

  @Option(
    help: ArgumentHelp(
      "Directory in which the runtime looks for CNI plugins. It gets links to those in /opt/cni/bin.",
      valueName: "dir"), completion: .directory)
  var cniBinDir: String?

  @Option(
    help: ArgumentHelp(
      "Directory in whose folder `results` the runtime records each pod's addresses.", valueName: "dir"),
    completion: .directory)
  var cniCacheDir = PolicyEnforcer.defaultStateDirectory

  @Option(help: ArgumentHelp(NetworkMode.help, valueName: "mode"))
  var networkMode = NetworkMode.auto

  @Option(help: VXLANPort.help)
  var vxlanPort: VXLANPort?

  @Option(
    help: ArgumentHelp("Directory for the node's WireGuard key and its peers.", valueName: "dir"),
    completion: .directory)
  var wireguardDir = "/var/lib/tern-node/wireguard"

  @Flag(help: "Remove the routes, tunnels, key, addresses, nftables tables and CNI configuration, and exit.")
  var cleanup = false

  @Flag(help: "If the node encrypts pod traffic, restore the rules that drop it in clear, and exit.")
  var restoreGuards = false

  @OptionGroup(title: "Connection") var connection: ConnectionOptions
  @OptionGroup(title: "Health, metrics and log") var serving: ServingOptions

  var configurator: NetworkConfigurator {
    NetworkConfigurator(
      cniDirectory: cniConfDir, pluginDirectory: cniBinDir, wireGuardDirectory: wireguardDir)
  }

  func validate() throws {
    if cleanup, restoreGuards { throw ValidationError("give either --cleanup or --restore-guards") }
  }

  func run() async throws {
    let configurator = configurator
    let enforcer = PolicyEnforcer(stateDirectory: cniCacheDir)
    do {
      if restoreGuards { return try await configurator.restoreGuards() }
      if cleanup || networkMode == .external { try await enforcer.removeAll() }
      if cleanup { return try await configurator.removeAll() }
    } catch {
      throw CommandFailure("\(error)")
    }
    let (nodeName, enforces) = (try node.nodeName(), networkMode != .external)
    let ranges = try node.clusterRanges()
    let agent = NodeNetworkAgent(
      nodeName: nodeName, clusterRanges: ranges, mode: networkMode,
      vxlanPort: try vxlanPort?.checked() ?? Overlay.port)
    let process = try ComponentProcess(
      name: "node-network", connection: connection, election: nil, serving: serving, defaultPort: 0)
    try await process.run(agent) { link in
      try await withThrowingDiscardingTaskGroup { group in
        if enforces {
          group.addTask { await enforcer.run(beside: link, nodeName: nodeName, clusterRanges: ranges) }
        }
        try await configurator.run(link)
      }
    }
  }
}
