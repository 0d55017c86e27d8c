import ArgumentParser
import ComponentSupport
import Host
import HostNetworking
import NodeNetwork

struct NodeNetworkCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "node-network",
    abstract: "Connect this node's pods with those of other nodes, and hold its LoadBalancer addresses.",
    discussion: """
      It writes the CNI configuration for the Node's pod CIDRs, keeps routes to the other nodes' pod CIDRs, and \
      masquerades pod traffic that leaves the cluster. Nodes on other links are reached through VXLAN, on UDP port \
      8472. It needs root, ip, bridge and nft. \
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

  @Option(help: ArgumentHelp(NetworkMode.help, valueName: "mode"))
  var networkMode = NetworkMode.auto

  @Flag(help: "Remove the routes, tunnels, addresses, nftables table and CNI configuration, and exit.")
  var cleanup = false

  @OptionGroup(title: "Connection") var connection: ConnectionOptions
  @OptionGroup(title: "Health, metrics and log") var serving: ServingOptions

  func run() async throws {
    let configurator = NetworkConfigurator(cniDirectory: cniConfDir, pluginDirectory: cniBinDir)
    if cleanup {
      do { return try await configurator.removeAll() } catch { throw CommandFailure("\(error)") }
    }
    let agent = NodeNetworkAgent(
      nodeName: try node.nodeName(), clusterRanges: try node.clusterRanges(), mode: networkMode)
    let process = try ComponentProcess(
      name: "node-network", connection: connection, election: nil, serving: serving, defaultPort: 0)
    try await process.run(agent) { try await configurator.run($0) }
  }
}
