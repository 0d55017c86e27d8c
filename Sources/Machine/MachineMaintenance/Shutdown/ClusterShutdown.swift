internal import Host
internal import KubeClient
internal import KubeObject
internal import KubeTypes
internal import Logging
package import MachineState
internal import MachineUpgrade

/// `tern shutdown`: asks all machines to switch themselves off, and shows how far they are.
///
/// It takes no lock and refuses nothing, because a battery does not wait. The machines keep the order by themselves, so
/// once they have their requests, neither the end of this command nor the loss of the quorum stops them.
package struct ClusterShutdown {
  /// It outlasts an election on busy machines. Giving up too early would leave all others running.
  private static let apiPatience = Duration.seconds(20)
  /// For the machines to respond. One that responds later is still asked, while the masters are on.
  private static let patience = Duration.seconds(10)
  private static let pause = Duration.milliseconds(300)

  private let machine: Machine
  private let end: ContinuousClock.Instant
  private var plan: ShutdownPlan
  private var hasSeenNodes = false
  private var switchesOwnMachineOff = false
  package private(set) var report = ShutdownReport()

  /// After `timeout`, machines go off although their pods still run.
  package init(on machine: Machine, timeout: Duration) {
    self.machine = machine
    end = .now + timeout
    let masters = (try? ClusterSettings.load(machine.layout).masters.map(\.name)) ?? []
    plan = ShutdownPlan(
      masters: Set(masters + [machine.configuration.name]),
      reportRequest: UpgradeAnnotations.newID(),
      knownBoots: MachinePower.bootID.map { [machine.configuration.name: $0] } ?? [:])
  }

  /// Finds out which machines would go off.
  package mutating func check() async {
    await useAPI { try await $0.survey(holdsPods: false, $1) }
    report.conclude(isDryRun: true)
  }

  /// Returns when all machines that respond have stopped their pods. Call `finish` once the report is printed.
  package mutating func run() async {
    await useAPI { shutdown, client in
      try await shutdown.survey(holdsPods: true, client)
      try await shutdown.follow(client)
    }
    if let index = report.machines.firstIndex(where: { $0.name == machine.configuration.name }),
      ![.stopping, .stopped].contains(report.machines[index].state)
    {
      (report.machines[index].state, switchesOwnMachineOff) = (.stopping, true)
    }
    // The masters may well be off by now.
    if report.machines.allSatisfy({ $0.state == .stopping || $0.state == .stopped }), hasSeenNodes {
      report.apiFailure = nil
    }
    report.conclude(isDryRun: false)
  }

  /// Switches this machine off, unless its service has accepted the request.
  package func finish() async throws {
    guard switchesOwnMachineOff else { return }
    StandardError.print("Switching this machine off without its service")
    var power = MachinePower(logger: machine.logger)
    await power.withdrawPromise(within: end - ContinuousClock.now)
    try await power.stopPods(until: end)
    do { try await power.powerOff() } catch {
      await power.resume()
      throw CommandFailure("\(error). To start this machine's pods again, run `systemctl restart tern`.")
    }
  }

  private mutating func useAPI(_ body: (inout ClusterShutdown, KubeClient) async throws -> Void) async {
    let machine = machine
    do {
      try await machine.withAPI { client in
        var client = client
        (client.timeout, client.waitsToRetry) = (.seconds(5), false)
        try await body(&self, client)
      }
    } catch {
      report.apiFailure = error.explanation
    }
    report.machines = plan.entries
  }

  /// Throws when the API has failed for `apiPatience`.
  private mutating func look(_ client: KubeClient) async throws {
    let deadline = ContinuousClock.now + Self.apiPatience
    while true {
      do {
        plan.observe(try await client.machineNodes())
        return hasSeenNodes = true
      } catch {
        guard ContinuousClock.now < deadline else { throw error }
      }
      try await Task.sleep(for: Self.pause)
    }
  }

  private mutating func survey(holdsPods: Bool, _ client: KubeClient) async throws {
    StandardError.print("Asking the machines")
    try await look(client)
    let deadline = ContinuousClock.now + Self.patience
    var unsent = plan.announcements(holdsPods: holdsPods)
    let count = unsent.count
    var failure: String?
    repeat {
      (unsent, failure) = await Self.send(unsent, client)
      try await Task.sleep(for: Self.pause)
      try await look(client)
    } while (!unsent.isEmpty || plan.awaitsResponses) && ContinuousClock.now < deadline
    if let failure, unsent.count == count { throw CommandFailure(failure) }
  }

  private mutating func follow(_ client: KubeClient) async throws {
    var shown: [String: ShutdownReport.State] = [:]
    repeat {
      let seconds = max(Int((end - .now).components.seconds), PowerRequest.powerOffSeconds.lowerBound)
      // A master waits only for the nodes whose requests it sees.
      for turn in PowerRequest.Turn.allCases {
        _ = await Self.send(plan.requests(in: turn, seconds: seconds), client)
      }
      try await Task.sleep(for: Self.pause)
      try await look(client)
      for entry in plan.entries where shown.updateValue(entry.state, forKey: entry.name) != entry.state {
        if entry.state == .stopping { StandardError.print("\(entry.name) has accepted the request") }
        if entry.state == .stopped { StandardError.print("\(entry.name) has stopped its pods") }
      }
    } while !plan.isFinished && ContinuousClock.now < end
  }

  /// Sends them all at once. Returns those that have failed, and the reason of one.
  private static func send(_ writes: [ShutdownPlan.Write], _ client: KubeClient) async
    -> ([ShutdownPlan.Write], String?)
  {
    await withTaskGroup(of: (ShutdownPlan.Write, String)?.self) { group in
      for write in writes {
        group.addTask {
          do { try await client.annotate(node: write.name, write.annotations) } catch {
            return (write, error.explanation)
          }
          return nil
        }
      }
      var (failed, reason) = ([ShutdownPlan.Write](), String?.none)
      for await case (let write, let cause)? in group { (failed, reason) = (failed + [write], cause) }
      return (failed, reason)
    }
  }
}
