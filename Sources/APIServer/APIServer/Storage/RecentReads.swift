internal import KubeObject
internal import KubeSchema
internal import Sharding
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
    private let cache: StoreCache
    private let generation: Int

    /// Returns nil while reads go to the store instead.
    init?(of cache: StoreCache) {
      (self.cache, generation) = (cache, cache.generation)
      if generation == 0 { return nil }
    }

    fileprivate var isCurrent: Bool { cache.generation == generation }
  }

  /// Of stored bytes and names for one thread. Beyond it all of its entries are dropped.
  private static let maxBytes = 1 << 20
  private static let entryBytes = 256

  /// `bytes` is at least the size of the entries.
  private let state = PerThread<(entries: [Query: (version: Version, objects: [JSONValue])], bytes: Int)>(
    ([:], 0))

  subscript(_ query: Query) -> [JSONValue]? {
    state.withOwn { state in state.entries[query].flatMap { $0.version.isCurrent ? $0.objects : nil } }
  }

  func removeAll() { state.forEach { $0 = ([:], 0) } }

  /// - version: taken before the objects were read, so that they are not older.
  func keep(_ objects: [JSONValue], storedBytes: Int, for query: Query, at version: Version) {
    let bytes = storedBytes + Self.entryBytes + query.namespace.utf8.count + (query.name?.utf8.count ?? 0)
    guard bytes <= Self.maxBytes else { return }
    state.withOwn { state in
      if state.bytes + bytes > Self.maxBytes { state = ([:], 0) }
      state.entries[query] = (version, objects)
      state.bytes += bytes
    }
  }
}
