internal import Synchronization
internal import WatchCache

/// The watches of an API server. It ends them when it stops, so that their clients move to another.
final class OpenWatches: Sendable {
  private struct State {
    var watchers: [UInt64: any CacheWatcher] = [:]
    var next: UInt64 = 0
    var isClosed = false
    var refusal: String?

    var isOpen: Bool { !isClosed && refusal == nil }
  }

  /// Invariant: none is added unless `isOpen`.
  private let state = Mutex(State())
  /// Whether `state` has a refusal. Every request reads it.
  private let isRefusing = Atomic(false)

  init() {}

  /// The number to give to `remove`. One that comes after `close` or `refuse` ends at once.
  func add(_ watcher: any CacheWatcher) -> UInt64 {
    let (number, isClosed) = state.withLock { state in
      state.next += 1
      if state.isOpen { state.watchers[state.next] = watcher }
      return (state.next, !state.isOpen)
    }
    if isClosed { watcher.cancel() }
    return number
  }

  func remove(_ number: UInt64) { state.withLock { $0.watchers[number] = nil } }

  /// Why new watches are refused, or nil.
  var refusal: String? { isRefusing.load(ordering: .relaxed) ? state.withLock { $0.refusal } : nil }

  /// Refuses new watches until `resume`. Those that are open end when their connection drains.
  func refuse(because reason: String) { setRefusal(reason) }

  func resume() { setRefusal(nil) }

  private func setRefusal(_ reason: String?) {
    state.withLock { state in
      state.refusal = reason
      isRefusing.store(reason != nil, ordering: .relaxed)
    }
  }

  func close() {
    let open = state.withLock { state in
      defer { state.watchers = [:] }
      state.isClosed = true
      return Array(state.watchers.values)
    }
    for watcher in open { watcher.cancel() }
  }
}
