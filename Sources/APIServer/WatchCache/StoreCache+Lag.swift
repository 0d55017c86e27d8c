internal import NIOConcurrencyHelpers
internal import Synchronization

extension StoreCache {
  /// Whether the cache serves a state from before `revision`. That of a quiet resource does until
  /// `requestProgress` has had its effect. A cache that is empty, stopped or refused by the store is not behind.
  package func isBehind(_ revision: Int64) -> Bool {
    let isFed = feed.withLock { !$0.isStopped && ($0.watch != nil || $0.mustLoad) }
    return isFed && state.withLockedValue { $0.refusal == nil && $0.revision > 0 && $0.revision < revision }
  }

  /// Asks the store for its revision, which the cache reaches once it has all changes before it.
  package func requestProgress() async {
    feed.withLock { $0.isAsked = false }
    await askProgress()
  }
}
