internal import KubeObject
internal import KubeSchema
internal import Synchronization
internal import WatchCache

/// The results of reads from watch caches, each valid until its cache changes.
///
/// Admission asks the same eight questions for every pod of a namespace, of resources that rarely change.
final class RecentReads: Sendable {
  struct Query: Hashable {
    let resource: GroupResource
    let namespace: String
    /// nil for all objects of the namespace.
    let name: String?
  }

  /// Identifies the content of a cache.
  struct Version {
    fileprivate let cache: StoreCache
    private let revision: Int64
    private let changes: Int

    /// Returns nil while reads go to the store instead.
    init?(of cache: StoreCache) {
      let figures = cache.figures
      guard figures.revision > 0, cache.refusal == nil else { return nil }
      (self.cache, revision, changes) = (cache, figures.revision, figures.changes)
    }

    fileprivate var isCurrent: Bool {
      Version(of: cache).map { $0.revision == revision && $0.changes == changes } ?? false
    }
  }

  /// Of stored bytes and names. Beyond it all entries are dropped.
  private static let maxBytes = 1 << 20
  private static let entryBytes = 256

  private let state = Mutex<(entries: [Query: (version: Version, objects: [JSONValue])], bytes: Int)>(
    ([:], 0))

  subscript(_ query: Query) -> [JSONValue]? {
    guard let entry = state.withLock({ $0.entries[query] }), entry.version.isCurrent else { return nil }
    return entry.objects
  }

  /// - version: taken before the objects were read, so that they are not older.
  func keep(_ objects: [JSONValue], storedBytes: Int, for query: Query, at version: Version) {
    let bytes = storedBytes + Self.entryBytes + query.namespace.utf8.count + (query.name?.utf8.count ?? 0)
    guard bytes <= Self.maxBytes else { return }
    state.withLock { state in
      if state.bytes + bytes > Self.maxBytes { state = ([:], 0) }
      state.entries[query] = (version, objects)
      state.bytes += bytes
    }
  }
}
