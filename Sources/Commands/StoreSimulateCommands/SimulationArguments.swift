package import ArgumentParser
package import CommandSupport
import Glibc
import Host
import PlantedBugs
import SimulationRunner
import StoreSimulator

/// The flags of `simulate`, and the simulation of the store that they describe.
package struct SimulationArguments: ParsableArguments {
  package static let abstract =
    "Run clusters in a deterministic simulation with faults, and check invariants."

  package static let discussion = """
    Each seed is one simulation. Members run the real Raft, WAL, keyspace, peer protocol and gRPC services, \
    with clients, watchers and administrators, on a simulated network, clock and disk. The seed determines \
    the faults and everything else that happens, so `tern simulate --seed N` reproduces a failure.

    A run has two phases. While faults are injected, no safety invariant may be violated. After they end, \
    a majority must serve requests again within five election timeouts. Finally the history that the \
    clients observed is checked.

    Exits with 1 if an invariant was violated.

    \(DurationArgument.help)
    """

  @Option(help: "Run only this seed, and print its trace if it fails.")
  package var seed: UInt64?

  @Option(help: ArgumentHelp("Number of seeds to run, starting at --first.", valueName: "count"))
  package var seeds: UInt64 = 100

  @Option(help: ArgumentHelp("First seed to run.", valueName: "seed"))
  package var first: UInt64 = 1

  @Option(help: ArgumentHelp("Start no new seeds after this much real time.", valueName: "duration"))
  package var time: DurationArgument?

  @Option(help: ArgumentHelp("Number of seeds to run in parallel.", valueName: "count"))
  package var jobs = max(1, sysconf(Int32(_SC_NPROCESSORS_ONLN)))

  @Option(
    help: ArgumentHelp(
      "Simulated length of the fault phase. By default the seed selects it.", valueName: "duration"))
  package var duration: DurationArgument?

  @Option(help: ArgumentHelp("Inject at most this many faults in each run.", valueName: "count"))
  package var maxFaults: Int?

  @Option(
    help: ArgumentHelp("Number of members, 1 to 7. By default the seed selects it.", valueName: "count"))
  var members: Int?

  @Option(help: ArgumentHelp("Number of clients. By default the seed selects it.", valueName: "count"))
  var clients: Int?

  @Option(help: ArgumentHelp("Number of watchers. By default the seed selects it.", valueName: "count"))
  var watchers: Int?

  @Option(
    help: ArgumentHelp(
      "Comma-separated list of the faults to inject. By default the seed selects them. Values: "
        + Fault.allCases.map(\.rawValue).joined(separator: ", "), valueName: "fault,..."))
  package var faults: String?

  @Flag(help: "Print the trace of events during the run. Requires --seed.")
  package var story = false

  @Flag(help: "Reduce a failing run to the fewest faults and the shortest duration. Requires --seed.")
  package var shrink = false

  @Option(
    help: ArgumentHelp(
      """
      Enable this planted bug (or `all`, one at a time) and search for it. Requires a debug build, or \
      one with TERN_FAULTS=1. Exits with 1 if a bug was not found.
      """, valueName: "bug"))
  package var planted: String?

  @Flag(help: "Also fail if a coverage point was never reached.")
  package var complete = false

  @Option(
    help: ArgumentHelp("Directory for temporary files, on a file system in memory.", valueName: "directory"),
    completion: .directory)
  var folder = "/dev/shm"

  @Option(
    name: .shortAndLong,
    help: ArgumentHelp("Output format. JSON is one object on standard output.", valueName: "format"))
  package var output = OutputFormat.text

  package init() {}

  /// Whether a flag is given that only the store's simulation has.
  package var hasStoreFlags: Bool { members != nil || clients != nil || watchers != nil }

  package func validate() throws {
    guard jobs > 0 else { throw ValidationError("--jobs must be at least 1") }
    guard members.map((1...7).contains) ?? true else {
      throw ValidationError("--members must be from 1 to 7")
    }
    guard seed != nil || !(story || shrink) else {
      throw ValidationError("--story and --shrink require --seed")
    }
  }

  package func validateForStore() throws { _ = try selectedFaults() }

  package func simulateStore() async throws {
    Determinism.ensure()
    if let planted { return try await findPlantedBug(planted) }
    let report: SimulationReport
    do {
      report = try await simulate(maxFailures: 20)
    } catch {
      throw CommandFailure("\(error)")
    }
    StandardOutput.print(output == .json ? try report.json() : report.text)
    if report.hasFailures || (complete && !report.isComplete) { throw ExitCode.failure }
  }

  private func simulate(maxFailures: Int) async throws -> SimulationReport {
    let runner = SeedRunner(folder: folder, adjust: try adjustment())
    if let seed { return try runner.run(seed: seed, printsTrace: story, shrinks: shrink) }
    return try await runner.run(
      first: first, count: seeds, jobs: jobs, seconds: time?.wholeSeconds, stopAfter: maxFailures)
  }

  private func findPlantedBug(_ name: String) async throws {
    guard Planted.isPossible else {
      throw CommandFailure(
        "this build has no planted bugs. Run `make planted`, which builds one that has them.")
    }
    if name == "all" {
      let foundAll = try PlantedBugSearch.findAll(
        first: first, seeds: seeds, seconds: time?.wholeSeconds ?? 600, jobs: jobs)
      if !foundAll { throw ExitCode.failure }
      return
    }
    guard let bug = PlantedBug(rawValue: name) else {
      let names = PlantedBug.allCases.map(\.rawValue).joined(separator: ", ")
      throw CommandFailure("unknown planted bug \"\(name)\". Valid names: \(names)", status: .usage)
    }
    Planted.plant(bug)
    let report = try await simulate(maxFailures: 1)
    StandardOutput.print(report.text)
    if !report.hasFailures { throw ExitCode.failure }
  }

  private func selectedFaults() throws -> Set<Fault>? {
    guard let faults else { return nil }
    var selected: Set<Fault> = []
    for name in faults.split(separator: ",") {
      guard let fault = Fault(rawValue: String(name)) else {
        throw ValidationError("unknown fault \"\(name)\"; see --help for the valid names")
      }
      selected.insert(fault)
    }
    return selected
  }

  private func adjustment() throws -> @Sendable (inout SimulationOptions) -> Void {
    let selected = try selectedFaults()
    let bug = planted.flatMap { PlantedBug(rawValue: $0) }
    return { [duration, maxFaults, members, clients, watchers] options in
      if let bug { options.focus(on: bug) }
      if let selected { options.faults = selected }
      if let duration { options.seconds = duration.wholeSeconds }
      if let members { options.members = members }
      if let clients { options.clients = clients }
      if let watchers { options.watchers = watchers }
      if let maxFaults { options.maxFaults = maxFaults }
    }
  }
}
