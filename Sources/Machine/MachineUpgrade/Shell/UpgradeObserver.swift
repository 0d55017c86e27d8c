internal import EtcdAPI
internal import EtcdClient
internal import FoundationEssentials
internal import Host
internal import KubeClient
internal import KubeObject
internal import KubeSchema
internal import KubeTypes
package import MachineState
internal import NIOCore
internal import NIOPosix
internal import StoreAdministration

/// Reads the state of machines from the API, and from each master's own servers.
package struct UpgradeObserver: Sendable {
  private static let timeoutSeconds: Int64 = 5

  let machine: Machine
  let masters: [ClusterSettings.Master]

  package init(machine: Machine, masters: [ClusterSettings.Master]) {
    (self.machine, self.masters) = (machine, masters)
  }

  /// Returns what is wrong with the master's member or API server, if anything.
  package func problem(of master: ClusterSettings.Master) async -> String? { await observe(master).problem }

  /// Waits until this machine's service, which has just started, reports and all of its roles work.
  package func waitForOwnStart(timeout: Duration) async throws {
    let deadline = ContinuousClock.now + timeout
    var restart = MachineRestart(ending: "")
    var missing = "tern.service has not reported on its Node"
    repeat {
      try await Task.sleep(for: .milliseconds(500))
      do {
        let found = try await machine.withAPI { try await one(machine.configuration.name, $0) }
        guard found.report.start != nil else { continue }
        guard case .wait(let reason) = restart.next(found) else { return }
        missing = reason
      } catch {
        missing = "its state cannot be read: \(error.explanation)"
      }
    } while ContinuousClock.now < deadline
    throw CommandFailure("this machine has not come back within \(timeout.components.seconds) s: \(missing)")
  }

  /// What the Nodes alone say. Simulated ones are no machines.
  func nodes(_ client: KubeClient) async throws -> [UpgradeFacts] {
    let list = try await client.raw("GET", RequestText.path(.nodes, namespace: ""))
    return try list.json().array(at: "items").filter { !$0.isSimulatedNode }.map(Self.observation)
  }

  /// Without their Leases.
  func all(_ client: KubeClient) async throws -> [UpgradeFacts] {
    var found = try await nodes(client)
    for master in masters {
      let state = await observe(master)
      if let index = found.firstIndex(where: { $0.name == master.name }) {
        found[index].master = state
      } else {
        found.append(UpgradeFacts(name: master.name, master: state))
      }
    }
    return found
  }

  /// The Lease is read after the Node, as `MachineRestart` needs it.
  func one(_ name: String, _ client: KubeClient) async throws -> UpgradeFacts {
    var found = Self.observation(
      of: try await client.raw("GET", RequestText.path(.nodes, namespace: "", name: name)).json())
    // It is still on its way down.
    guard found.report.restartRequest != found.report.start else { return found }
    let lease = try await client.raw(
      "GET", RequestText.path(.leases, namespace: "kube-node-lease", name: name))
    found.leaseRenewal = try lease.json().string(at: "spec", "renewTime")
    if let master = masters.first(where: { $0.name == name }) { found.master = await observe(master) }
    return found
  }

  private static func observation(of node: JSONValue) -> UpgradeFacts {
    UpgradeFacts(
      name: node.name, report: UpgradeAnnotations(node: node),
      isReady: Node(node).status.conditions.contains { $0.type == "Ready" && $0.status == .true })
  }

  private func observe(_ master: ClusterSettings.Master) async -> UpgradeFacts.Master {
    var state = UpgradeFacts.Master()
    do {
      let status = try await status(of: master)
      state.isLeader = status.leader == status.header.memberID
      state.memberProblem = status.isLearner ? "it is still a learner" : status.errors.first
    } catch {
      state.memberProblem = "\(error)"
    }
    do { try await checkAPIServer(of: master) } catch {
      state.apiServerProblem = error.explanation.split(separator: "\n")
        .filter { !$0.hasPrefix("[+]") }.joined(separator: "; ")
      if (try? ClusterSettings.load(machine.layout))?.drains[master.name] != nil {
        state.apiServerProblem = "the master is drained until `tern undrain \(master.name)`"
      }
    }
    return state
  }

  /// Throws unless the member serves a linearizable read.
  private func status(of master: ClusterSettings.Master) async throws -> Etcdserverpb_StatusResponse {
    try await ClusterSurvey.withClient(machine.store(on: [master]), .seconds(Self.timeoutSeconds)) {
      client throws(CallFailure) in
      _ = try await client.get(Data(SettingsStore.key.utf8))
      return try await client.status()
    }.get()
  }

  /// Throws unless it is ready.
  private func checkAPIServer(of master: ClusterSettings.Master) async throws {
    // `Machine.kubeconfig` needs the settings, which a master that is being adopted does not have yet.
    var config = try KubeConfig.load(path: machine.layout.adminKubeconfig)
    (config.servers, config.usesEnvironmentProxy) = ([master.apiServer], false)
    var client = try KubeClient(config, group: MultiThreadedEventLoopGroup.singleton)
    defer { client.close() }
    (client.timeout, client.waitsToRetry) = (.seconds(Self.timeoutSeconds), false)
    _ = try await client.raw("GET", "/readyz")
  }
}
