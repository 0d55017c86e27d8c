package import MetricTypes
internal import Synchronization

/// kube-apiserver's metrics of a configuration file that is reloaded.
package final class ReloadMetrics: Sendable {
  private struct State {
    var activeHash: String
    /// The number of reloads and the time of the last one, by status.
    var results: [String: (count: Int, time: Double)] = [:]
  }

  private let prefix: String
  /// The lock lets a scrape see a success together with its hash.
  private let state: Mutex<State>

  /// - subject: "authentication", "authorization" or "encryption".
  /// - content: the file at the start.
  package init(of subject: String, content: [UInt8]) {
    prefix = "apiserver_\(subject)_config_controller_"
    state = Mutex(State(activeHash: hashLabel(content)))
  }

  package func recordSuccess(content: [UInt8]) { record("success", activeHash: hashLabel(content)) }

  package func recordFailure() { record("failure", activeHash: nil) }

  private func record(_ status: String, activeHash: String?) {
    state.withLock { state in
      state.results[status] = ((state.results[status]?.count ?? 0) + 1, unixSeconds())
      if let activeHash { state.activeHash = activeHash }
    }
  }

  package func write(into text: inout MetricText, serverID: String) {
    let (hash, results) = state.withLock { ($0.activeHash, $0.results.sorted { $0.key < $1.key }) }
    let server = serverLabel(serverID)
    let (total, last) = (
      prefix + "automatic_reloads_total", prefix + "automatic_reload_last_timestamp_seconds"
    )
    text.family(total, .counter, "Reloads of the configuration file, by status.")
    for (status, result) in results {
      text.sample(total, "\(server),status=\"\(status)\"", Double(result.count))
    }
    text.family(last, .gauge, "Time of the last reload of the configuration file, by status.")
    for (status, result) in results { text.sample(last, "\(server),status=\"\(status)\"", result.time) }
    text.family(prefix + "last_config_info", .gauge, "Hash of the configuration file that is in use.")
    text.sample(prefix + "last_config_info", "\(server),hash=\"\(hash)\"", 1)
  }
}
