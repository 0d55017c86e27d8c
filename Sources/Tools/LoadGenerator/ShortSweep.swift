package import EtcdClient
import HTTP2
import NIOCore
import StoreAdministration
import Synchronization

/// The benchmark of the live view: four steps of `bench put --sweep`, in the background and without any output.
package final class ShortSweep: Sendable {
  package struct Step: Equatable, Sendable {
    package var clients: Int
    package var putsPerSecond: Double
    package var p99Microseconds: Double?
    package var errors: Int

    package init(clients: Int, putsPerSecond: Double, p99Microseconds: Double?, errors: Int) {
      self.clients = clients
      self.putsPerSecond = putsPerSecond
      self.p99Microseconds = p99Microseconds
      self.errors = errors
    }
  }

  package struct Status: Equatable, Sendable {
    package var isRunning = false
    /// Those that have ended.
    package var steps: [Step] = []
    /// Why the run has ended early.
    package var problem: String?

    package init() {}
  }

  package static let clientCounts = [1, 16, 256, 1000]

  private let store: StoreAccess
  private let state = Mutex<(status: Status, task: Task<Void, Never>?)>((Status(), nil))

  package init(store: StoreAccess) { self.store = store }

  package var status: Status { state.withLock { $0.status } }

  /// Does nothing while a run is under way.
  package func start() {
    state.withLock { state in
      guard !state.status.isRunning else { return }
      state.status = Status()
      state.status.isRunning = true
      state.task = Task.detached { [self] in
        let problem = await run()
        self.state.withLock { ($0.status.isRunning, $0.status.problem) = (false, problem) }
      }
    }
  }

  /// Makes the current step the last.
  package func stop() { state.withLock { $0.task?.cancel() } }

  private func run() async -> String? {
    for clients in Self.clientCounts where !Task.isCancelled {
      // Without a leader, the puts' own error names the cause.
      let leader = await ClusterSurvey.take(store, timeout: .seconds(1)).leaderEndpoint
      let plan = BenchPlan(
        workload: .put, store: leader.map { store.to([$0]) } ?? store,
        connections: min(clients, Sweep.maxConnections),
        clients: clients, watchers: 0, rate: nil, keySize: 32, valueSize: 256, keys: 10_000,
        distribution: .uniform, consistency: .linearizable, readRatio: 0, extent: .duration(.seconds(2)),
        warmup: .milliseconds(500), timeout: .seconds(5), threads: 1, seed: 1, preloads: false)
      do {
        let outcome = try await BenchRun(plan: plan, counters: LoadCounters()).run(
          phase: { _ in }, log: { _ in })
        let report = BenchReport(plan, outcome)
        guard report.operations > 0 else { return report.errors.keys.min() ?? "no put has succeeded" }
        let step = Step(
          clients: clients, putsPerSecond: report.operationsPerSecond,
          p99Microseconds: report.latencies.first?.p99, errors: report.errors.values.reduce(0, +))
        state.withLock { $0.status.steps.append(step) }
      } catch {
        return Task.isCancelled ? nil : (error as? CallFailure)?.status.message ?? "\(error)"
      }
    }
    return nil
  }
}
