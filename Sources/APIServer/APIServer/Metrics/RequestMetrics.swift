internal import KubeSchema
package import Metrics
internal import NIOConcurrencyHelpers

/// The request metrics of an API server, under upstream's names.
package final class RequestMetrics: Sendable {
  /// A request's place in the tables; all but the code are known before the response.
  package struct Labels: Hashable, Sendable {
    package var verb: String
    package var group: String
    package var version: String
    package var resource: String
    package var subresource: String
    /// "resource", "namespace", "cluster", or empty for what is no resource.
    package var scope: String
    package var isDryRun: Bool

    package init(
      verb: String, group: String, version: String, resource: String, subresource: String, scope: String,
      isDryRun: Bool
    ) {
      self.verb = verb
      self.group = group
      self.version = version
      self.resource = resource
      self.subresource = subresource
      self.scope = scope
      self.isDryRun = isDryRun
    }

    /// The other labels tell few series apart, and each request pays for the hash.
    package func hash(into hasher: inout Hasher) {
      hasher.combine(verb)
      hasher.combine(resource)
    }

    fileprivate var text: String {
      """
      verb="\(verb)",group="\(MetricText.escaped(group))",version="\(MetricText.escaped(version))",\
      resource="\(MetricText.escaped(resource))",subresource="\(MetricText.escaped(subresource))",\
      scope="\(scope)",component="apiserver"
      """
    }

    fileprivate var textWithDryRun: String { "\(text),dry_run=\"\(isDryRun ? "All" : "")\"" }
  }

  package enum Kind: Int, Sendable, CaseIterable {
    case readOnly
    case mutating
  }

  private struct Series {
    /// By response code.
    var counts: [Int: UInt64] = [:]
    let durations = Histogram(boundsInNanoseconds: RequestMetrics.durationBounds)
    /// Upstream's buckets, which begin at 50 ms.
    let sliDurations = Histogram(boundsInNanoseconds: Array(RequestMetrics.durationBounds.dropFirst(2)))

    mutating func count(_ code: Int) -> (all: Histogram, sli: Histogram) {
      counts[code, default: 0] += 1
      return (durations, sliDurations)
    }
  }

  private struct State {
    var series: [Labels: Series] = [:]
    /// By response code.
    var terminations: [Labels: [Int: UInt64]] = [:]
    var inFlight = [0, 0]
    var longRunning: [Labels: Int] = [:]
    var watchEvents: [GroupVersionResource: Counter] = [:]
  }

  /// Upstream's buckets of `apiserver_request_duration_seconds`.
  private static let durationBounds = [
    5, 25, 50, 100, 200, 400, 600, 800, 1000, 1250, 1500, 2000, 3000, 4000, 5000, 6000, 8000, 10_000, 15_000,
    20_000, 30_000, 45_000, 60_000,
  ].map { (milliseconds: UInt64) in milliseconds * 1_000_000 }

  /// Guards the tables. A scrape copies them, and reads the histograms without the lock. `PriorityLevel` says
  /// why it is not a `Mutex`.
  private let state = NIOLockedValueBox(State())

  package init() {}

  /// How many are under way now, this one included.
  @discardableResult
  package func begins(_ kind: Kind) -> Int {
    state.withLockedValue { state in
      state.inFlight[kind.rawValue] += 1
      return state.inFlight[kind.rawValue]
    }
  }

  package func ends(_ kind: Kind) { state.withLockedValue { $0.inFlight[kind.rawValue] -= 1 } }

  /// Watches, logs, tunnels: what has no time in which it should end.
  package func beginsLongRunning(_ labels: Labels) {
    state.withLockedValue { $0.longRunning[labels, default: 0] += 1 }
  }

  package func endsLongRunning(_ labels: Labels) {
    state.withLockedValue { $0.longRunning[labels, default: 0] -= 1 }
  }

  /// The counter of a resource's watch events. A watch keeps it, so that sending takes no lock.
  func watchEvents(of resource: GroupVersionResource) -> Counter {
    state.withLockedValue { state in
      let counter = state.watchEvents[resource] ?? Counter()
      state.watchEvents[resource] = counter
      return counter
    }
  }

  /// `waited` is the part of `nanoseconds` that was spent in webhooks and in the queues of priority and fairness.
  package func finished(_ labels: Labels, code: Int, nanoseconds: UInt64, waited: UInt64 = 0) {
    let durations = state.withLockedValue { $0.series[labels, default: Series()].count(code) }
    durations.all.record(nanoseconds: nanoseconds)
    durations.sli.record(nanoseconds: nanoseconds - min(waited, nanoseconds))
  }

  /// The server has refused the request, or cut it off, to protect itself.
  func terminated(_ labels: Labels, code: Int) {
    var labels = labels
    labels.isDryRun = false
    state.withLockedValue { $0.terminations[labels, default: [:]][code, default: 0] += 1 }
  }

  package func write(into text: inout MetricText) {
    let state = state.withLockedValue { $0 }
    text.family("apiserver_request_total", .counter, "Requests by verb, resource and HTTP response code.")
    for (labels, series) in state.series {
      for (code, count) in series.counts {
        text.sample("apiserver_request_total", "\(labels.textWithDryRun),code=\"\(code)\"", Double(count))
      }
    }
    text.family(
      "apiserver_request_duration_seconds", .histogram, "Response latency in seconds.")
    for (labels, series) in state.series {
      series.durations.write("apiserver_request_duration_seconds", labels: labels.textWithDryRun, into: &text)
    }
    let (sli, terminations) = (
      "apiserver_request_sli_duration_seconds", "apiserver_request_terminations_total"
    )
    text.family(sli, .histogram, "Response latency in seconds, without webhooks and waiting in queues.")
    for (labels, series) in state.series where !labels.isDryRun {
      series.sliDurations.write(sli, labels: labels.text, into: &text)
    }
    text.family(terminations, .counter, "Requests that the server refused or cut off to protect itself.")
    for (labels, counts) in state.terminations {
      for (code, count) in counts {
        text.sample(terminations, "\(labels.text),code=\"\(code)\"", Double(count))
      }
    }
    text.family("apiserver_current_inflight_requests", .gauge, "Requests in flight.")
    for (kind, name) in [(Kind.readOnly, "readOnly"), (.mutating, "mutating")] {
      text.sample(
        "apiserver_current_inflight_requests", "request_kind=\"\(name)\"",
        Double(state.inFlight[kind.rawValue]))
    }
    text.family("apiserver_longrunning_requests", .gauge, "Watches, logs and tunnels that are open.")
    for (labels, count) in state.longRunning {
      text.sample("apiserver_longrunning_requests", labels.text, Double(count))
    }
    text.family("apiserver_watch_events_total", .counter, "Events that were sent to watchers.")
    for (resource, counter) in state.watchEvents {
      let labels = [
        ("group", resource.group), ("resource", resource.resource), ("version", resource.version),
      ]
      .map { "\($0)=\"\(MetricText.escaped($1))\"" }
      text.sample("apiserver_watch_events_total", labels.joined(separator: ","), Double(counter.current))
    }
  }
}
