import Testing

@testable import ClusterSimulator

/// `Tests/Integration/tools/test_simulate_cluster.py` runs whole seeds, and planted bugs test the invariants.
@Suite struct SimulationTests {
  private var small: ScenarioOverrides {
    var overrides = ScenarioOverrides()
    overrides.seconds = 10
    overrides.nodes = 2
    overrides.workloads = [.service]
    overrides.faults = [.lostResponse, .staleWatch]
    return overrides
  }

  @Test func `a run comes to rest, and another seed gives another run`() throws {
    let outcomes = try [1, 2].map { try ClusterSimulation.run(small.scenario(seed: $0)) }

    #expect(outcomes.compactMap(\.violation).isEmpty)
    #expect(outcomes.allSatisfy { $0.writes > 0 && !$0.faults.isEmpty })
    #expect(outcomes[0].fingerprint != outcomes[1].fingerprint)
  }

  @Test func `silent nodes keep their invariants, and their run replays`() throws {
    let scenario = small.scenario(seed: 2)

    let first = try SilenceSimulation(scenario, echo: nil).run()
    let second = try SilenceSimulation(scenario, echo: nil).run()

    #expect(first.violation?.description == nil)
    #expect(first.writes > 0)
    #expect(first.fingerprint == second.fingerprint)
  }

  @Test func `silent nodes in a row count as many although only their far end has two witnesses`() throws {
    let outcome = try SilenceSimulation(Scenario(seed: 77_100_241), echo: nil).run()

    #expect(outcome.violation?.description == nil)
  }

  @Test func `the seeds select every workload and every fault`() {
    let scenarios = (1...50).map { Scenario(seed: $0) }

    #expect(Set(scenarios.flatMap(\.workloads)) == Set(WorkloadKind.allCases))
    #expect(Set(scenarios.flatMap(\.faults)) == Set(ClusterFault.allCases))
  }

  @Test func `a report says how to replay a failure with the same options`() {
    var report = ClusterReport()
    report.replayFlags = small.flags

    report.add(
      SeedOutcome(
        seed: 7, simulatedSeconds: 1, requests: 1, writes: 1, faults: [:], reached: [], fingerprint: 0,
        violation: Violation(.surge, "too many"), story: ["1.000s user: scale web to 2"]))

    let flags = "--duration 10 --nodes 2 --workloads service --faults lost-response,stale-watch"
    #expect(
      report.text.split(separator: "\n").prefix(4) == [
        "seed 7:", "  1.000s user: scale web to 2", "  surge: too many",
        "  replay: tern simulate --cluster --seed 7 \(flags) --story",
      ])
    #expect(report.hasFailures)
  }
}
