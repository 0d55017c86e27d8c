internal import Synchronization
internal import WatchCache

/// The watches of a replica, which would otherwise hold up its end: closed in good order, their clients go on
/// elsewhere.
final class OpenWatches: Sendable {
  private struct State {
    var watchers: [UInt64: any CacheWatcher] = [:]
    var next: UInt64 = 0
    var isClosed = false
  }

  /// Invariant: after `close` none is kept.
  private let state = Mutex(State())

  init() {}

  /// The number to give to `remove`. One that comes after `close` ends at once.
  func add(_ watcher: any CacheWatcher) -> UInt64 {
    let (number, isClosed) = state.withLock { state in
      state.next += 1
      if !state.isClosed { state.watchers[state.next] = watcher }
      return (state.next, state.isClosed)
    }
    if isClosed { watcher.cancel() }
    return number
  }

  func remove(_ number: UInt64) { state.withLock { $0.watchers[number] = nil } }

  func close() {
    let open = state.withLock { state in
      defer { state.watchers = [:] }
      state.isClosed = true
      return Array(state.watchers.values)
    }
    for watcher in open { watcher.cancel() }
  }
}
