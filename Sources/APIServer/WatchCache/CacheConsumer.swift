internal import Synchronization

/// A watcher inside the API server, such as an informer, that `CacheBarrier` waits for.
///
/// Its owner handles events in order, and calls `recordProcessed` for each bookmark. The barrier puts a
/// bookmark behind the queued events, so the consumer does no extra work while nobody waits for it.
package final class CacheConsumer: Sendable {
  /// The progress of the current watch. A new watch starts from zero, because it rebuilds the owner's state.
  private struct Progress {
    var subscriber: Subscriber?
    var processed: Int64 = 0
    /// The revision of the last bookmark that a barrier has queued.
    var requested: Int64 = 0
  }

  let name: String
  private let cache: any ResourceCache
  /// It is taken after the cache's state and before the subscriber's inbox.
  private let progress = Mutex(Progress())

  /// Starts the cache, and registers the consumer with it until `close`.
  package init(name: String, of cache: any ResourceCache) {
    self.name = name
    self.cache = cache
    guard let cache = cache as? StoreCache else { return }
    cache.consumers.withLock { $0.append(self) }
    cache.start()
  }

  package func close() {
    guard let cache = cache as? StoreCache else { return }
    cache.consumers.withLock { consumers in consumers.removeAll { $0 === self } }
  }

  /// Starts a watch that takes the place of the previous one.
  package func watch(_ request: WatchRequest) async throws(CacheFailure) -> any CacheWatcher {
    let watcher = try await cache.watch(request)
    let subscriber = (watcher as? StoreCacheWatcher)?.subscriber
    progress.withLock { $0 = Progress(subscriber: subscriber) }
    guard let cache = cache as? StoreCache, let delay = cache.limits.deliveryDelay else { return watcher }
    return DelayedCacheWatcher(watcher, by: delay, on: cache.runtime)
  }

  /// Records that every event before the bookmark at this revision has taken effect.
  package func recordProcessed(upTo revision: Int64) { progress.withLock { $0.processed = revision } }

  /// Returns whether the consumer has processed `revision`. If not, it queues a bookmark that will tell.
  /// - Parameter delivered: The revision up to which the cache has offered all changes to its subscribers.
  func poll(for revision: Int64, delivered: Int64) -> Bool {
    progress.withLock { progress in
      guard let subscriber = progress.subscriber, !subscriber.hasEnded else { return false }
      if progress.processed >= revision { return true }
      if progress.requested < revision, delivered >= revision, subscriber.offerBookmark(delivered) {
        progress.requested = delivered
      }
      return false
    }
  }
}
