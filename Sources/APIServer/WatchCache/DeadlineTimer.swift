internal import Synchronization

/// Calls something at the earliest of the times that were set. Nothing runs while none is set.
final class DeadlineTimer: Sendable {
  typealias Action = @Sendable () async -> ContinuousClock.Instant?

  private struct Setting: Sendable {
    var time: ContinuousClock.Instant
    var number: Int
    var task: Task<Void, Never>
  }

  /// Keeps one task at most that will fire: a task that finds another number than its own does nothing.
  private let setting = Mutex<Setting?>(nil)
  private let runtime: any CacheRuntime

  init(_ runtime: any CacheRuntime = SystemRuntime()) { self.runtime = runtime }

  /// Fires at `time`, unless it is already set to an earlier time. `action` returns when to fire next.
  func set(_ time: ContinuousClock.Instant, _ action: @escaping Action) {
    setting.withLock { setting in
      if let setting, setting.time <= time { return }
      setting?.task.cancel()
      let number = (setting?.number ?? 0) &+ 1
      let task = Task.detached(executorPreference: runtime.executor) { [self] in
        await sleep(until: time, number, action)
      }
      setting = Setting(time: time, number: number, task: task)
    }
  }

  func cancel() {
    setting.withLock { setting in
      setting?.task.cancel()
      setting = nil
    }
  }

  private func sleep(until time: ContinuousClock.Instant, _ number: Int, _ action: @escaping Action) async {
    do {
      try await runtime.sleep(until: time)
    } catch {
      return
    }
    let isCurrent = setting.withLock { current in
      guard current?.number == number, current?.time == time else { return false }
      current = nil
      return true
    }
    if isCurrent, let next = await action() { set(next, action) }
  }
}
