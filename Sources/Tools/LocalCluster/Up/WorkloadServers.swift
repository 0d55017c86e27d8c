import APICredentials
import ClusterControl
import ComponentHost
import Host
import KubeClient
import KubeObject
import LocalMasters
import LocalNodes
import RoleArguments
import StoreConfiguration

/// Makes the command lines and credentials of the servers in a `WorkloadGroup`.
struct WorkloadServers {
  let nodes: NodeConfiguration
  /// The address of the API servers' load balancer.
  let api: Address
  let credentials: ClusterCredentials
  let directory: String
  let metrics: WorkloadMetrics

  func instances(of role: ComponentRole, plan: AddressPlan?) throws -> [LocalServer] {
    var roles = ClusterRoles.local(credentials, plan: plan)
    roles.evictionDelay = nodes.evictionDelay
    let identity = try kubeconfig(role.rawValue, user: role.user)
    return role.instances.enumerated().map { index, name in
      let (address, port) = metrics.listener(of: role, instance: index)
      let instance = ClusterRoles.Instance(
        name: name, bindAddress: address?.text, port: port, claim: "\(directory)/\(name)")
      return server(
        name, kind: role.kind, [role.rawValue] + roles.component(role, instance, kubeconfig: identity))
    }
  }

  func simulatedNodes(_ processes: [WorkloadLayout.NodeProcess]) throws -> [LocalServer] {
    // One process speaks for many nodes and provisions volumes, which no node's own identity may do.
    let identity = try kubeconfig(
      ClusterCredentials.simulatedNodesName, user: "tern:simulated-nodes", groups: ["system:masters"])
    return processes.map { process in
      nodeServer(
        process.name, numbers: process.numbers,
        [
          "node", "--simulated", "\(process.numbers.count)", "--name-prefix", WorkloadLayout.nodePrefix,
          "--first-index", "\(process.numbers.lowerBound)", "--lease-duration",
          "\(nodes.leaseDuration.components.seconds)s", "--kubeconfig", identity, "--claim",
          "\(directory)/\(process.name)",
        ])
    }
  }

  func realNodes(on host: NodeHost, plan: AddressPlan, apiServers: [Address]) throws -> [LocalServer] {
    try (0..<nodes.count).map { index in
      let node = host.node(index + 1)
      let setup = RealNodeSetup(node: node, plan: plan, credentials: credentials)
      let identity = try kubeconfig(
        node.name, user: "system:node:" + node.name, groups: ["system:nodes"], server: LocalNode.apiAddress)
      do {
        try setup.writeCredentials(kubeconfig: identity)
      } catch {
        throw CommandFailure("cannot set up the credentials of \(node.name): \(error)")
      }
      var server = nodeServer(
        node.name, numbers: node.number...node.number,
        [
          "node-machine", "--data-dir", host.directory, "--number", "\(node.number)", "--api-servers",
          apiServers.map { "\($0)" }.joined(separator: ","), "--",
        ] + setup.arguments(for: nodes))
      server.canPause = false
      return server
    }
  }

  private func kubeconfig(_ name: String, user: String, groups: [String] = [], server: String? = nil) throws
    -> String
  {
    do {
      let client = try credentials.ensureClient(
        name, user: user, groups: groups, server: "https://" + (server ?? "\(api)"),
        now: Timestamp.now().seconds)
      for warning in client.warnings { StandardError.print("warning: \(warning)") }
      return client.kubeconfigFile
    } catch {
      throw CommandFailure("cannot set up the credentials of \(user): \(error)")
    }
  }

  private func server(_ name: String, kind: ProcessList.Kind, _ arguments: [String]) -> LocalServer {
    LocalServer(
      ServerProcess(name: name, directory: "\(directory)/\(name)", arguments: arguments), kind: kind,
      addresses: [])
  }

  private func nodeServer(_ name: String, numbers: ClosedRange<Int>, _ arguments: [String]) -> LocalServer {
    var node = server(name, kind: .node, arguments)
    node.nodes = numbers
    // A node that came back at once would never be seen to fail.
    node.downtimeAfterKill = nodes.leaseDuration + nodes.evictionDelay + .seconds(10)
    return node
  }
}
