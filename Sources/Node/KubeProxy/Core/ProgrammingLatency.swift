internal import ComponentMetrics
internal import KubeObject
internal import KubeTypes
internal import MetricTypes

/// The time from the change of a pod or a Service until this node's rules show it.
///
/// The EndpointSlice controller writes the time of that change on the slice, so this compares two machines' clocks.
struct ProgrammingLatency: Sendable {
  private struct Change {
    var time: Timestamp
    var isIPv6: Bool
  }

  private static let annotation = "endpoints.kubernetes.io/last-change-trigger-time"
  /// While updates fail, changes beyond these numbers are not measured.
  private static let limits = (perService: 16, applying: 10_000)
  /// Upstream's buckets.
  private static let bounds: [Double] = [
    [0.25, 0.5], Array(stride(from: 1, to: 60, by: 1)), Array(stride(from: 60, to: 120, by: 5)),
    Array(stride(from: 120, through: 300, by: 30)),
  ].flatMap(\.self)

  /// Earlier changes were a former process's to program.
  var startTime = Timestamp(seconds: 0)
  private var waiting: [ObjectKey: [Change]] = [:]
  private var applying: [Change] = []
  private var ipv4 = Distribution(bounds: bounds)
  private var ipv6 = Distribution(bounds: bounds)

  /// The slice has changed the endpoints of `service`, which will be reconciled.
  mutating func note(_ slice: EndpointSlice, of service: ObjectKey) {
    guard let time = slice.annotations[Self.annotation].flatMap({ Timestamp(rfc3339: $0) }), time > startTime,
      waiting[service, default: []].count < Self.limits.perService
    else { return }
    waiting[service, default: []].append(Change(time: time, isIPv6: slice.addressType == "IPv6"))
  }

  /// The next update has the Service's changes.
  mutating func reconciled(_ service: ObjectKey) {
    guard let changes = waiting.removeValue(forKey: service), applying.count < Self.limits.applying else {
      return
    }
    applying += changes
  }

  /// What was reconciled has needed no update.
  mutating func discardReconciled() { applying = [] }

  mutating func updateSucceeded(at now: Timestamp) {
    for change in exchange(&applying, with: []) {
      let seconds = Double(now.seconds - change.time.seconds)
      let latency = max(seconds + Double(now.nanoseconds - change.time.nanoseconds) / 1e9, 0)
      if change.isIPv6 { ipv6.record(latency) } else { ipv4.record(latency) }
    }
  }

  func write(into text: inout MetricText) {
    let name = "kubeproxy_network_programming_duration_seconds"
    text.family(name, .histogram, "Time from the change of a pod or Service until the rules showed it.")
    ipv4.write(name, #"ip_family="IPv4""#, into: &text)
    ipv6.write(name, #"ip_family="IPv6""#, into: &text)
  }
}
