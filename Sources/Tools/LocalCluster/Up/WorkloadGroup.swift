import APICredentials
import ClusterControl
import ComponentHost
import Console
import Glibc
import Host
import KubeClient
import KubeMonitor
import KubeObject
import LocalMasters
import LocalNodes
import StoreAdministration
import StoreConfiguration
import Synchronization

/// The schedulers, controller managers and nodes of `tern up`: the processes, and what the API says of them.
final class WorkloadGroup: Sendable {
  /// The instances of each role, followed by the node processes.
  let servers: [LocalServer]
  private let nodes: NodeConfiguration
  private let layout: WorkloadLayout
  private let runtime: NodeRuntime
  private let apiServers: [Address]
  private let credentials: ClusterCredentials
  private let metrics: WorkloadMetrics
  private let startTime = Timestamp.now()
  private let newest = Mutex<WorkloadSample?>(nil)

  /// Creates the components' and the nodes' credentials where they are missing. The CA must exist.
  init(
    _ nodes: NodeConfiguration, runtime: NodeRuntime, api: Address, apiServers: APIServerLayout,
    directory: String
  ) throws {
    self.nodes = nodes
    self.runtime = runtime
    layout = WorkloadLayout(nodes, withRealNodes: runtime.plan != nil)
    self.apiServers = apiServers.listening
    credentials = ClusterCredentials(directory: directory + "/kubernetes")
    metrics = WorkloadMetrics(runtime.plan)
    let factory = WorkloadServers(
      nodes: nodes, api: api, credentials: credentials, directory: directory, metrics: metrics)
    let components = try layout.roles.flatMap { try factory.instances(of: $0, plan: runtime.plan) }
    switch runtime {
    case .simulated:
      servers = try components + factory.simulatedNodes(layout.nodeProcesses)
    case .containerd(let host, let plan):
      servers = try components + factory.realNodes(on: host, plan: plan, apiServers: apiServers.advertised)
    }
  }

  /// Real nodes start only when the simulated ones of an earlier run, which have the same names, are gone.
  var canStart: Bool { runtime.plan == nil || access(credentials.simulatedNodesFile, F_OK) != 0 }

  /// The real node that a server runs, if it may boot before the API is ready.
  func earlyNode(of server: LocalServer) -> LocalNode? {
    guard case .containerd(let host, _) = runtime, canStart else { return nil }
    return server.nodes.map { host.node($0.lowerBound) }
  }

  /// The roles without an active instance, and the processes whose nodes are not all ready.
  var unready: [String] {
    let sample = newest.withLock { $0 }
    func isReady(_ node: String) -> Bool {
      // A real node takes a while to boot, and until then its status is that of the last run.
      let isHeard = runtime.plan == nil || sample?.heartbeats[node].map { $0 > startTime } == true
      // Another network plugin can only be installed once the cluster is up.
      return isHeard
        && (sample?.nodes[node]?.ready == true || (runtime.plan != nil && nodes.networkMode == .external))
    }
    return layout.roles.filter { sample?.leaders[$0] == nil }.map(\.rawValue)
      + layout.nodeProcesses.filter { !$0.nodeNames.allSatisfy(isReady) }.map(\.name)
  }

  /// One step for each role that has an active instance, and two for each node: to register and to get ready.
  var progress: Int {
    newest.withLock { sample in
      sample.map { $0.leaders.count + $0.nodes.count + $0.nodes.values.count(where: \.ready) } ?? 0
    }
  }

  var welcome: Welcome {
    guard nodes.count > 0 else { return Welcome() }
    switch runtime {
    case .simulated(let reason):
      let subject = nodes.count == 1 ? "1 simulated node is" : "\(nodes.count) simulated nodes are"
      let listPods = ShellCommand(["kubectl", "get", "pods", "-o", "wide"])
      return Welcome(
        events: ["\(subject) ready; pods go through their life cycle there, but no container runs"],
        hints: (reason.map { [Hint.note("the nodes are simulated because \($0)")] } ?? [])
          + [.command(ShellCommand(Self.deployment(of: "nginx"), then: listPods))])
    case .containerd(_, let plan):
      let subject = nodes.count == 1 ? "1 node is" : "\(nodes.count) nodes are"
      let state = nodes.networkMode == .external ? "left to your network plugin" : "ready"
      return Welcome(
        events: [
          "\(subject) \(state) in \(plan.list(\.nodes)); pods are in \(plan.list(\.pods)), "
            + "Services in \(plan.list(\.services))"
        ], hints: [.command(Self.deployment(of: "localhost/tern-demo"))])
    }
  }

  private static func deployment(of image: String) -> ShellCommand {
    ShellCommand(["kubectl", "create", "deployment", "web", "--image=\(image)", "--replicas=3"])
  }

  /// Samples twice a second until the task is cancelled, and less often where a sample takes long. Without
  /// a live view it ends as soon as everything is ready.
  func watch(forLiveView: Bool, _ pace: PollPace) -> Task<Void, Never> {
    Task.detached { [self] in
      var probe: APIServerProbe?
      var hasPublished = false
      defer { probe?.close() }
      while !Task.isCancelled, forLiveView || !unready.isEmpty {
        if probe?.isOutdated ?? true {
          probe?.close()
          probe = try? APIServerProbe(credentials: credentials)
        }
        let began = ContinuousClock.now
        if let probe {
          if !canStart { await removeSimulatedNodes(probe) }
          let sample = await WorkloadProbe.sample(
            probe, from: apiServers, countsPods: forLiveView, readsHeartbeats: runtime.plan != nil,
            now: .now())
          if sample != nil, !hasPublished {
            hasPublished = (try? await metrics.publish(kubeconfig: credentials.kubeconfigFile)) != nil
          }
          newest.withLock { $0 = sample }
        }
        let hasResponded = newest.withLock { $0 != nil }
        // Real nodes are few, so a slow sample of them has only waited for a core, and was no burden.
        let factor = unready.isEmpty ? 10 : runtime.plan == nil ? 3 : 0
        let pause = hasResponded ? (ContinuousClock.now - began) * factor : .zero
        let least = pace.pause(
          usual: .milliseconds(forLiveView ? 500 : 200), isReady: !hasResponded || unready.isEmpty)
        try? await Task.sleep(for: min(max(pause, least), .seconds(30)))
      }
    }
  }

  private func removeSimulatedNodes(_ probe: APIServerProbe) async {
    for address in apiServers where !canStart {
      do {
        try await probe.delete("/api/v1/nodes?labelSelector=tern.dev%2Fsimulated%3Dtrue", at: address)
        try await probe.delete("/apis/storage.k8s.io/v1/storageclasses/simulated", at: address)
        unlink(credentials.simulatedNodesFile)
      } catch {
        continue
      }
    }
  }

  func rows(_ servers: ArraySlice<LocalServer>) -> [ServerRow] {
    let sample = newest.withLock { $0 }
    let roles = layout.roles.flatMap { role in role.instances.map { _ in role } }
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
        let single = runtime.plan?.primary.node(process.numbers.lowerBound).text ?? "simulated"
        let what = count == 1 ? single : "\(ready) of \(count) simulated nodes ready"
        return ServerRow(
          name: server.name, address: sample == nil ? "" : "\(what), \(pods) \(pods == 1 ? "pod" : "pods")",
          process: server.process.state, isReady: ready == count)
      }
  }
}
