internal import KubeClient
internal import KubeObject
internal import Metrics
internal import Synchronization

/// Counts the requests of a process, as client-go's `rest_client_requests_total` does.
final class ClientMetrics: Sendable {
  private struct Series: Hashable {
    /// 0 if no server responded.
    var code: Int
    var method: String
  }

  private let host: String
  private let counts = Mutex<[Series: Int]>([:])

  init(server: ServerAddress) { host = "\(server.host):\(server.port)" }

  func counting<Value>(
    _ method: String, _ request: () async throws(APIStatus) -> (code: Int, value: Value)
  ) async throws(APIStatus) -> Value {
    do throws(APIStatus) {
      let (code, value) = try await request()
      count(code, method)
      return value
    } catch {
      if !error.isCancelled { count(error.isUnreachable ? 0 : error.code, method) }
      throw error
    }
  }

  private func count(_ code: Int, _ method: String) {
    counts.withLock { $0[Series(code: code, method: method), default: 0] += 1 }
  }

  func write(into text: inout MetricText) {
    let name = "rest_client_requests_total"
    text.family(name, .counter, "Requests to the API server, by status code, host and method.")
    let sorted = counts.withLock { $0 }.sorted { ($0.key.code, $0.key.method) < ($1.key.code, $1.key.method) }
    for (series, count) in sorted {
      let code = series.code == 0 ? "<error>" : String(series.code)
      let labels = "code=\"\(code)\",host=\"\(MetricText.escaped(host))\",method=\"\(series.method)\""
      text.sample(name, labels, Double(count))
    }
  }
}
