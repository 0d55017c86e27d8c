import Host
package import StoreSimulator
import Synchronization

/// Runs seeds, several at once, and collects their results.
package struct SeedRunner: Sendable {
  private static let traceLines = 200
  var folder: String
  var adjust: @Sendable (inout SimulationOptions) -> Void

  /// `folder` should be in memory. `adjust` overrides the options that a seed selects.
  package init(folder: String, adjust: @escaping @Sendable (inout SimulationOptions) -> Void) {
    self.folder = folder
    self.adjust = adjust
  }

  func options(_ seed: UInt64) -> SimulationOptions {
    var options = SimulationOptions(seed: seed)
    adjust(&options)
    return options
  }

  /// Runs one seed. With `shrinks`, a failing run is reduced to a minimal one.
  package func run(seed: UInt64, printsTrace: Bool, shrinks: Bool) throws -> SimulationReport {
    var report = SimulationReport()
    var outcome = try Simulation.run(
      options(seed), folder: folder, storyLines: Self.traceLines,
      echo: printsTrace ? { StandardError.print($0) } : nil)
    if shrinks, !outcome.violations.isEmpty {
      outcome = try Shrinker.shrink(outcome) { options in
        StandardError.print("trying \(Shrinker.describe(options))")
        return try Simulation.run(options, folder: folder)
      }
      report.shrunk = Shrinker.describe(outcome.options)
    }
    report.add(outcome)
    report.finish(cpuSeconds: Clocks.cpuSeconds())
    return report
  }

  package func run(first: UInt64, count: UInt64, jobs: Int, seconds: Int?, stopAfter: Int) async throws
    -> SimulationReport
  {
    let shared = Shared(stopAfter: stopAfter)
    let end = seconds.map { Clocks.monotonicSeconds() + Double($0) } ?? .infinity
    try await withThrowingTaskGroup(of: Void.self) { group in
      for _ in 0..<jobs {
        group.addTask {
          while Clocks.monotonicSeconds() < end, let seed = shared.next(first: first, count: count) {
            var outcome = try Simulation.run(options(seed), folder: folder)
            if !outcome.violations.isEmpty {
              // Run it again to record the trace.
              outcome = try Simulation.run(options(seed), folder: folder, storyLines: Self.traceLines)
            }
            shared.add(outcome)
          }
        }
      }
      try await group.waitForAll()
    }
    return shared.report(cpuSeconds: Clocks.cpuSeconds())
  }

  private final class Shared: Sendable {
    private let stopAfter: Int

    init(stopAfter: Int) {
      self.stopAfter = stopAfter
    }

    private let state = Mutex((next: UInt64(0), report: SimulationReport(), lastProgress: 0.0))

    func next(first: UInt64, count: UInt64) -> UInt64? {
      state.withLock { state in
        guard state.next < count, state.report.failures.count < stopAfter else { return nil }
        defer { state.next += 1 }
        return first + state.next
      }
    }

    func add(_ outcome: SimulationOutcome) {
      state.withLock { state in
        state.report.add(outcome)
        if !outcome.violations.isEmpty {
          StandardError.print("seed \(outcome.options.seed): \(outcome.violations[0])")
        }
        let now = Clocks.monotonicSeconds()
        guard now - state.lastProgress > 10 else { return }
        state.lastProgress = now
        StandardError.print(state.report.progress(cpuSeconds: Clocks.cpuSeconds()))
      }
    }

    func report(cpuSeconds: Double) -> SimulationReport {
      state.withLock { state in
        state.report.finish(cpuSeconds: cpuSeconds)
        return state.report
      }
    }
  }
}
