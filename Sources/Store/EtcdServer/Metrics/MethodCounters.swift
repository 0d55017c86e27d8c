import EtcdAPI
package import HTTP2
import MetricTypes
import NIOCore

/// How often a method was called, how its calls ended, and how long they took.
package final class MethodCounters: Sendable {
  /// Prometheus's default buckets, which etcd has, and three shorter ones.
  static let durationBounds: [UInt64] = [
    500, 1_000, 2_500, 5_000, 10_000, 25_000, 50_000, 100_000, 250_000, 500_000, 1_000_000, 2_500_000,
    5_000_000,
    10_000_000,
  ].map { $0 * 1000 }

  package let service: String
  package let method: String
  let started = Counter()
  /// It has the unary calls that do not wait for other clients.
  let durations = Histogram(boundsInNanoseconds: durationBounds)
  /// One a status code, by its number.
  private let handled: [Counter] = (0...16).map { _ in Counter() }

  package init(service: String, method: String) {
    self.service = service
    self.method = method
  }

  package func count(_ code: GRPCStatus.Code) {
    handled[code.rawValue].add()
  }

  func count(_ code: GRPCStatus.Code, after duration: TimeAmount) {
    count(code)
    durations.record(nanoseconds: UInt64(clamping: duration.nanoseconds))
  }

  var cumulativeDurations: [UInt64] { durations.cumulativeCounts }

  var kind: RPC.Kind {
    let path = "/\(service)/\(method)"
    // Only reflection is not among these.
    return (RPC.all + [DiagnosticsService.rpc]).first { $0.path == path }?.kind ?? .bidirectional
  }

  var labels: String {
    let type =
      switch kind {
      case .unary: "unary"
      case .serverStreaming: "server_stream"
      case .clientStreaming: "client_stream"
      case .bidirectional: "bidi_stream"
      }
    return "grpc_method=\"\(method)\",grpc_service=\"\(service)\",grpc_type=\"\(type)\""
  }

  /// Two codes appear from the start, so that queries for successes and failures find zero instead of nothing.
  var handledSeries: [(labels: String, value: String)] {
    let labels = labels
    return handled.enumerated().compactMap { index, counter in
      let current = counter.current
      guard let code = GRPCStatus.Code(rawValue: index), current > 0 || code == .ok || code == .unavailable
      else { return nil }
      return ("grpc_code=\"\(code.goName)\",\(labels)", "\(current)")
    }
  }
}
