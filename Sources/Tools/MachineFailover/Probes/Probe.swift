import Host
import KubeObject
import Synchronization

/// The clients of one kind in one round, and what they have seen.
final class Probe: Sendable {
  private let state: Mutex<GapMeter>
  private let tasks = Mutex<[Task<Void, Never>]>([])
  private let cleanups = Mutex<[@Sendable () async -> Void]>([])

  init(clients: Int) { state = Mutex(GapMeter(clients: clients)) }

  var meter: GapMeter { state.withLock { $0 } }

  func update(_ change: (inout GapMeter) -> Void) { state.withLock { change(&$0) } }

  /// `body` runs after the attempts have ended.
  func onStop(_ body: @escaping @Sendable () async -> Void) { cleanups.withLock { $0.append(body) } }

  /// Has a client make one attempt after the other, while `isDue` holds.
  func keepTrying(
    client: Int, pause: Duration = .milliseconds(10),
    while isDue: @escaping @Sendable (GapMeter) -> Bool = { _ in true },
    _ attempt: @escaping @Sendable () async throws -> Void
  ) {
    let task = Task { [self] in
      while !Task.isCancelled {
        if isDue(meter) { await measure(attempt, of: client) }
        try? await Task.sleep(for: pause)
      }
    }
    tasks.withLock { $0.append(task) }
  }

  /// Has a client begin an attempt at each interval, whether or not the earlier ones have ended. It does so until
  /// the probe works, and again during the gap. `attempt` needs a timeout, which bounds how many overlap.
  func keepStarting(
    client: Int, every interval: Duration, _ attempt: @escaping @Sendable () async throws -> Void
  ) {
    let task = Task { [self] in
      await withDiscardingTaskGroup { group in
        while !Task.isCancelled {
          let isDue = !meter.isWorking || meter.isInGap
          if isDue { group.addTask { await self.measure(attempt, of: client) } }
          try? await Task.sleep(for: isDue ? interval : .milliseconds(10))
        }
      }
    }
    tasks.withLock { $0.append(task) }
  }

  private func measure(_ attempt: @Sendable () async throws -> Void, of client: Int) async {
    let began = Clocks.uptime
    do {
      try await attempt()
      update { $0.succeeded(client: client, began: began, at: Clocks.uptime) }
    } catch {
      if !Task.isCancelled { update { $0.failed(error.explanation) } }
    }
  }

  func stop() async {
    let running = tasks.withLock { exchange(&$0, with: []) }
    for task in running { task.cancel() }
    for task in running { await task.value }
    for cleanup in cleanups.withLock({ exchange(&$0, with: []) }) { await cleanup() }
  }

  /// Tells the probes when `fault` begins and when it is complete.
  static func inject(into probes: [Probe], _ fault: () throws -> Void) rethrows {
    let start = Clocks.uptime
    for probe in probes { probe.update { $0.faultBegan(at: start) } }
    try fault()
    let end = Clocks.uptime
    for probe in probes { probe.update { $0.faultCompleted(at: end) } }
  }
}
