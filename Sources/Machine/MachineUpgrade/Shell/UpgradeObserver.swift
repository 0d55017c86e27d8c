internal import Host
internal import KubeClient
internal import KubeObject
internal import KubeSchema
internal import KubeTypes
internal import MachineMembership
package import MachineState

/// Reads the state of machines from the API, and from each master's own servers.
package struct UpgradeObserver: Sendable {
  let machine: Machine
  let masters: [ClusterSettings.Master]

  package init(machine: Machine, masters: [ClusterSettings.Master]) {
    (self.machine, self.masters) = (machine, masters)
  }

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
      let state = try await MemberProbe.take(master, from: machine).health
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
    if let master = masters.first(where: { $0.name == name }) {
      found.master = try await MemberProbe.take(master, from: machine).health
    }
    return found
  }

  private static func observation(of node: JSONValue) -> UpgradeFacts {
    UpgradeFacts(
      name: node.name, report: UpgradeAnnotations(node: node),
      isReady: Node(node).isReady)
  }
}
