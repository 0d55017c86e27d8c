package import MetricTypes
internal import Primitives
internal import Synchronization

/// Requests to the API servers, under client-go's names.
package final class ClientMetrics: Sendable {
  /// As in client-go, all clients of a process count together.
  package static let process = ClientMetrics()

  private struct Series {
    let host: String
    let port: Int
    let method: String
    /// By status code, which is nil if no server responded.
    var counts: [Int?: Int] = [:]
    var durations = Distribution(bounds: [0.005, 0.025, 0.1, 0.25, 0.5, 1, 2, 4, 8, 15, 30, 60])

    var hostLabel: String {
      "host=\"\(HostText.joined(MetricText.escaped(host), port: port))\""
    }
  }

  /// A process uses five methods with one or two hosts, so a search is faster than a hash.
  private let series = Mutex<[Series]>([])

  package init() {}

  /// `duration` is nil for a watch, which has no time in which it should end.
  package func record(_ method: String, host: String, port: Int, code: Int?, duration: Duration?) {
    series.withLock { all in
      let found = all.firstIndex { $0.method == method && $0.port == port && $0.host == host }
      if found == nil { all.append(Series(host: host, port: port, method: method)) }
      let index = found ?? all.count - 1
      all[index].counts[code, default: 0] += 1
      if let duration { all[index].durations.record(duration / .seconds(1)) }
    }
  }

  package func write(into text: inout MetricText) {
    let all = series.withLock { $0 }
    let (total, durations) = ("rest_client_requests_total", "rest_client_request_duration_seconds")
    text.family(total, .counter, "Requests to the API server, by status code, host and method.")
    for series in all {
      for (code, count) in series.counts.sorted(by: { ($0.key ?? 0) < ($1.key ?? 0) }) {
        let code = code.map { String($0) } ?? "<error>"
        text.sample(total, "code=\"\(code)\",\(series.hostLabel),method=\"\(series.method)\"", Double(count))
      }
    }
    text.family(durations, .histogram, "Latency of requests to the API server, apart from watches.")
    for series in all {
      series.durations.write(durations, "\(series.hostLabel),verb=\"\(series.method)\"", into: &text)
    }
  }
}
