internal import KubeClient
internal import KubeObject
internal import KubeSchema
internal import Logging
package import MachineState
internal import Timing

/// A machine's part in `tern upgrade`: it keeps the `UpgradeAnnotations` on its Node, and restarts when that asks for it.
/// It also passes the Node to the `PowerAgent`. At rest it only holds one watch.
package struct UpgradeAgent {
  private static let backoff = Backoff(initial: .milliseconds(200), maximum: .seconds(5))

  private let machine: Machine
  private let version: String
  private let start = UpgradeAnnotations.newID()
  private var program = InstalledProgram()
  private var power: PowerAgent
  private var failures = 0

  /// Runs until the task is cancelled or it has called `restart`. `version` is what `tern --version` prints.
  package static func run(_ machine: Machine, version: String, restart: @escaping @Sendable () -> Void) async
  {
    var agent = UpgradeAgent(machine: machine, version: version)
    // A UPS may call `tern shutdown` just after a master has lost power, and that waits only 10 s for a node's report.
    // A master's client monitors the servers anyway.
    let pingAfter: Duration? = machine.isMaster ? nil : .seconds(3)
    while !Task.isCancelled {
      do {
        if try await machine.withAPI(pingAfter: pingAfter, { try await agent.watch($0) }) {
          return restart()
        }
      } catch {
        // Some failures are part of each start, while the API server or the node's certificate is not there yet.
        machine.logger.log(
          level: agent.failures == 15 ? .warning : .debug,
          "cannot report this machine's version on its Node, and will try again: \(error.explanation)")
      }
      agent.failures += 1
      try? await Task.sleep(for: backoff.delay(afterFailures: agent.failures))
    }
  }

  private init(machine: Machine, version: String) {
    (self.machine, self.version) = (machine, version)
    power = PowerAgent(machine: machine)
  }

  /// Returns true if the machine is to restart, and false when the server has ended the watch.
  private mutating func watch(_ client: KubeClient) async throws -> Bool {
    if try await power.resume(client) == .restart { return true }
    let name = machine.configuration.name
    let path = RequestText.path(.nodes, namespace: "", name: name)
    let events = try await client.stream(
      RequestText.path(.nodes, namespace: ""),
      query: ListOptions(fieldSelector: "metadata.name=" + name).query + [("watch", "true")],
      accept: "application/json")
    // An event may be old by now, and its request withdrawn, so it only prompts a read.
    while true {
      if power.needsReview {
        try await Task.sleep(for: Self.backoff.initial * 2)
      } else if try await events.next() == nil {
        return false
      }
      let installed = await program.version()
      let node = try await client.raw("GET", path).json()
      // This comes first, so a response to a report request without it is that of an earlier release.
      if try await power.follow(node, isProgramIntact: installed != nil, client) == .restart { return true }
      switch UpgradeAnnotations(node: node).reaction(running: version, installed: installed, start: start) {
      case .restart:
        machine.logger.notice("restarting, as `tern upgrade` has asked")
        return true
      case .annotate(let values): try await client.annotate(node: name, values)
      case nil: break
      }
      failures = 0
      // This bounds the rate if two machines have one name, and overwrite each other's reports.
      try await Task.sleep(for: Self.backoff.initial)
    }
  }
}
