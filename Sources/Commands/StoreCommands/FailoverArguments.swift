package import ArgumentParser
package import CommandSupport
package import EtcdClient
import FailoverTest
import Host
package import StoreConfiguration

/// The flags of `tern failover` that `tern-store` has too, and the test of the store.
package struct FailoverArguments: ParsableArguments {
  package static let defaultRounds = 5
  package static let abstract = "Kill the leader repeatedly while clients write, and measure write downtime."
  package static let discussion = """
    The cluster must be running on this machine (\(ProgramName.quoting("up --detach"))). Six clients that know all members \
    write continuously. Each round kills (SIGKILL), freezes (SIGSTOP) or terminates (SIGTERM) the leader, \
    waits for a new leader and the first successful write, and then restores the old leader. At the end \
    every acknowledged write is verified.

    It first starts the members that are down, and resumes those that are paused. After Ctrl-C, Ctrl-Z or a closed \
    terminal it restores the leader and reports the rounds so far. If members are on other hosts, only --mode stop \
    works: it makes this host's member the leader before each round.

    After SIGKILL or SIGSTOP, the gap is the time until a write that began after the fault is \
    acknowledged. Around SIGTERM, it is the longest interval without an acknowledgement. Tern's members \
    report when they suspected the leader and elected another. etcd's are polled every 2 ms for that.

    Exits with 1 if an acknowledged write was lost or reordered, or if writes did not resume in a round.
    """

  package enum Mode: String, CaseIterable, ExpressibleByArgument {
    case kill, stop, term, partition, all

    var faults: [Fault] {
      switch self {
      case .kill: [.kill]
      case .stop: [.stop]
      case .term: [.term]
      case .partition: []
      case .all: Fault.allCases
      }
    }
  }

  @OptionGroup package var cluster: ClusterOptions
  @OptionGroup var store: StoreOptions

  @Option(
    help: ArgumentHelp(
      "Number of rounds for each kind of fault. (default: 5, or 1 with `tern failover --machine`)",
      valueName: "count"))
  package var rounds: Int?

  @Option(
    help: """
      Fault to inject: kill (SIGKILL), stop (SIGSTOP), term (SIGTERM), or all three. `tern failover --machine` \
      has partition in place of term.
      """)
  package var mode = Mode.all

  @Flag(help: "Also test a three-member etcd cluster with default settings, for comparison.")
  var peerEtcd = false

  @Flag(help: "Test only the etcd cluster.")
  var onlyEtcd = false

  @Option(
    help: ArgumentHelp(
      "The etcd executable to compare with. Defaults to the one in PATH.", valueName: "file"),
    completion: .file())
  var etcd: String?

  @Option(
    help: ArgumentHelp(
      "Save each member's log of the test to a file in this directory.", valueName: "directory"),
    completion: .directory)
  var saveLogs: String?

  @Option(
    name: .shortAndLong,
    help: ArgumentHelp("Output format. JSON is one array on standard output.", valueName: "format"))
  package var output = OutputFormat.text

  package init() {}

  /// Whether a flag is given that only the store's test has.
  package var hasStoreFlags: Bool { mode == .term || peerEtcd || onlyEtcd || etcd != nil || saveLogs != nil }

  package var progress: @Sendable (String) -> Void { output.progress }

  package func validate() throws {
    guard rounds ?? 1 > 0 else { throw ValidationError("--rounds must be at least 1") }
  }

  package func validateForStore() throws {
    guard mode != .partition else {
      throw ValidationError("--mode partition requires `tern failover --machine`")
    }
  }

  package func access(to selection: ClusterSelection) throws -> StoreAccess {
    try store.access(toMembersOf: selection)
  }

  package func runForStore() async throws {
    if peerEtcd { _ = try EtcdTarget.locate(etcd) }
    let interruption = Interruption()
    let run = FailoverRun(
      faults: mode.faults, rounds: rounds ?? Self.defaultRounds, logDirectory: saveLogs,
      interruption: interruption, log: progress)
    var reports: [FailoverReport] = []
    do {
      if !onlyEtcd {
        let selection = try cluster.clientSelection()
        reports.append(try await run.testTern(selection, store: access(to: selection)))
      }
      if peerEtcd || onlyEtcd, !interruption.isRequested {
        if !onlyEtcd { progress("") }
        reports.append(try await run.testEtcd(executable: etcd))
      }
    } catch {
      throw error as? CommandFailure ?? CommandFailure("\(error)")
    }
    try output.print(reports, text: "\n" + FailoverText.render(reports))
    if !onlyEtcd, reports.first?.hasPassed == false { throw ExitCode.failure }
  }
}
