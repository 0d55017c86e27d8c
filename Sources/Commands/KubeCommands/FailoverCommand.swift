import ArgumentParser
import ClusterControl
import CommandSupport
import Glibc
import Host
import MachineFailover
import StoreCommands

/// `tern failover`: the store's test, or with `--machine` that of the whole control plane.
struct FailoverCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "failover", abstract: FailoverArguments.abstract,
    discussion: FailoverArguments.discussion + """


      With --machine, each round takes a whole master of `tern up` away: the Nth member, and the Nth API server, \
      scheduler and managers if there are that many. It kills them, freezes them, or drops their packets to and \
      from all others. It reports the gaps of store writes, API writes, watch events, scheduling and, on real \
      nodes, Service traffic. A gap lasts until every client of that kind has had a success that began after \
      the fault. Then the master is restored, also after Ctrl-C.

      A partition needs root, nft and cgroup v2. Without them, `--mode all` leaves it out and says so.
      """)

  enum Victim: String, CaseIterable, ExpressibleByArgument {
    case leader, each
  }

  @OptionGroup var arguments: FailoverArguments

  @Flag(help: "Take a whole master away, and measure the Kubernetes API too. JSON is then one object.")
  var machine = false

  @Option(
    help:
      "Master to take away: that of the store's leader (the default), or each in turn. Requires --machine.")
  var victim: Victim?

  func validate() throws {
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
    guard machine else { return try await arguments.runForStore() }
    let interruption = MachineRun.Interruption()
    Signals.ignoreBrokenPipes()
    Signals.watch(Signals.pipe([SIGTERM, SIGINT, SIGHUP])) { _ in interruption.request() }
    let selection = arguments.cluster.selection
    // Only after a kill are servers started.
    if geteuid() == 0, [.kill, .all].contains(arguments.mode) {
      try DataOwnership(selection).checkCanStartServers()
    }
    let settings = MachineRun.Settings(
      fault: MachineFault(rawValue: arguments.mode.rawValue), rounds: arguments.rounds,
      takesTurns: victim == .each)
    let report: MachineReport
    do {
      report = try await MachineRun(
        selection, store: arguments.store.access(toLocal: selection), settings: settings,
        interruption: interruption, log: arguments.progress
      ).run()
    } catch {
      throw error as? CommandFailure ?? CommandFailure("\(error)")
    }
    try arguments.output.print(report, text: "\n" + report.text)
    if !report.hasPassed { throw ExitCode.failure }
  }
}
