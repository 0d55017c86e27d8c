import APIServer
import ClusterControl
import Configuration
import Glibc
import Host
import KubeObject
import Synchronization

/// The schedulers, controller managers and nodes of `tern up`: the processes, and what the API says of them.
final class WorkloadGroup: Sendable {
  /// The instances of each role, followed by the node processes.
  let servers: [LocalServer]
  private let nodes: NodeConfiguration
  private let layout: WorkloadLayout
  private let apiServers: [Address]
  private let credentials: ClusterCredentials
  private let newest = Mutex<WorkloadSample?>(nil)

  /// Creates the components' kubeconfigs where they are missing. The CA must exist.
  init(_ nodes: NodeConfiguration, api: KubernetesConfiguration, directory: String) throws {
    self.nodes = nodes
    layout = WorkloadLayout(nodes)
    apiServers = api.replicas
    let credentials = ClusterCredentials(directory: directory + "/kubernetes")
    self.credentials = credentials
    func kubeconfig(_ name: String, user: String, groups: [String] = []) throws -> [String] {
      do {
        let client = try credentials.ensureClient(
          name, user: user, groups: groups, server: "https://\(api.address)", now: Timestamp.current.seconds)
        for warning in client.warnings { StandardError.print("warning: \(warning)") }
        return ["--kubeconfig", client.kubeconfigFile]
      } catch {
        throw CommandFailure("cannot set up the credentials of \(user): \(error)")
      }
    }
    func server(_ name: String, _ arguments: [String]) -> LocalServer {
      let home = "\(directory)/\(name)"
      return LocalServer(
        ServerProcess(name: name, directory: home, arguments: arguments + ["--claim", home]), addresses: [])
    }
    var servers: [LocalServer] = []
    for role in WorkloadLayout.Role.allCases {
      var arguments = try [role.rawValue, "--secure-port", "0"] + kubeconfig(role.rawValue, user: role.user)
      if role == .controllerManager { arguments += Self.controllerArguments(credentials) }
      servers += role.instances.map { server($0, arguments + ["--instance-name", $0]) }
    }
    // One process speaks for many nodes and provisions volumes, which no node's own identity may do.
    let identity = try kubeconfig("simulated-nodes", user: "tern:simulated-nodes", groups: ["system:masters"])
    for process in layout.nodeProcesses {
      let arguments = [
        "node", "--simulated", "\(process.numbers.count)", "--name-prefix", WorkloadLayout.nodePrefix,
        "--first-index", "\(process.numbers.lowerBound)", "--lease-duration",
        "\(nodes.leaseDuration.components.seconds)s",
      ]
      var node = server(process.name, arguments + identity)
      // A node that came back at once would never be seen to fail.
      node.downtimeAfterKill = nodes.leaseDuration + nodes.evictionDelay + .seconds(10)
      servers.append(node)
    }
    self.servers = servers
  }

  private static func controllerArguments(_ credentials: ClusterCredentials) -> [String] {
    let arguments = [
      "--use-service-account-credentials=true", "--root-ca-file", credentials.caFile,
      "--service-account-private-key-file", credentials.accountKeyFile, "--allocate-node-cidrs=true",
      "--cluster-cidr", WorkloadLayout.podRange,
      // At upstream's rate, the pods of a second dead node would wait up to 10 s longer than `eviction-delay`.
      "--node-eviction-rate", "1",
    ]
    // The key of an external CA is kept elsewhere.
    guard access(credentials.caKeyFile, F_OK) == 0 else { return arguments }
    return arguments + [
      "--cluster-signing-cert-file", credentials.caFile, "--cluster-signing-key-file", credentials.caKeyFile,
    ]
  }

  /// The roles without an active instance, and the processes whose nodes are not all ready.
  var unready: [String] {
    let sample = newest.withLock { $0 }
    return WorkloadLayout.Role.allCases.filter { sample?.leaders[$0] == nil }.map(\.rawValue)
      + layout.nodeProcesses.filter { !$0.nodeNames.allSatisfy { sample?.nodes[$0]?.ready == true } }.map(
        \.name)
  }

  var welcome: [String] {
    guard nodes.count > 0 else { return [] }
    let subject = nodes.count == 1 ? "1 simulated node is" : "\(nodes.count) simulated nodes are"
    return [
      "\(subject) ready; pods go through their life cycle there, but no container runs",
      "try: kubectl create deployment web --image=nginx --replicas=3; kubectl get pods -o wide",
    ]
  }

  /// Samples twice a second until the task is cancelled, and less often where a sample takes long. Without
  /// a live view it ends as soon as everything is ready.
  func watch(forLiveView: Bool) -> Task<Void, Never> {
    Task.detached { [self] in
      var probe: APIServerProbe?
      defer { probe?.close() }
      while !Task.isCancelled, forLiveView || !unready.isEmpty {
        if probe?.isOutdated ?? true {
          probe?.close()
          probe = try? APIServerProbe(credentials: credentials)
        }
        let began = ContinuousClock.now
        if let probe {
          let sample = await WorkloadProbe.sample(
            probe, from: apiServers, countsPods: forLiveView, now: .current)
          newest.withLock { $0 = sample }
        }
        let hasResponded = newest.withLock { $0 != nil }
        let pause = hasResponded ? (ContinuousClock.now - began) * (unready.isEmpty ? 10 : 3) : .zero
        try? await Task.sleep(for: min(max(pause, .milliseconds(forLiveView ? 500 : 200)), .seconds(30)))
      }
    }
  }

  func rows(_ servers: ArraySlice<LocalServer>) -> [ServerRow] {
    let sample = newest.withLock { $0 }
    let roles = WorkloadLayout.Role.allCases.flatMap { role in role.instances.map { _ in role } }
    let components = zip(servers, roles).map { server, role in
      var row = ServerRow(
        name: server.name, address: "", process: server.process.state, isReady: sample != nil)
      row.readyState = sample?.leaders[role] == server.name ? "ACTIVE" : "standby"
      return row
    }
    return components
      + zip(servers.dropFirst(roles.count), layout.nodeProcesses).map { server, process in
        let nodes = process.nodeNames.compactMap { sample?.nodes[$0] }
        let ready = nodes.count(where: \.ready)
        let pods = nodes.reduce(0) { $0 + $1.pods }
        let count = process.numbers.count
        let what = count == 1 ? "simulated" : "\(ready) of \(count) simulated nodes ready"
        return ServerRow(
          name: server.name, address: sample == nil ? "" : "\(what), \(pods) \(pods == 1 ? "pod" : "pods")",
          process: server.process.state, isReady: ready == count)
      }
  }
}
