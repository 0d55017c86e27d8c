internal import KubeObject
internal import MetricTypes

/// The metrics of client-go's work queues, under their names.
enum QueueMetrics {
  /// From 10 ns to 10 s.
  static let bounds = Array(sequence(first: UInt64(10)) { $0 * 10 }.prefix(10))

  static func write(_ controllers: [Controller], into text: inout MetricText, at uptime: Duration) {
    let labels = controllers.map { "name=\"\(MetricText.escaped($0.initial.queueName))\"" }
    func family(_ name: String, _ kind: MetricText.Kind, _ help: String, _ value: (Controller) -> Double) {
      text.family(name, kind, help)
      for (controller, label) in zip(controllers, labels) { text.sample(name, label, value(controller)) }
    }
    func histogram(_ name: String, _ help: String, _ value: (Controller) -> Histogram) {
      text.family(name, .histogram, help)
      for (controller, label) in zip(controllers, labels) {
        value(controller).write(name, labels: label, into: &text)
      }
    }
    func ages(_ controller: Controller) -> [Duration] {
      controller.tasks.values.map { uptime - $0.startedAt }
    }

    family("workqueue_adds_total", .counter, "Keys added to the queue.") { Double($0.queue.addCount) }
    family("workqueue_depth", .gauge, "Keys waiting in the queue.") { Double($0.queue.depth) }
    family("workqueue_longest_running_processor_seconds", .gauge, "Age of the oldest unfinished work.") {
      (ages($0).max() ?? .zero) / .seconds(1)
    }
    histogram("workqueue_queue_duration_seconds", "Time that a key waits in the queue.", \.queueDuration)
    family("workqueue_retries_total", .counter, "Keys retried after a failure.") {
      Double($0.queue.retryCount)
    }
    family("workqueue_unfinished_work_seconds", .gauge, "Sum of the ages of all unfinished work.") {
      ages($0).reduce(.zero, +) / .seconds(1)
    }
    histogram("workqueue_work_duration_seconds", "Time that reconciling a key takes.", \.workDuration)
  }
}

extension Histogram {
  func record(_ duration: Duration) {
    record(nanoseconds: UInt64(clamping: duration.attoseconds / 1_000_000_000))
  }
}
