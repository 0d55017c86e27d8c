internal import ComponentMetrics
internal import KubeSchema
internal import MetricTypes
internal import Sharding

/// The request metrics of an API server, under upstream's names.
final class RequestMetrics: Sendable {
  /// A request's place in the tables; all but the code are known before the response.
  struct Labels: Hashable, Sendable {
    var verb: String
    var group: String
    var version: String
    var resource: String
    var subresource: String
    /// "resource", "namespace", "cluster", or empty for what is no resource.
    var scope: String
    var isDryRun: Bool

    /// The other labels tell few series of one resource apart, and each request pays for the hash.
    func hash(into hasher: inout Hasher) { hasher.combine(verb) }

    fileprivate var text: String {
      """
      verb="\(verb)",group="\(MetricText.escaped(group))",version="\(MetricText.escaped(version))",\
      resource="\(MetricText.escaped(resource))",subresource="\(MetricText.escaped(subresource))",\
      scope="\(scope)",component="apiserver"
      """
    }

    fileprivate var textWithDryRun: String { "\(text),dry_run=\"\(isDryRun ? "All" : "")\"" }
  }

  enum Kind: Int, Sendable, CaseIterable {
    case readOnly
    case mutating
  }

  /// The series of all requests that are for no served resource.
  let others = RequestSeries()
  /// By kind. A request may end on another thread than it began on, so only the sum means anything.
  private let inFlight = PerThread(SIMD2<Int>.zero)

  func begins(_ kind: Kind) { inFlight.withOwn { $0[kind.rawValue] += 1 } }

  func ends(_ kind: Kind) { inFlight.withOwn { $0[kind.rawValue] -= 1 } }

  func write(resources: [RequestSeries], into text: inout MetricText) {
    let tables = (resources + [others]).map(\.tables)
    let finished = tables.flatMap(\.finished)
    text.family("apiserver_request_total", .counter, "Requests by verb, resource and HTTP response code.")
    for (labels, series) in finished {
      for (code, count) in series.counts {
        text.sample("apiserver_request_total", "\(labels.textWithDryRun),code=\"\(code)\"", Double(count))
      }
    }
    text.family(
      "apiserver_request_duration_seconds", .histogram, "Response latency in seconds.")
    for (labels, series) in finished {
      series.durations.write("apiserver_request_duration_seconds", labels.textWithDryRun, into: &text)
    }
    let (sli, terminations) = (
      "apiserver_request_sli_duration_seconds", "apiserver_request_terminations_total"
    )
    text.family(sli, .histogram, "Response latency in seconds, without webhooks and waiting in queues.")
    for (labels, series) in finished where !labels.isDryRun {
      series.sliDurations.write(sli, labels.text, into: &text)
    }
    text.family(terminations, .counter, "Requests that the server refused or cut off to protect itself.")
    for (labels, counts) in tables.flatMap(\.terminations) {
      for (code, count) in counts {
        text.sample(terminations, "\(labels.text),code=\"\(code)\"", Double(count))
      }
    }
    text.family("apiserver_current_inflight_requests", .gauge, "Requests in flight.")
    for (kind, name) in [(Kind.readOnly, "readOnly"), (.mutating, "mutating")] {
      text.sample(
        "apiserver_current_inflight_requests", "request_kind=\"\(name)\"",
        Double(max(inFlight.merged(by: &+=)[kind.rawValue], 0)))
    }
    text.family("apiserver_longrunning_requests", .gauge, "Watches, logs and tunnels that are open.")
    for (labels, count) in tables.flatMap(\.longRunning) {
      text.sample("apiserver_longrunning_requests", labels.text, Double(count))
    }
    text.family("apiserver_watch_events_total", .counter, "Events that were sent to watchers.")
    for (resource, counter) in tables.compactMap(\.watchEvents) {
      let labels = [
        ("group", resource.group), ("resource", resource.resource), ("version", resource.version),
      ]
      .map { "\($0)=\"\(MetricText.escaped($1))\"" }
      text.sample("apiserver_watch_events_total", labels.joined(separator: ","), Double(counter.current))
    }
  }
}
