import ArgumentParser
import ClusterControl
import CommandSupport
import FailoverTest
import Glibc
import Host
import MachineFailover
import StoreCommands
import StoreConfiguration

/// `tern failover`: the store's test, that of the control plane (`--machine`), or that of a node (`--node`).
struct FailoverCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "failover", abstract: FailoverArguments.abstract,
    discussion: FailoverArguments.discussion + """


      With --machine, each round takes a whole master of `tern up` away: the Nth member and API server, and the Nth \
      scheduler and managers if there are that many. A leader without an API server hands over first. The test \
      kills them, freezes them, or drops their packets to and \
      from all others. It reports the gaps of store writes, API writes, watch events, scheduling and, on real \
      nodes, Service traffic. A gap lasts until every client of that kind has had a success that began after \
      the fault. Then the master is restored, also after Ctrl-C.

      A partition needs root, nft and cgroup v2. Without them, `--mode all` leaves it out and says so.

      With --node, each round starts a LoadBalancer Service with a pod on each node, and cuts the node that holds \
      its address off the network. It reports the failed requests, and the times until the traffic, the address \
      and the pods have moved. Then the node is restored, also after Ctrl-C. It needs root and three real nodes, \
      and exits with 1 if something did not move.
      """)

  enum Victim: String, CaseIterable, ExpressibleByArgument {
    case leader, each
  }

  @OptionGroup var arguments: FailoverArguments

  @Flag(help: "Take a whole master away, and measure the Kubernetes API too. JSON is then one object.")
  var machine = false

  @Flag(help: "Cut a real node off, and measure requests to a Service. JSON is then one object.")
  var node = false

  @Option(
    help:
      "Master to take away: that of the store's leader (the default), or each in turn. Requires --machine.")
  var victim: Victim?

  func validate() throws {
    if node {
      guard !machine, victim == nil, arguments.mode == .all, !arguments.hasStoreFlags else {
        throw ValidationError(
          "--machine, --victim, --mode, --peer-etcd, --only-etcd, --etcd and --save-logs do not apply to --node"
        )
      }
      return
    }
    guard machine else {
      guard victim == nil else { throw ValidationError("--victim requires --machine") }
      return try arguments.validateForStore()
    }
    guard !arguments.hasStoreFlags else {
      throw ValidationError(
        "--mode term, --peer-etcd, --only-etcd, --etcd and --save-logs do not apply to --machine")
    }
  }

  func run() async throws {
    if node { return try await runForNode() }
    guard machine else { return try await arguments.runForStore() }
    let interruption = Interruption()
    let selection = arguments.cluster.selection
    // Only after a kill are servers started.
    if geteuid() == 0, [.kill, .all].contains(arguments.mode) {
      try DataOwnership(selection).checkCanStartServers()
    }
    let settings = MachineRun.Settings(
      fault: MachineFault(rawValue: arguments.mode.rawValue), rounds: arguments.rounds ?? 1,
      takesTurns: victim == .each)
    let report: MachineReport
    do {
      report = try await MachineRun(
        selection, store: arguments.access(to: selection), settings: settings,
        interruption: interruption, log: arguments.progress
      ).run()
    } catch {
      throw error as? CommandFailure ?? CommandFailure("\(error)")
    }
    try arguments.output.print(report, text: "\n" + report.text)
    if !report.hasPassed { throw ExitCode.failure }
  }

  private func runForNode() async throws {
    let selection = arguments.cluster.selection
    let (rounds, log) = (arguments.rounds ?? FailoverArguments.defaultRounds, arguments.progress)
    let task = Task { try await NodeRun(reviving: selection, log: log).run(rounds: rounds) }
    // The first round takes far longer than this to reach its fault.
    _ = Interruption { task.cancel() }
    let report: NodeReport
    do {
      report = try await task.value
    } catch {
      throw error as? CommandFailure ?? CommandFailure("\(error)")
    }
    try arguments.output.print(report, text: "\n" + report.text)
    if !report.hasPassed { throw ExitCode.failure }
  }
}
