internal import ComponentMetrics
package import MetricTypes
internal import NIOConcurrencyHelpers
internal import Sharding

/// The metrics of one FlowSchema at one priority level.
final class FlowMetrics: Sendable {
  /// A request may end on another thread than it began on, so one thread's gauges can be negative.
  struct Counts {
    private static let bounds = [0, 0.005, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10, 15, 30]

    fileprivate(set) var dispatched = 0
    fileprivate(set) var rejections: [QueueSet.Rejection: Int] = [:]
    fileprivate var waiting = 0
    fileprivate var waitingSeats = 0
    fileprivate var executing = 0
    fileprivate var executingSeats = 0
    fileprivate var waitsBeforeExecution = Distribution(bounds: bounds)
    fileprivate var waitsBeforeRejection = Distribution(bounds: bounds)
    fileprivate var executions = Distribution(bounds: bounds)

    fileprivate mutating func addWaiting(_ request: QueueSet.Request, _ count: Int) {
      waiting += count
      waitingSeats += count * request.seats
    }

    fileprivate mutating func addExecuting(_ request: QueueSet.Request, _ count: Int) {
      executing += count
      executingSeats += count * request.seats
    }

    fileprivate mutating func add(_ other: Counts) {
      dispatched += other.dispatched
      rejections.merge(other.rejections, uniquingKeysWith: +)
      (waiting, waitingSeats) = (waiting + other.waiting, waitingSeats + other.waitingSeats)
      (executing, executingSeats) = (executing + other.executing, executingSeats + other.executingSeats)
      waitsBeforeExecution.add(other.waitsBeforeExecution)
      waitsBeforeRejection.add(other.waitsBeforeRejection)
      executions.add(other.executions)
    }
  }

  private let counts = PerThread(Counts())

  var total: Counts { counts.merged { $0.add($1) } }

  func rejected(_ reason: QueueSet.Rejection) { counts.withOwn { $0.rejections[reason, default: 0] += 1 } }

  func enqueued(_ request: QueueSet.Request) { counts.withOwn { $0.addWaiting(request, 1) } }

  /// - seconds: Nil if it never was in a queue.
  func started(_ request: QueueSet.Request, afterWaiting seconds: Double?) {
    counts.withOwn { counts in
      if seconds != nil { counts.addWaiting(request, -1) }
      if request.queue != nil { counts.waitsBeforeExecution.record(seconds ?? 0) }
      counts.dispatched += 1
      counts.addExecuting(request, 1)
    }
  }

  func withdrawn(_ request: QueueSet.Request, _ reason: QueueSet.Rejection, afterWaiting seconds: Double) {
    counts.withOwn { counts in
      counts.addWaiting(request, -1)
      counts.rejections[reason, default: 0] += 1
      counts.waitsBeforeRejection.record(seconds)
    }
  }

  func finished(_ request: QueueSet.Request, now: Double) {
    counts.withOwn { counts in
      counts.addExecuting(request, -1)
      counts.executions.record(now - (request.started ?? now))
    }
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
    var flows: [(labels: String, metrics: FlowMetrics.Counts)] = []
    for (labels, level) in levels {
      for (schema, metrics) in level.metrics.mapValues(\.total).sorted(by: { $0.key < $1.key })
      where metrics.dispatched > 0 || metrics.waiting > 0 || !metrics.rejections.isEmpty {
        flows.append(("flow_schema=\"\(MetricText.escaped(schema))\",\(labels)", metrics))
      }
    }
    Self.write(flows, into: &text)
  }

  private static func write(
    _ flows: [(labels: String, metrics: FlowMetrics.Counts)], into text: inout MetricText
  ) {
    func family(
      _ name: String, _ kind: MetricText.Kind, _ help: String,
      _ write: (_ name: String, _ labels: String, FlowMetrics.Counts, inout MetricText) -> Void
    ) {
      text.family(prefix + name, kind, help)
      for (labels, metrics) in flows { write(prefix + name, labels, metrics, &text) }
    }
    func gauge(_ name: String, _ help: String, _ gauge: (FlowMetrics.Counts) -> Int) {
      family(name, .gauge, help) { $3.sample($0, $1, Double(max(gauge($2), 0))) }
    }
    gauge("current_inqueue_requests", "Requests that wait in a queue.", \.waiting)
    gauge("current_inqueue_seats", "Seats that queued requests wait for.", \.waitingSeats)
    gauge("current_executing_requests", "Requests that hold seats.", \.executing)
    gauge("current_executing_seats", "Seats in use.", \.executingSeats)
    family("dispatched_requests_total", .counter, "Requests that were given seats.") {
      $3.sample($0, $1, Double($2.dispatched))
    }
    family("rejected_requests_total", .counter, "Requests that got a 429.") { name, labels, metrics, text in
      for reason in QueueSet.Rejection.allCases {
        guard let count = metrics.rejections[reason] else { continue }
        text.sample(name, "\(labels),reason=\"\(reason.rawValue)\"", Double(count))
      }
    }
    family("request_wait_duration_seconds", .histogram, "Time in a queue.") { name, labels, metrics, text in
      metrics.waitsBeforeExecution.write(name, "execute=\"true\",\(labels)", into: &text)
      guard !metrics.rejections.isEmpty else { return }
      metrics.waitsBeforeRejection.write(name, "execute=\"false\",\(labels)", into: &text)
    }
    family("request_execution_seconds", .histogram, "Time for which requests held seats.") {
      $2.executions.write($0, $1, into: &$3)
    }
  }
}
