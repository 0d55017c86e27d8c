internal import Synchronization

/// What a replica tells of the requests that it answered, under upstream's names.
package final class RequestMetrics: Sendable {
  /// A request's place in the tables; all but the code are known before it is answered.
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

  private struct State {
    var counts: [Labels: [Int: UInt64]] = [:]
    var durations: [Labels: Histogram] = [:]
    var inFlight = [0, 0]
    var longRunning: [Labels: Int] = [:]
    var watchEvents: [String: UInt64] = [:]
  }

  /// Invariant: all of one request's figures change together.
  private let state = Mutex(State())

  package init() {}

  /// How many are under way now, this one included.
  @discardableResult
  package func begins(_ kind: Kind) -> Int {
    state.withLock { state in
      state.inFlight[kind.rawValue] += 1
      return state.inFlight[kind.rawValue]
    }
  }

  package func ends(_ kind: Kind) { state.withLock { $0.inFlight[kind.rawValue] -= 1 } }

  /// Watches, logs, tunnels: what has no time in which it should end.
  package func beginsLongRunning(_ labels: Labels) {
    state.withLock { $0.longRunning[labels, default: 0] += 1 }
  }

  package func endsLongRunning(_ labels: Labels) {
    state.withLock { $0.longRunning[labels, default: 0] -= 1 }
  }

  package func sentEvents(_ count: Int, kind: String) {
    state.withLock { $0.watchEvents[kind, default: 0] += UInt64(count) }
  }

  package func finished(_ labels: Labels, code: Int, seconds: Double) {
    state.withLock { state in
      state.counts[labels, default: [:]][code, default: 0] += 1
      state.durations[labels, default: Histogram()].add(seconds)
    }
  }

  package func write(into text: inout MetricText) {
    let state = state.withLock { $0 }
    text.family("apiserver_request_total", .counter, "Requests by verb, resource and the answer's HTTP code.")
    for (labels, codes) in state.counts {
      for (code, count) in codes {
        text.sample("apiserver_request_total", "\(labels.textWithDryRun),code=\"\(code)\"", Double(count))
      }
    }
    text.family(
      "apiserver_request_duration_seconds", .histogram, "Seconds from a request's head to its answer's end.")
    for (labels, histogram) in state.durations {
      histogram.write("apiserver_request_duration_seconds", labels.textWithDryRun, into: &text)
    }
    text.family("apiserver_current_inflight_requests", .gauge, "Requests that are being answered.")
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
    for (kind, count) in state.watchEvents {
      text.sample("apiserver_watch_events_total", "kind=\"\(MetricText.escaped(kind))\"", Double(count))
    }
  }
}

/// How many requests took up to how long, in upstream's buckets.
struct Histogram: Sendable {
  static let bounds = [
    0.005, 0.025, 0.05, 0.1, 0.2, 0.4, 0.6, 0.8, 1.0, 1.25, 1.5, 2, 3, 4, 5, 6, 8, 10, 15, 20, 30, 45, 60,
  ]
  private var counts = [UInt64](repeating: 0, count: Histogram.bounds.count + 1)
  private var sum = 0.0

  mutating func add(_ seconds: Double) {
    counts[Self.bounds.firstIndex { seconds <= $0 } ?? Self.bounds.count] += 1
    sum += seconds
  }

  func write(_ name: String, _ labels: String, into text: inout MetricText) {
    var total: UInt64 = 0
    for (at, count) in counts.enumerated() {
      total += count
      let bound = at < Self.bounds.count ? MetricText.number(Self.bounds[at]) : "+Inf"
      text.sample(name + "_bucket", labels + ",le=\"\(bound)\"", Double(total))
    }
    text.sample(name + "_sum", labels, sum)
    text.sample(name + "_count", labels, Double(total))
  }
}

/// The text form of Prometheus, version 0.0.4.
package struct MetricText: Sendable {
  package enum Kind: String, Sendable {
    case counter
    case gauge
    case histogram
  }

  package private(set) var bytes: [UInt8] = []

  package init() {}

  package mutating func family(_ name: String, _ kind: Kind, _ help: String) {
    bytes += "# HELP \(name) \(help)\n# TYPE \(name) \(kind.rawValue)\n".utf8
  }

  /// `labels` as they stand between the braces.
  package mutating func sample(_ name: String, _ labels: String, _ value: Double) {
    bytes += name.utf8
    if !labels.isEmpty {
      bytes += "{\(labels)}".utf8
    }
    bytes += " \(Self.number(value))\n".utf8
  }

  static func number(_ value: Double) -> String {
    value == value.rounded() && abs(value) < 1e15 ? String(Int(value)) : String(value)
  }

  static func escaped(_ text: String) -> String {
    guard text.utf8.contains(where: { [0x22, 0x5C, 0x0A].contains($0) }) else { return text }
    return String(
      text.flatMap { letter -> [Character] in
        switch letter {
        case "\"": ["\\", "\""]
        case "\\": ["\\", "\\"]
        case "\n": ["\\", "n"]
        default: [letter]
        }
      })
  }
}
