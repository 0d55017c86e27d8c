package import Metrics
internal import NIOConcurrencyHelpers

/// The metrics of one FlowSchema at one priority level.
final class FlowMetrics: Sendable {
  private static let bounds = [0, 5, 20, 50, 100, 200, 500, 1000, 2000, 5000, 10_000, 15_000, 30_000].map {
    (milliseconds: UInt64) in milliseconds * 1_000_000
  }

  let dispatched = Counter()
  private let rejections = QueueSet.Rejection.allCases.map { (reason: $0, count: Counter()) }
  fileprivate let waiting = Gauge()
  fileprivate let waitingSeats = Gauge()
  fileprivate let executing = Gauge()
  fileprivate let executingSeats = Gauge()
  fileprivate let waitsBeforeExecution = Histogram(boundsInNanoseconds: bounds)
  fileprivate let waitsBeforeRejection = Histogram(boundsInNanoseconds: bounds)
  fileprivate let executions = Histogram(boundsInNanoseconds: bounds)

  func rejections(for reason: QueueSet.Rejection) -> UInt64 {
    rejections.first { $0.reason == reason }?.count.current ?? 0
  }

  func rejected(_ reason: QueueSet.Rejection) { rejections.first { $0.reason == reason }?.count.add() }

  func enqueued(_ request: QueueSet.Request) { addWaiting(request, 1) }

  /// - seconds: Nil if it never was in a queue.
  func started(_ request: QueueSet.Request, afterWaiting seconds: Double?) {
    if seconds != nil { addWaiting(request, -1) }
    if request.queue != nil { waitsBeforeExecution.record(nanoseconds: UInt64((seconds ?? 0) * 1e9)) }
    dispatched.add()
    executing.add(1)
    executingSeats.add(Int64(request.seats))
  }

  func withdrawn(_ request: QueueSet.Request, _ reason: QueueSet.Rejection, afterWaiting seconds: Double) {
    addWaiting(request, -1)
    rejected(reason)
    waitsBeforeRejection.record(nanoseconds: UInt64(seconds * 1e9))
  }

  func finished(_ request: QueueSet.Request, now: Double) {
    executing.add(-1)
    executingSeats.add(-Int64(request.seats))
    executions.record(nanoseconds: UInt64((now - (request.started ?? now)) * 1e9))
  }

  private func addWaiting(_ request: QueueSet.Request, _ count: Int64) {
    waiting.add(count)
    waitingSeats.add(count * Int64(request.seats))
  }
}

extension FlowController {
  private static let prefix = "apiserver_flowcontrol_"

  package func writeMetrics(into text: inout MetricText) {
    let levels = sortedLevels.map {
      (labels: "priority_level=\"\(MetricText.escaped($0.level.name))\"", level: $0)
    }
    func gauge(_ name: String, _ help: String, _ value: (Level) -> Double) {
      text.family(Self.prefix + name, .gauge, help)
      for (labels, level) in levels { text.sample(Self.prefix + name, labels, value(level)) }
    }
    gauge("nominal_limit_seats", "Seats of a priority level by its shares.") {
      Double($0.claim.bounds.nominal)
    }
    gauge("lower_limit_seats", "Seats that a priority level never lends.") { Double($0.claim.bounds.lower) }
    gauge("upper_limit_seats", "Most seats of a priority level that borrows.") {
      Double($0.claim.bounds.upper)
    }
    gauge("current_limit_seats", "Seats of a priority level after borrowing.") { level in
      Double(level.level.state.withLockedValue { $0.queues.limit })
    }
    gauge("demand_seats_high_watermark", "Most seats used or waited for in the last second.") {
      Double($0.claim.demand.peak)
    }
    gauge("demand_seats_smoothed", "Smoothed demand for seats.") { $0.claim.demand.smoothed }
    gauge("target_seats", "The demand by which seats are lent.") { $0.claim.target }
    var flows: [(labels: String, metrics: FlowMetrics)] = []
    for (labels, level) in levels {
      for (schema, metrics) in level.metrics.sorted(by: { $0.key < $1.key })
      where metrics.dispatched.current > 0 || metrics.waiting.current > 0 || metrics.hasRejections {
        flows.append(("flow_schema=\"\(MetricText.escaped(schema))\",\(labels)", metrics))
      }
    }
    Self.write(flows, into: &text)
  }

  private static func write(_ flows: [(labels: String, metrics: FlowMetrics)], into text: inout MetricText) {
    func family(
      _ name: String, _ kind: MetricText.Kind, _ help: String,
      _ write: (_ name: String, _ labels: String, FlowMetrics, inout MetricText) -> Void
    ) {
      text.family(prefix + name, kind, help)
      for (labels, metrics) in flows { write(prefix + name, labels, metrics, &text) }
    }
    func gauge(_ name: String, _ help: String, _ gauge: (FlowMetrics) -> Gauge) {
      family(name, .gauge, help) { $3.sample($0, $1, Double(gauge($2).current)) }
    }
    gauge("current_inqueue_requests", "Requests that wait in a queue.", \.waiting)
    gauge("current_inqueue_seats", "Seats that queued requests wait for.", \.waitingSeats)
    gauge("current_executing_requests", "Requests that hold seats.", \.executing)
    gauge("current_executing_seats", "Seats in use.", \.executingSeats)
    family("dispatched_requests_total", .counter, "Requests that were given seats.") {
      $3.sample($0, $1, Double($2.dispatched.current))
    }
    family("rejected_requests_total", .counter, "Requests that got a 429.") { name, labels, metrics, text in
      for reason in QueueSet.Rejection.allCases where metrics.rejections(for: reason) > 0 {
        text.sample(name, "\(labels),reason=\"\(reason.rawValue)\"", Double(metrics.rejections(for: reason)))
      }
    }
    family("request_wait_duration_seconds", .histogram, "Time in a queue.") { name, labels, metrics, text in
      metrics.waitsBeforeExecution.write(name, labels: "execute=\"true\",\(labels)", into: &text)
      guard metrics.hasRejections else { return }
      metrics.waitsBeforeRejection.write(name, labels: "execute=\"false\",\(labels)", into: &text)
    }
    family("request_execution_seconds", .histogram, "Time for which requests held seats.") {
      $2.executions.write($0, labels: $1, into: &$3)
    }
  }
}

extension FlowMetrics {
  fileprivate var hasRejections: Bool { rejections.contains { $0.count.current > 0 } }
}
