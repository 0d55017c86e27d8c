package import KubeStorage
internal import NIOConcurrencyHelpers
internal import Synchronization
internal import Timing

/// Waits until watch caches and their consumers have processed every write that the store has committed.
package enum CacheBarrier {
  package struct Outcome: Sendable, Equatable {
    /// The store's revision when the wait began.
    package var revision: Int64
    /// The caches and consumers that had not reached it by the deadline, sorted.
    package var lagging: [String]
  }

  /// A cache that starts later needs no waiting, because it loads a state that is at least as new.
  /// - Parameter caches: Returns the caches that requests are served from now.
  package static func wait(
    for caches: () -> [StoreCache], in store: any ObjectStore, until deadline: ContinuousClock.Instant
  ) async throws(StoreFailure) -> Outcome {
    let before = caches().map { (cache: $0, revision: $0.figures.revision) }
    let revision = try await store.currentRevision()
    // A cache can be ahead of a later read only if the store was restored from a backup.
    for known in before where known.revision > revision { known.cache.loadAnew() }
    let current = caches()
    let lagging = await withTaskGroup(of: [String].self, returning: [String].self) { group in
      for cache in current {
        group.addTask { await cache.waitUntilSynced(to: revision, until: deadline) }
      }
      var lagging: [String] = []
      for await names in group { lagging += names }
      return lagging
    }
    return Outcome(revision: revision, lagging: lagging.sorted())
  }
}

extension StoreCache {
  private static let consumerPolls = Backoff(initial: .milliseconds(1), maximum: .milliseconds(10))

  /// Returns what still lags at the deadline, or when the task is cancelled.
  fileprivate func waitUntilSynced(to revision: Int64, until deadline: ContinuousClock.Instant) async
    -> [String]
  {
    var pause = Duration.zero
    while true {
      let names = lagging(behind: revision)
      let now = runtime.now
      if names.isEmpty || now >= deadline || Task.isCancelled { return names }
      if figures.revision < revision {
        // The wait is short, because a refusal does not end it.
        _ = await wait(for: revision, min(deadline - now, Self.askAgain))
      } else {
        pause = Self.consumerPolls.delay(after: pause)
        try? await runtime.sleep(until: now + pause)
      }
    }
  }

  /// A cache that has not started, has stopped or is refused by the store serves nothing, so it does not lag.
  private func lagging(behind revision: Int64) -> [String] {
    let (isRunning, mustLoad) = feed.withLock { ($0.task != nil && !$0.isStopped, $0.mustLoad) }
    guard isRunning else { return [] }
    let registered = consumers.withLock { $0 }
    // The lock keeps a reload from coming between reading `delivered` and queueing a bookmark for it.
    return state.withLockedValue { state -> [String] in
      guard state.refusal == nil else { return [] }
      guard !mustLoad, state.revision >= revision else {
        return ["the watch cache of \(String(decoding: prefix, as: UTF8.self))"]
      }
      let offered = delivered.load(ordering: .acquiring)
      return registered.filter { !$0.poll(for: revision, delivered: offered) }.map(\.name)
    }
  }
}
