/// Parts of a scenario that the command line fixes, whatever the seed would select.
package struct ScenarioOverrides: Sendable {
  package var seconds: Int?
  package var nodes: Int?
  package var workloads: Set<WorkloadKind>?
  package var faults: Set<ClusterFault>?
  package var maxFaults: Int?

  package init() {}

  package func scenario(seed: UInt64) -> Scenario {
    var scenario = Scenario(seed: seed)
    scenario.seconds = seconds ?? scenario.seconds
    scenario.nodes = nodes ?? scenario.nodes
    scenario.workloads = workloads ?? scenario.workloads
    scenario.faults = faults ?? scenario.faults
    scenario.maxFaults = maxFaults ?? scenario.maxFaults
    return scenario
  }

  /// The command's flags, each after a space.
  var flags: String {
    func list(_ names: [String]) -> String { names.isEmpty ? "''" : names.sorted().joined(separator: ",") }
    let flags = [
      seconds.map { " --duration \($0)" }, nodes.map { " --nodes \($0)" },
      workloads.map { " --workloads \(list($0.map(\.rawValue)))" },
      faults.map { " --faults \(list($0.map(\.rawValue)))" }, maxFaults.map { " --max-faults \($0)" },
    ]
    return flags.compactMap { $0 }.joined()
  }
}
