import EtcdClient
import Host

/// `tern bench`: measures etcd v3 endpoints.
package enum Benchmark {
  /// Runs the plan, with a progress bar if standard error is a terminal.
  package static func run(_ plan: BenchPlan) async throws -> BenchReport {
    let counters = LoadCounters()
    let progress = ProgressBar.start(plan, counters)
    do {
      let outcome = try await BenchRun(plan: plan, counters: counters).run(
        phase: { progress?.show($0) },
        log: { line in if let progress { progress.log(line) } else { StandardError.print(line) } })
      await progress?.stop()
      return BenchReport(plan, outcome)
    } catch let failure as CallFailure {
      await progress?.stop()
      let endpoints = plan.store.endpoints.map(\.description).joined(separator: ", ")
      throw CommandFailure(
        "cannot reach \(endpoints): \(failure). "
          + "Start the cluster, or select another with --config or --endpoints.")
    }
  }
}
