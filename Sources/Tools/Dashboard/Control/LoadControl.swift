import EtcdClient
import Host
import LoadGenerator
import Synchronization

/// Starts and stops the write load. At most one runs at a time.
final class LoadControl: Sendable {
  private struct Run {
    let load: WriteLoad
    let task: Task<Void, Never>
    /// In Unix milliseconds.
    let endsAt: Int64

    func isRunning(at now: Int64) -> Bool { !task.isCancelled && now < endsAt }
  }

  private let store: StoreAccess
  private let latest = Mutex<Run?>(nil)

  init(store: StoreAccess) {
    self.store = store
  }

  func view() -> ControlView.Load {
    let run = latest.withLock { $0 }
    let running = run?.isRunning(at: Clocks.unixMilliseconds) == true ? run : nil
    return ControlView.Load(
      isRunning: running != nil, rate: WriteLoad.rate, prefix: WriteLoad.prefix,
      writes: run?.load.writes ?? 0,
      errors: run?.load.errors ?? 0, endsAt: running?.endsAt, problem: running?.load.problem)
  }

  /// Both actions can be repeated, as happens when two pages are open.
  func perform(_ action: LoadAction) {
    let now = Clocks.unixMilliseconds
    latest.withLock { run in
      if action == .start, run?.isRunning(at: now) == true { return }
      let previous = run?.task
      previous?.cancel()
      guard action == .start else { return }
      let load = WriteLoad(store: store)
      let task = Task {
        // The previous run deletes the same keys as it ends.
        await previous?.value
        if !Task.isCancelled { await load.run() }
      }
      run = Run(load: load, task: task, endsAt: now + WriteLoad.maxDuration.components.seconds * 1000)
    }
  }

  /// Stops the load, and waits until it has deleted its keys.
  func shutdown() async {
    perform(.stop)
    await latest.withLock { $0?.task }?.value
  }
}

extension Clocks {
  static var unixMilliseconds: Int64 { Int64(realtimeNanoseconds() / 1_000_000) }
}
