import Host
import KubeObject
import Synchronization

/// Requests to one address of a Service at a steady rate, whether or not the earlier ones have ended.
final class RequestStream: Sendable {
  private static let interval = Duration.milliseconds(40)

  private let host: String
  private let port: Int
  private let state = Mutex(TrafficMeter())

  init(host: String, port: Int) {
    self.host = host
    self.port = port
  }

  var meter: TrafficMeter { state.withLock { $0 } }

  func faultBegan(at now: Duration) { state.withLock { $0.faultBegan(at: now) } }

  /// Returns when that many pods have responded, with no failure in between.
  func waitForResponses(ofPods count: Int) async throws {
    try await retry("reach the probes' Service at \(host), port \(port)") {
      var pods: Set<[UInt8]> = []
      for _ in 0..<(10 * count) { pods.insert(try await ServiceTraffic.fetch(host, port: port)) }
      guard pods.count >= count else {
        throw CommandFailure("only \(pods.count) of its \(count) pods respond")
      }
    }
  }

  /// Returns when the task is cancelled.
  func run() async {
    await withDiscardingTaskGroup { group in
      while !Task.isCancelled {
        group.addTask { await self.send() }
        try? await Task.sleep(for: Self.interval)
      }
    }
  }

  private func send() async {
    let began = Clocks.uptime
    do {
      _ = try await ServiceTraffic.fetch(host, port: port)
      state.withLock { $0.record(began: began, error: nil) }
    } catch {
      let text = error.explanation
      state.withLock { $0.record(began: began, error: text) }
    }
  }
}
