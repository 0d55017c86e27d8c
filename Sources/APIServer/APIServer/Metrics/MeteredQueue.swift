internal import ComponentMetrics
internal import MetricTypes
internal import Synchronization

/// The keys that wait for a controller of the API server, with the metrics of client-go's work queues.
final class MeteredQueue: Sendable {
  private struct State {
    var waitingSince: [String: ContinuousClock.Instant] = [:]
    var adds = 0
    var waits = Distribution(bounds: [1e-8, 1e-7, 1e-6, 1e-5, 1e-4, 0.001, 0.01, 0.1, 1, 10])
  }

  private let label: String
  private let state = Mutex(State())

  init(name: String) { label = "name=\"\(name)\"" }

  var keys: [String] { state.withLock { Array($0.waitingSince.keys) } }

  /// A key waits at most once.
  func add(_ key: String) {
    state.withLock { state in
      guard state.waitingSince[key] == nil else { return }
      state.waitingSince[key] = .now
      state.adds += 1
    }
  }

  /// Takes the key out. Call it before reading what the key stands for, so that a later change adds it again.
  func begin(_ key: String) {
    state.withLock { state in
      guard let since = state.waitingSince.removeValue(forKey: key) else { return }
      state.waits.record((.now - since) / .seconds(1))
    }
  }

  func write(into text: inout MetricText) {
    let state = state.withLock { $0 }
    text.family("workqueue_adds_total", .counter, "Keys added to the queue.")
    text.sample("workqueue_adds_total", label, Double(state.adds))
    text.family("workqueue_depth", .gauge, "Keys waiting in the queue.")
    text.sample("workqueue_depth", label, Double(state.waitingSince.count))
    text.family("workqueue_queue_duration_seconds", .histogram, "Time that a key waits in the queue.")
    state.waits.write("workqueue_queue_duration_seconds", label, into: &text)
  }
}
