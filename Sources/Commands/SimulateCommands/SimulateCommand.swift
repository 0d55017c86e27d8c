package import ArgumentParser
import ClusterSimulator
import CommandSupport
import Host
import SimulationRunner
import StoreSimulateCommands

/// `tern simulate`: the store's simulation, or with `--cluster` that of the controllers and the kubelets.
package struct SimulateCommand: AsyncParsableCommand {
  private static let nodeCounts = 2...50

  package static let configuration = CommandConfiguration(
    commandName: "simulate", abstract: SimulationArguments.abstract,
    discussion: SimulationArguments.discussion + """


      With --cluster, each seed instead runs two controller managers, two schedulers and kubelets on simulated \
      machines against the API server's registry. Users change workloads while faults are injected, and invariants \
      are checked at every write and at every call of a container runtime. Afterwards the cluster must converge, and then write nothing but Leases. The values of \
      --faults are then: \(names(of: ClusterFault.self)). Its planted bugs need a debug build.
      """)

  @OptionGroup var arguments: SimulationArguments

  @Flag(help: "Simulate the scheduler, the controller manager and nodes instead of the store.")
  var cluster = false

  @Option(
    help: ArgumentHelp(
      "Number of nodes at the start, 2 to 50. By default the seed selects it. Requires --cluster.",
      valueName: "count"))
  var nodes: Int?

  @Option(
    help: ArgumentHelp(
      "Comma-separated list of the workloads to run. By default the seed selects them. Requires --cluster. "
        + "Values: \(names(of: WorkloadKind.self))", valueName: "workload,..."))
  var workloads: String?

  package init() {}

  package func validate() throws {
    guard cluster else {
      guard nodes == nil, workloads == nil else {
        throw ValidationError("--nodes and --workloads require --cluster")
      }
      return try arguments.validateForStore()
    }
    guard !arguments.hasStoreFlags else {
      throw ValidationError("--members, --clients and --watchers do not apply to --cluster")
    }
    guard nodes.map(Self.nodeCounts.contains) ?? true else {
      throw ValidationError("--nodes must be from 2 to 50")
    }
    _ = try overrides()
  }

  package func run() async throws {
    guard cluster else { return try await arguments.simulateStore() }
    Determinism.ensure()
    if let name = arguments.planted { return try await findPlantedBug(name) }
    let report = try await simulate(
      ClusterSeedRunner(try overrides()), first: arguments.first, maxFailures: 20)
    if report.hasFailures || (arguments.complete && !report.isComplete) { throw ExitCode.failure }
  }

  private func simulate(_ runner: ClusterSeedRunner, first: UInt64, maxFailures: Int) async throws
    -> ClusterReport
  {
    let report: ClusterReport
    if let seed = arguments.seed {
      report = try runner.run(seed: seed, printsStory: arguments.story, shrinks: arguments.shrink)
    } else {
      report = try await runner.run(
        first: first, count: arguments.seeds, jobs: arguments.jobs, seconds: arguments.time?.wholeSeconds,
        stopAfter: maxFailures)
    }
    StandardOutput.print(arguments.output == .json ? try report.json() : report.text)
    return report
  }

  private func findPlantedBug(_ name: String) async throws {
    guard PlantedClusterBug.canBePlanted else {
      throw CommandFailure(
        "this build has no planted bugs. Run `make planted`, which builds one that has them.")
    }
    let names = PlantedClusterBug.all.map(\.name)
    if name == "all" {
      let bounds = [
        "--cluster", "--first", "\(arguments.first)", "--seeds", "\(arguments.seeds)", "--jobs",
        "\(arguments.jobs)",
        "--time", "\(arguments.time?.wholeSeconds ?? 600)",
      ]
      let foundAll = try PlantedBugSearch.findAll(names, arguments: bounds)
      if !foundAll { throw ExitCode.failure }
      return
    }
    guard let bug = PlantedClusterBug.all.first(where: { $0.name == name }) else {
      throw CommandFailure(
        "unknown planted bug \"\(name)\". Valid names: \(names.joined(separator: ", "))",
        status: .usage)
    }
    bug.plant()
    let hint = bug.hint
    var overrides = try overrides()
    overrides.workloads = overrides.workloads ?? hint.workloads
    overrides.faults = overrides.faults ?? hint.faults
    let first = arguments.first == 1 ? hint.seed : arguments.first
    let report = try await simulate(ClusterSeedRunner(overrides, planted: bug), first: first, maxFailures: 1)
    if !report.hasFailures { throw ExitCode.failure }
  }

  private func overrides() throws -> ScenarioOverrides {
    var overrides = ScenarioOverrides()
    overrides.seconds = arguments.duration?.wholeSeconds
    overrides.maxFaults = arguments.maxFaults
    overrides.nodes = nodes
    overrides.workloads = try workloads.map { try Self.parse($0, as: "workload") }
    overrides.faults = try arguments.faults.map { try Self.parse($0, as: "fault") }
    return overrides
  }

  private static func parse<Value: RawRepresentable<String> & Hashable>(
    _ list: String, as noun: String
  ) throws -> Set<Value> {
    Set(
      try list.split(separator: ",").map { name in
        guard let value = Value(rawValue: String(name)) else {
          throw ValidationError("unknown \(noun) \"\(name)\"; see --help for the valid names")
        }
        return value
      })
  }

  private static func names<Value: RawRepresentable<String> & CaseIterable>(of type: Value.Type) -> String {
    type.allCases.map(\.rawValue).joined(separator: ", ")
  }
}
