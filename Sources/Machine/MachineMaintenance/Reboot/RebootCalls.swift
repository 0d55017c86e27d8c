internal import EtcdClient
internal import Host
internal import HostNetworking
internal import KubeClient
internal import KubeObject
internal import KubeTypes
internal import MachineMembership
internal import MachineState
internal import MachineUpgrade

/// The requests of a round of reboots to the API, the store and the masters' own servers.
struct RebootCalls {
  /// Between two report requests to a machine. A ticket is never much older.
  private static let askingInterval = Duration.seconds(5)

  /// The master that runs the round.
  let machine: Machine
  let client: KubeClient
  let store: EtcdClient

  var rounds: RoundStore { RoundStore(client: store) }

  static func connect<Value>(from machine: Machine, _ body: (RebootCalls) async throws -> Value) async throws
    -> Value
  {
    try await machine.withAPI { client in
      try await machine.withStore { try await body(RebootCalls(machine: machine, client: client, store: $0)) }
    }
  }

  func observe() async throws -> RebootFacts {
    let masters = try await MembershipView.observe(from: machine)
    return RebootFacts(nodes: try await client.machineNodes(), masters: masters)
  }

  /// Asks these machines for reports, and looks until `judge` finds no problem that may pass, or the time is up.
  func survey(
    _ names: [String], for limit: Duration, judge: (RebootFacts) -> [RebootFacts.Problem]
  ) async throws -> (facts: RebootFacts, problems: [RebootFacts.Problem]) {
    let start = ContinuousClock.now
    let deadline = start + limit
    var (asked, nextRequest, shown) = ([String](), start, Set<String>())
    while true {
      do {
        if ContinuousClock.now >= nextRequest {
          let request = UpgradeAnnotations.newID()
          asked = asked.suffix(2) + [request]
          for name in names { try await ask(name, request) }
          nextRequest = .now + Self.askingInterval
        }
        try await Task.sleep(for: .milliseconds(500))
        var facts = try await observe()
        facts.asked = Set(asked)
        let problems = judge(facts)
        if !problems.contains(where: \.mayPass) || ContinuousClock.now >= deadline {
          return (facts, problems)
        }
        guard ContinuousClock.now - start > Self.askingInterval else { continue }
        for line in problems.map({ "  \($0.machine): \($0.message)" }) where shown.insert(line).inserted {
          StandardError.print(line)
        }
      } catch {
        guard ContinuousClock.now < deadline else {
          throw CommandFailure("cannot use the API: \(error.explanation). See `tern doctor`.")
        }
        try await Task.sleep(for: .milliseconds(500))
      }
    }
  }

  private func ask(_ name: String, _ request: String) async throws {
    do {
      try await client.annotate(node: name, UpgradeAnnotations.requestingReport(request))
    } catch let status as APIStatus where status.isNotFound {
      // The facts will show that it has no Node.
    }
  }

  /// Brings a machine that works back to the use that it had before its drain.
  func restore(_ entry: RebootRound.Entry, by deadline: DrainDeadline) async throws {
    guard let use = entry.use else { return }
    let master = try await Retry.run("the store", timeout: deadline.remaining) {
      try await MasterDrain(of: entry.name, on: machine, store: store)
    }
    try await Undrain(node: NodeDrain(name: entry.name, client: client), master: master).run(
      to: use, by: deadline)
  }
}
