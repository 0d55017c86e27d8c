internal import Host
internal import Synchronization

/// Runs seeds, several at once, and collects their results.
package struct ClusterSeedRunner: Sendable {
  private let overrides: ScenarioOverrides
  private let plantedFlag: String

  /// - planted: the bug that is switched on, if any. It is only named in the report.
  package init(_ overrides: ScenarioOverrides, planted: PlantedClusterBug? = nil) {
    self.overrides = overrides
    plantedFlag = planted.map { " --planted \($0.name)" } ?? ""
  }

  /// Runs one seed. With `shrinks`, a failing run is reduced to a small one that violates the same invariant.
  package func run(seed: UInt64, printsStory: Bool, shrinks: Bool) throws -> ClusterReport {
    var overrides = overrides
    var outcome = try ClusterSimulation.run(
      overrides.scenario(seed: seed), echo: printsStory ? { StandardError.print($0) } : nil)
    var report = ClusterReport()
    if shrinks, outcome.violation != nil {
      try Self.shrink(&overrides, &outcome)
      report.shrunk = "--seed \(seed)\(overrides.flags)\(plantedFlag)"
    }
    report.add(outcome)
    report.replayFlags = overrides.flags + plantedFlag
    report.cpuSeconds = Clocks.cpuSeconds()
    return report
  }

  /// Starts no new seed after `seconds` of real time, or after `stopAfter` failures.
  package func run(
    first: UInt64, count: UInt64, jobs: Int, seconds: Int?, stopAfter: Int
  ) async throws -> ClusterReport {
    let progress = Progress()
    let end = seconds.map { Clocks.monotonicSeconds() + Double($0) } ?? .infinity
    try await withThrowingTaskGroup(of: Void.self) { group in
      for _ in 0..<jobs {
        group.addTask {
          while Clocks.monotonicSeconds() < end, let index = progress.take(below: count, stopAfter: stopAfter)
          {
            progress.add(try ClusterSimulation.run(overrides.scenario(seed: first &+ index)))
          }
        }
      }
      try await group.waitForAll()
    }
    var report = progress.report
    report.replayFlags = overrides.flags + plantedFlag
    return report
  }

  /// Leaves out one workload or kind of fault after the other, and then halves the duration.
  private static func shrink(_ overrides: inout ScenarioOverrides, _ outcome: inout SeedOutcome) throws {
    let seed = outcome.seed
    func attempt(_ change: (inout ScenarioOverrides, Scenario) -> Void) throws -> Bool {
      var smaller = overrides
      change(&smaller, overrides.scenario(seed: seed))
      StandardError.print("trying --seed \(seed)\(smaller.flags)")
      let result = try ClusterSimulation.run(smaller.scenario(seed: seed))
      guard result.violation?.invariant == outcome.violation?.invariant else { return false }
      (overrides, outcome) = (smaller, result)
      return true
    }
    let whole = overrides.scenario(seed: seed)
    for workload in WorkloadKind.allCases where whole.workloads.contains(workload) {
      _ = try attempt { $0.workloads = $1.workloads.subtracting([workload]) }
    }
    for fault in ClusterFault.allCases where whole.faults.contains(fault) {
      _ = try attempt { $0.faults = $1.faults.subtracting([fault]) }
    }
    while overrides.scenario(seed: seed).seconds > 5, try attempt({ $0.seconds = $1.seconds / 2 }) {}
  }

  private final class Progress: Sendable {
    private let state = Mutex(
      (next: UInt64(0), report: ClusterReport(), printedAt: Clocks.monotonicSeconds()))

    var report: ClusterReport { state.withLock { $0.report } }

    func take(below count: UInt64, stopAfter: Int) -> UInt64? {
      state.withLock { state in
        guard state.next < count, state.report.failures.count < stopAfter else { return nil }
        defer { state.next += 1 }
        return state.next
      }
    }

    func add(_ outcome: SeedOutcome) {
      state.withLock { state in
        state.report.add(outcome)
        state.report.cpuSeconds = Clocks.cpuSeconds()
        if let violation = outcome.violation { StandardError.print("seed \(outcome.seed): \(violation)") }
        guard Clocks.monotonicSeconds() - state.printedAt > 10 else { return }
        state.printedAt = Clocks.monotonicSeconds()
        StandardError.print("\(state.report.summary), \(state.report.failures.count) failures")
      }
    }
  }
}
