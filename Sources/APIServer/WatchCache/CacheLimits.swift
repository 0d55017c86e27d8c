/// How much a cache keeps, and how long it waits.
package struct CacheLimits: Sendable {
  /// While the objects take more than this, new ones are kept as differences from similar ones.
  package var wholeBytes = 16 << 20
  /// A watch can resume for this long. Events beyond the two bounds below are read from the store.
  package var windowSeconds = 75
  package var windowEvents = 100_000
  /// The limit for old versions that only the window holds. It rises to a twelfth of the objects' size if
  /// that is more.
  package var windowBytes = 8 << 20
  /// So much is kept even if it is older, for clients that come back late.
  package var quietEvents = 100
  package var quietBytes = 64 << 10
  /// The limit of a watcher's queue. A watcher that exceeds it falls behind, and later catches up from the
  /// window.
  package var queuedEvents = 1_000
  package var queuedBytes = 1 << 20
  /// How many changes a watcher that is behind looks at in one step.
  package var sliceChanges = 1_000
  /// Seconds between bookmarks, and how long before its deadline a watcher gets its last.
  package var bookmarkSeconds = 60
  package var lastBookmarkSeconds = 2
  /// How long a request waits for the revision that it needs.
  package var revisionTimeout: Duration = .seconds(3)
  /// How long a watch waits for the first load.
  package var loadTimeout: Duration = .seconds(10)
  /// States that are kept for lists read in pages.
  package var pagedLists = 16
  /// For tests: the time that a delivery takes from the store to the cache, and again to a `CacheConsumer`.
  package var deliveryDelay: Duration?

  package init() {}
}
