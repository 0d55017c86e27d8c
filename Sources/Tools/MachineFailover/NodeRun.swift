import APICredentials
import ClusterControl
import Glibc
import Host
import HostNetworking
import KubeClient
import KubeObject
import LocalNodes
package import StoreConfiguration

/// `tern failover --node`: cuts a real node of `tern up` off while requests go to a Service with a pod on it.
///
/// Each round has a namespace and a Service of its own, because it leaves the lost node without a pod.
package struct NodeRun: Sendable {
  /// Two nodes must agree that a third is silent.
  private static let minimumNodes = 3
  /// For the node's Lease to expire and a pod to start. The eviction delay is added.
  private static let timeout = Duration.seconds(90)

  private let nodes: [LocalNode]
  private let plan: AddressPlan
  private let connector: APIConnector
  private let log: @Sendable (String) -> Void

  /// Throws if the cluster is not fit for the test. `log` receives the progress.
  package init(dataDirectory: String, log: @escaping @Sendable (String) -> Void) throws {
    let host = NodeHost(dataDirectory: dataDirectory)
    guard DashboardDirectory(dataDirectory: host.directory).isClusterUp else {
      throw CommandFailure(
        "no cluster of `tern up` is running in \(host.directory). Start it with `sudo tern up --detach`.")
    }
    guard host.isActive else {
      throw CommandFailure(
        "losing a node needs real nodes, and this cluster has simulated ones or none. Stop it, and run "
          + "`sudo tern up --data-dir NEW` with runtime = \"containerd\" in [nodes].", status: .configuration)
    }
    guard geteuid() == 0 else { throw CommandFailure("cutting a node off needs root. Run this with sudo.") }
    let running = host.nodes.filter { $0.runtimeSocket != nil }
    guard running.count >= Self.minimumNodes, let plan = try host.savedPlan() else {
      throw CommandFailure(
        "losing a node needs \(Self.minimumNodes) running nodes, and this cluster has \(running.count). "
          + "Check nodes.count, and start them with `tern up --detach`.", status: .configuration)
    }
    let kubeconfig = ClusterCredentials(directory: host.directory + "/kubernetes").kubeconfigFile
    connector = APIConnector(config: try KubeConfig.load(path: kubeconfig))
    nodes = running
    self.plan = plan
    self.log = log
  }

  /// First starts the servers and nodes that are down, and resumes those that are paused.
  package init(reviving selection: ClusterSelection, log: @escaping @Sendable (String) -> Void) async throws {
    let host = NodeHost(dataDirectory: selection.dataDirectory(of: try selection.load()))
    if host.isActive, geteuid() == 0 {
      let list = try ProcessList(ofRunning: DashboardDirectory(dataDirectory: host.directory))
      let count = list.entries.count { $0.kind == .node }
      if count >= Self.minimumNodes {
        try await list.revive(selection, on: host, log: log)
        _ = await wait(upTo: Self.timeout) { host.nodes.count { $0.runtimeSocket != nil } >= count }
      }
    }
    try self.init(dataDirectory: host.directory, log: log)
  }

  /// If the task is cancelled, the node is restored and the finished rounds are reported.
  package func run(rounds count: Int) async throws -> NodeReport {
    var rounds: [NodeReport.Round] = []
    do {
      while rounds.count < count, !Task.isCancelled {
        log("round \(rounds.count + 1) of \(count)")
        rounds.append(try await loseNode { _ in })
      }
    } catch {
      guard Task.isCancelled else { throw error }
    }
    return NodeReport(rounds: rounds)
  }

  /// One round. `observe` receives its state several times a second while the node is cut off.
  package func loseNode(observe: (NodeReport.Round) -> Void) async throws -> NodeReport.Round {
    let namespace = ProbeNamespace(connector: connector)
    try await waitForNodes(namespace)
    do {
      log("  starting a Service in the namespace \(namespace.name)")
      try await namespace.create()
      let service = try await SpreadService.create(in: namespace, on: nodes.map(\.name))
      let result = try await loseHolder(of: service, observe: observe)
      for line in result.lines { log("  " + line) }
      await cleanUp(namespace)
      return result
    } catch {
      await cleanUp(namespace)
      throw error
    }
  }

  private func waitForNodes(_ namespace: ProbeNamespace) async throws {
    for name in nodes.map(\.name) {
      try await retry("run a pod on \(name)") {
        let node = try await namespace.request("GET", "/api/v1/nodes/\(name)")
        guard node.holds("Ready"), node.labels[NodeSilence.label] == nil,
          node.array(at: "spec", "taints").isEmpty
        else {
          throw CommandFailure("it is not ready, silent or tainted. See `kubectl describe node \(name)`.")
        }
      }
    }
  }

  private func loseHolder(
    of service: SpreadService, observe: (NodeReport.Round) -> Void
  ) async throws -> NodeReport.Round {
    guard let victim = nodes.first(where: { $0.name == service.holder }),
      let survivor = nodes.first(where: { $0.name != service.holder })
    else { throw CommandFailure("\(service.holder) has the Service's address, but is no node of `tern up`") }
    let streams: [NodeReport.Kind: RequestStream] = [
      .traffic: RequestStream(host: plan.primary.node(survivor.number).text, port: service.nodePort),
      .address: RequestStream(host: service.address, port: 80),
    ]
    for stream in streams.values { try await stream.waitForResponses(ofPods: service.replicas) }
    var client = try connector.client()
    defer { client.close() }
    client.timeout = .seconds(2)
    let partition = try NodePartition(of: victim)
    defer { partition.end() }
    let senders = streams.values.map { stream in Task { await stream.run() } }
    defer { for sender in senders { sender.cancel() } }
    // The fault should not always come at the same point between two pings.
    try await Task.sleep(for: .milliseconds(Int.random(in: 300...600)))

    var result = NodeReport.Round(node: victim.name, began: CurrentTime.rfc3339())
    let start = Clocks.uptime
    for stream in streams.values { stream.faultBegan(at: start) }
    try partition.begin()
    log("  cut off \(victim.name), which holds \(service.address)")
    var pods = ProbeMeasurement()
    while !result.hasRecovered, Clocks.uptime - start < Self.timeout + service.evictionDelay {
      try await Task.sleep(for: .milliseconds(200))
      do {
        if pods.gap == nil, try await service.hasLeftHolder(client) {
          pods.gap = Milliseconds.of(Clocks.uptime - start)
        }
      } catch {
        pods.lastError = error.explanation
      }
      result.probes = streams.mapValues { ProbeMeasurement($0.meter) }
      result.probes[.pods] = pods
      observe(result)
    }
    return result
  }

  /// A cancelled task only begins the deletion, which the cluster completes.
  private func cleanUp(_ namespace: ProbeNamespace) async {
    do {
      try await namespace.delete()
    } catch {
      guard Task.isCancelled else { return log("warning: \(error)") }
      // A task of its own is not cancelled.
      _ = await Task { try? await namespace.request("DELETE", "/api/v1/namespaces/\(namespace.name)") }.value
    }
  }
}
