package import KubeStorage

/// What a resource's objects are selected by, read from the stored bytes.
package struct ObjectAttributes: Sendable, Equatable {
  package var namespace: String
  package var name: String
  package var labels: [String: String]
  /// Selectable fields by path, for example "spec.nodeName".
  package var fields: [String: String]

  package init(
    namespace: String, name: String, labels: [String: String] = [:], fields: [String: String] = [:]
  ) {
    self.namespace = namespace
    self.name = name
    self.labels = labels
    self.fields = fields
  }
}

/// How new a list must be, according to the request's `resourceVersion`.
package enum VersionMatch: Sendable, Equatable {
  /// Unset: at least as new as the store was when the request came.
  case consistent
  /// "0": whatever the cache holds.
  case any
  case notOlderThan(Int64)
  case exact(Int64)
}

/// Which objects a list or a watch is about. The index fields only narrow; `preselects` and `matches` decide.
package struct CacheScope: Sendable {
  /// The keys' prefix, ending in "/", or one whole key where `isSingleKey`.
  package var prefix: [UInt8]
  package var isSingleKey: Bool
  /// A field that must have this value, where the selector says so: lets dispatch skip other watchers.
  package var indexedField: (path: String, value: String)?
  /// Selectors on labels and fields; nil: all. Objects that cannot be decoded have no attributes and match.
  /// Called with locks held, so it must not call the cache.
  package var matches: (@Sendable (ObjectAttributes) -> Bool)?
  /// Selects by the key or the indexed field, so that nothing is decoded. With locks held too.
  package var preselects: (@Sendable (CachedObject) -> Bool)?
  /// Whether a watch is not to be told of an update, by the stored bytes before and after. With locks held too.
  package var hidesUpdate: (@Sendable ([UInt8], [UInt8]) -> Bool)?
  /// Whether a watch gets `replaced` in place of `modified`, so that it can select further by itself.
  package var includesPrevious = false

  package init(
    prefix: [UInt8], isSingleKey: Bool = false, indexedField: (path: String, value: String)? = nil,
    matches: (@Sendable (ObjectAttributes) -> Bool)? = nil
  ) {
    self.prefix = prefix
    self.isSingleKey = isSingleKey
    self.indexedField = indexedField
    self.matches = matches
  }
}

package struct ListRequest: Sendable {
  package var scope: CacheScope
  package var version: VersionMatch
  /// 0: no limit.
  package var limit: Int
  /// The previous page's `continueKey`. The version must then be `.exact`, with that page's revision.
  package var continueKey: [UInt8]?

  package init(
    scope: CacheScope, version: VersionMatch, limit: Int = 0, continueKey: [UInt8]? = nil
  ) {
    self.scope = scope
    self.version = version
    self.limit = limit
    self.continueKey = continueKey
  }
}

package struct ListPage: Sendable {
  package var items: [CachedObject]
  package var revision: Int64
  /// Where the next page begins; nil after the last.
  package var continueKey: [UInt8]?
  /// Objects after this page; nil where a selector makes it unknown.
  package var remaining: Int64?

  package init(items: [CachedObject], revision: Int64, continueKey: [UInt8]?, remaining: Int64?) {
    self.items = items
    self.revision = revision
    self.continueKey = continueKey
    self.remaining = remaining
  }
}

package struct WatchRequest: Sendable {
  /// Where a watch begins.
  package enum Start: Sendable, Equatable {
    /// Events after this revision (0: after what is there now); `expired` where the store has lost them.
    case after(Int64)
    /// The state as ADDED events, then what follows. With `endBookmark` (sendInitialEvents) a bookmark that
    /// carries k8s.io/initial-events-end marks the end of the state.
    case state(VersionMatch, endBookmark: Bool)
  }

  package var scope: CacheScope
  package var start: Start
  /// Whether the watch gets a bookmark about once a minute.
  package var bookmarks: Bool
  /// When the caller will end the watch: a last bookmark comes shortly before.
  package var deadline: ContinuousClock.Instant?
  /// With `after`: a bookmark comes as soon as everything that the store had at the start has been delivered.
  package var reportsCatchUp = false
  package var limiter: (any CatchUpLimiter)?

  package init(
    scope: CacheScope, start: Start, bookmarks: Bool, deadline: ContinuousClock.Instant? = nil
  ) {
    self.scope = scope
    self.start = start
    self.bookmarks = bookmarks
    self.deadline = deadline
  }
}

/// An event as one watcher sees it, its selectors applied to the object before and after.
package enum CacheEvent: Sendable, Equatable {
  case added(CachedObject)
  case modified(CachedObject)
  case replaced(CachedObject, by: CachedObject)
  /// The last version that matched. `revision` is that of the write that deleted it or made it stop matching.
  case deleted(CachedObject, revision: Int64)
  case bookmark(revision: Int64, endsInitialEvents: Bool)
}

/// Why the cache did not answer.
package enum CacheFailure: Error, Sendable, Equatable {
  /// 410 Gone, reason Expired: the revision asked for is below the window.
  case expired(requested: Int64, oldest: Int64)
  /// The revision asked for did not come in time: 504 with "Too large resource version".
  case tooLargeVersion(requested: Int64, current: Int64)
  /// The watcher did not keep up and was closed; the client resumes from its last revision.
  case tooSlow
  case store(StoreFailure)
  case stopped
}

package protocol CacheWatcher: Sendable {
  /// Events that are there, some 64 KB at a time, waiting for one at least; nil after `cancel`, and when the
  /// calling task is cancelled. One caller at a time.
  ///
  /// Events that come while it waits go to `outlet` instead, as long as that has room.
  func next(outlet: EventOutlet?) async throws(CacheFailure) -> [CacheEvent]?
  func cancel()
}

extension CacheWatcher {
  package func next() async throws(CacheFailure) -> [CacheEvent]? { try await next(outlet: nil) }
}

/// One resource's objects, synced with the store. The registry uses the cache only through this protocol.
package protocol ResourceCache: Sendable {
  func get(
    _ key: [UInt8], version: VersionMatch
  ) async throws(CacheFailure) -> (object: CachedObject?, revision: Int64)
  func list(_ request: ListRequest) async throws(CacheFailure) -> ListPage
  func watch(_ request: WatchRequest) async throws(CacheFailure) -> any CacheWatcher
}
