internal import Synchronization

/// Calls something at the earliest of the times that were set. Nothing runs while none is set.
final class DeadlineTimer: Sendable {
  typealias Action = @Sendable () async -> ContinuousClock.Instant?

  private struct Setting: Sendable {
    var time: ContinuousClock.Instant
    var task: Task<Void, Never>
  }

  /// Keeps one task at most that will fire: all others were cancelled under this lock.
  private let setting = Mutex<Setting?>(nil)
  private let runtime: any CacheRuntime

  init(_ runtime: any CacheRuntime) { self.runtime = runtime }

  /// Fires at `time`, unless it is already set to an earlier time. `action` returns when to fire next.
  func set(_ time: ContinuousClock.Instant, _ action: @escaping Action) {
    setting.withLock { setting in
      if let setting, setting.time <= time { return }
      setting?.task.cancel()
      let task = Task.detached(executorPreference: runtime.executor) { [self] in
        await sleep(until: time, action)
      }
      setting = Setting(time: time, task: task)
    }
  }

  func cancel() { setting.withLock { $0.take()?.task.cancel() } }

  private func sleep(until time: ContinuousClock.Instant, _ action: @escaping Action) async {
    try? await runtime.sleep(until: time)
    let isCurrent = setting.withLock { current in
      guard !Task.isCancelled else { return false }
      current = nil
      return true
    }
    if isCurrent, let next = await action() { set(next, action) }
  }
}
