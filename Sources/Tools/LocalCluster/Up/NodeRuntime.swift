import APICredentials
import Glibc
import Host
import LocalMasters
import LocalNodes
import StoreConfiguration

/// What the nodes of one `tern up` are.
enum NodeRuntime: Sendable {
  /// `reason` says why `runtime = "auto"` has chosen this, and how to get real nodes.
  case simulated(reason: String?)
  case containerd(NodeHost, AddressPlan)

  /// Whoever raises the example's count further wants a large cluster, not a container runtime for each node.
  private static let maxAutomaticNodes = 16

  var plan: AddressPlan? { if case .containerd(_, let plan) = self { plan } else { nil } }

  /// Chooses the runtime and, for real nodes, creates their network.
  static func prepare(_ configuration: ClusterConfiguration, on host: NodeHost, user: InvokingUser?)
    throws(CommandFailure)
    -> NodeRuntime
  {
    let credentials = ClusterCredentials(directory: host.directory + "/kubernetes")
    let isRunningWithout = !host.isActive && DirectoryLock.holder(of: host.directory + "/apiserver-1") != nil
    let change = CommandFailure(
      "nodes.runtime cannot change while the cluster runs. Stop it with `tern down` first.", status: .busy)
    guard let nodes = configuration.nodes, let api = configuration.kubernetes, nodes.runtime != .simulated
    else {
      guard !host.isActive else { throw change }
      return .simulated(reason: nil)
    }
    if nodes.runtime == .auto, !host.isActive {
      if nodes.count > maxAutomaticNodes {
        return .simulated(reason: "more than \(maxAutomaticNodes) real nodes need runtime = \"containerd\"")
      }
      if let address = configuration.exposedAddress {
        return .simulated(
          reason: "real pods could reach the store, which asks for no certificate, at \(address)")
      }
      // Root does not take over this user's data directory, and a directory keeps its simulated nodes.
      let elsewhere = "\(ProgramName.asInvoked) up --data-dir NEW"
      if let reason = obstacle(api, on: host) {
        let remedy = geteuid() == 0 ? "" : "; for those, stop this cluster and run: sudo \(elsewhere)"
        return .simulated(reason: reason + remedy)
      }
      // Pods that have only been simulated should not begin to run unasked.
      let wasNeverReal = try host.savedPlan() == nil
      if isRunningWithout || (wasNeverReal && access(credentials.simulatedNodesFile, F_OK) == 0) {
        return .simulated(
          reason: "this data directory has had simulated nodes; for real ones, stop this cluster and set "
            + "runtime = \"containerd\" in [nodes], or run: \(elsewhere)")
      }
    } else if let reason = obstacle(api, on: host) {
      throw CommandFailure(
        "cannot start the nodes: \(reason). With runtime = \"simulated\" they need none of that.")
    }
    guard !isRunningWithout else { throw change }
    if let address = configuration.exposedAddress {
      StandardError.print(
        "warning: the store asks for no certificate. Whoever reaches \(address), as every pod does, controls the "
          + "cluster and is root on this machine. Add a [tls] section, or give the members loopback addresses."
      )
    }
    return .containerd(
      host,
      try host.createNetwork(
        nodes, apiServers: api.replicas.count, hasServices: access(credentials.accountKeyFile, F_OK) == 0,
        store: StoreFilter(addresses: configuration.unprotectedAddresses, user: user?.id)))
  }

  private static func obstacle(_ api: KubernetesConfiguration, on host: NodeHost) -> String? {
    guard api.replicas.count <= AddressPlan.maxAPIServers else {
      return "real nodes need a cluster of at most \(AddressPlan.maxAPIServers) API servers"
    }
    return host.obstacle()
  }
}

extension ClusterCredentials {
  static let simulatedNodesName = "simulated-nodes"

  /// It exists from a start of simulated nodes until real ones have replaced them.
  var simulatedNodesFile: String { "\(directory)/\(Self.simulatedNodesName).conf" }
}
