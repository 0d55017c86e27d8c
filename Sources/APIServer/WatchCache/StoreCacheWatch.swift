internal import KubeStorage
internal import NIOConcurrencyHelpers
internal import PlantedBugs

extension StoreCache {
  package func watch(_ request: WatchRequest) async throws(CacheFailure) -> any CacheWatcher {
    start()
    try checkNotRefused()
    let selection = Selection(request.scope, indexedPath: reader.indexedPath)
    if !isReady, !(await wait(for: 1, limits.loadTimeout)) {
      try checkRunning()
      try checkNotRefused()
      throw .store(.unavailable("the watch cache is not initialized yet"))
    }
    let deadline = request.deadline.map { clock.second(of: $0) }
    let now = clock.now
    let subscriber: Subscriber
    switch request.start {
    case .after(let revision):
      if revision > 0 { try await reachBack(to: revision, for: selection) }
      if request.reportsCatchUp { try await reach(.consistent) }
      let begun = state.withLockedValue { state -> Subscriber? in
        var start = revision > 0 ? revision : state.revision
        if PlantedCacheBug.repeatsEvent.isPlanted, start > state.window.floor { start -= 1 }
        guard start >= state.window.floor(resuming: selection) else { return nil }
        let subscriber = Subscriber(
          selection, after: start, limits, reportsCatchUp: request.reportsCatchUp, isResuming: true)
        state.subscribe(subscriber, bookmarks: request.bookmarks, deadline: deadline, now: now)
        return subscriber
      }
      guard let begun else {
        throw .expired(
          requested: revision, oldest: state.withLockedValue { $0.window.floor(resuming: selection) })
      }
      subscriber = begun
    case .state(let version, let endBookmark):
      try await reach(version)
      subscriber = state.withLockedValue { state in
        let reader = SnapshotReader(state.snapshot, selection)
        let subscriber = Subscriber(
          selection, after: state.revision, limits,
          initial: .init(reader: reader, endsWithBookmark: endBookmark))
        state.subscribe(subscriber, bookmarks: request.bookmarks, deadline: deadline, now: now)
        return subscriber
      }
    }
    let watcher = StoreCacheWatcher(self, subscriber, limiter: request.limiter)
    if request.bookmarks, let next = state.withLockedValue({ $0.subscribers.nextBookmark }) {
      scheduleTick(at: clock.instant(of: next))
    }
    // Either may have come about before there was a subscriber to fail.
    try checkRunning()
    try checkNotRefused()
    return watcher
  }

  private func reach(_ version: VersionMatch) async throws(CacheFailure) {
    guard try await newEnough(version) != nil else {
      try checkRunning()
      throw .store(.unavailable("timed out waiting for the watch cache to reach the store's revision"))
    }
  }
}

/// A client's handle of its watch. Releasing the handle ends the watch.
final class StoreCacheWatcher: CacheWatcher {
  private static let slicesPerTurn = 16

  private let cache: StoreCache
  let subscriber: Subscriber
  private let limiter: (any CatchUpLimiter)?

  init(_ cache: StoreCache, _ subscriber: Subscriber, limiter: (any CatchUpLimiter)? = nil) {
    self.limiter = limiter
    self.cache = cache
    self.subscriber = subscriber
  }

  deinit { cancel() }

  func next(outlet: EventOutlet?) async throws(CacheFailure) -> [CacheEvent]? {
    while true {
      var events: [CacheEvent] = []
      switch subscriber.turn() {
      case .events(let queued): events = queued
      case .nothing: await subscriber.wait(outlet: outlet)
      case .ended(let failure):
        cache.state.withLockedValue { $0.unsubscribe(subscriber) }
        if let failure { throw failure }
        return nil
      case .initial(var initial):
        events = initial.read()
        subscriber.resume(initial)
        if events.isEmpty { await Task.yield() }
      case .behind(let revision):
        guard let changes = cache.state.withLockedValue({ $0.catchUp(subscriber, after: revision) }) else {
          await cache.replay(to: subscriber, after: revision, limiter: limiter)
          continue
        }
        events = await select(from: changes)
        if events.isEmpty { await Task.yield() }
      }
      if !events.isEmpty { return events }
    }
  }

  private func select(from changes: [Change]) async -> [CacheEvent] {
    let selection = subscriber.selection
    guard let limiter, selection.readsValues, !changes.isEmpty else {
      return changes.compactMap(selection.event)
    }
    return await limiter.select {
      var events = changes.compactMap(selection.event)
      // A turn of the workers for each slice might not keep up with the writes.
      for _ in 1..<Self.slicesPerTurn where events.reduce(0, { $0 + $1.size }) < CacheEvent.largeBytes / 2 {
        guard let revision = subscriber.catchUpPosition,
          let more = cache.state.withLockedValue({ $0.catchUp(subscriber, after: revision) })
        else { break }
        events += more.compactMap(selection.event)
      }
      return events
    }
  }

  func cancel() {
    subscriber.cancel()
    cache.state.withLockedValue { $0.unsubscribe(subscriber) }
  }
}
