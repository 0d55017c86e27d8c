import Console
import EtcdClient
import NIOCore
import StoreAdministration

/// `tern bench --sweep`: runs one plan with more and more clients.
package enum Sweep {
  package static let clientCounts = [1, 4, 16, 64, 256, 1000]
  /// As in etcd's published benchmarks, 1,000 clients share 100 connections.
  package static let maxConnections = 100

  /// Measures each cluster at its leader, so that it does not matter which member has won the last election. The
  /// clusters take turns at each step, so that a machine whose speed drifts favours none.
  package static func run(_ plans: [BenchPlan], log: (String) -> Void) async throws -> SweepReport {
    let names = plans.enumerated().map { index, plan in
      plans.count == 1 ? "" : index > 0 && plan.product == plans[0].product ? "peer" : plan.product
    }
    for plan in plans where !plan.identities.isEmpty { log(BenchText.store(of: plan)) }
    var report = SweepReport()
    for clients in clientCounts {
      for (name, var plan) in zip(names, plans) {
        (plan.clients, plan.connections) = (clients, min(clients, maxConnections))
        let leader = await ClusterSurvey.take(plan.store, timeout: .seconds(1)).leaderEndpoint
        if let leader { plan.store = plan.store.to([leader]) }
        let step = SweepReport.Step(cluster: name, result: try await Benchmark.run(plan))
        if report.steps.isEmpty { log(SweepText.heading(step.result)) }
        log(SweepText.row(step))
        if leader == nil {
          Message.printError("no leader responded at its own URL, so that step used the given endpoints")
        }
        report.steps.append(step)
      }
    }
    return report
  }
}
