internal import MetricTypes
internal import Synchronization

/// The results of the health checks that probes have run (KEP-3466).
package final class HealthResults: Sendable {
  private struct Series: Hashable {
    var check: String
    var endpoint: String
  }

  private struct Results {
    var successes = 0
    var errors = 0
    var isHealthy = false

    mutating func record(isHealthy: Bool) {
      self.isHealthy = isHealthy
      if isHealthy { successes += 1 } else { errors += 1 }
    }
  }

  private let results = Mutex<[Series: Results]>([:])

  package init() {}

  /// `endpoint` is `livez`, `readyz` or `healthz`. Neither name may be a client's text.
  package func record(_ check: String, of endpoint: String, isHealthy: Bool) {
    let series = Series(check: check, endpoint: endpoint)
    results.withLock { $0[series, default: Results()].record(isHealthy: isHealthy) }
  }

  /// The page of `/metrics/slis`.
  package var page: [UInt8] {
    let results = results.withLock { $0 }.map { series, results in
      (name: "name=\"\(MetricText.escaped(series.check))\",", type: "type=\"\(series.endpoint)\"", results)
    }.sorted { ($0.name, $0.type) < ($1.name, $1.type) }
    var text = MetricText()
    text.family("kubernetes_healthcheck", .gauge, "Whether a health check passed when it last ran.")
    for (name, type, results) in results {
      text.sample("kubernetes_healthcheck", name + type, results.isHealthy ? 1 : 0)
    }
    text.family("kubernetes_healthchecks_total", .counter, "Results of health checks.")
    for (name, type, results) in results {
      for (status, count) in [("error", results.errors), ("success", results.successes)] where count > 0 {
        text.sample("kubernetes_healthchecks_total", name + "status=\"\(status)\"," + type, Double(count))
      }
    }
    return text.bytes
  }
}
