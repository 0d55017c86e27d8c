internal import Catalog
internal import CustomResources
internal import Encryption
internal import Host
internal import KubeSchema
internal import KubeStorage
internal import Logging
internal import Registry
internal import ResourceMetrics
internal import ServiceAllocation
internal import Synchronization
internal import WatchCache

/// Builds the handler of each served resource. Caches are shared by all versions of a resource, and
/// live on while the catalog changes.
final class HandlerBuilder: Sendable {
  typealias MakeCache = @Sendable (any ObjectStore, _ prefix: String, StoredAttributes) -> any ResourceCache

  private let stores: [ConnectedStore]
  private let storePrefix: String
  private let environment: RegistryEnvironment
  private let allocator: any ServiceAllocator
  private let makeCache: MakeCache
  private let builtIn: [ServedResource]
  private struct Known {
    var cache: any ResourceCache
    /// Of a custom resource's CRD. Open watches, and the events that are kept encoded, are pruned,
    /// defaulted and selected by the schema that they began with: they end with it, and clients go on where
    /// they were.
    var specHash: Int?
  }

  /// By storage prefix.
  private let caches = Mutex<[String: Known]>([:])

  init(
    stores: [ConnectedStore], storePrefix: String, environment: RegistryEnvironment,
    allocator: any ServiceAllocator, additional: [ServedResource] = [], makeCache: @escaping MakeCache
  ) {
    builtIn = ServedCatalog.usual(Schema.shared.resources).map { ServedResource($0) } + additional
    self.stores = stores
    self.storePrefix = storePrefix
    self.environment = environment
    self.allocator = allocator
    self.makeCache = makeCache
  }

  /// Outdated caches stop last, because `table` sends requests to them until its handlers are replaced.
  func serve(custom: [ServedResource], in table: HandlerTable) {
    let custom = custom.filter { !isBuiltIn($0) }
    let catalog = ServedCatalog(builtIn: builtIn.map(relocated), custom: custom.map(relocated))
    let all = catalog.groups.flatMap { $0.versions.flatMap(\.resources) }
    let stored = Dictionary(grouping: all, by: \.storagePrefix).mapValues(Self.fields)
    let previous = caches.withLock { $0 }
    let handlers = all.map { handler($0, stored[$0.storagePrefix] ?? []) }
    table.replace(HandlerTable.State(catalog: catalog, handlers: handlers))
    let current = caches.withLock { $0 }
    for (prefix, known) in previous where known.specHash != current[prefix]?.specHash {
      (known.cache as? StoreCache)?.stop()
    }
    drop(except: Set(all.map(\.storagePrefix)))
  }

  /// For the server's own writes to a custom resource that need not be served; nil for one that never is.
  func uncached(custom: ServedResource) -> (served: ServedResource, registry: Registry)? {
    guard !isBuiltIn(custom) else { return nil }
    let served = relocated(custom)
    return (
      served,
      Registry(served, storage: CachedStorage(stores[0].objects, cache: NoCache()), environment: environment)
    )
  }

  /// A CRD that has a built-in resource's name gets no hold of it, in whichever version.
  private func isBuiltIn(_ custom: ServedResource) -> Bool {
    builtIn.contains { $0.groupResource == custom.groupResource }
  }

  /// What any version of one resource can be selected by.
  private static func fields(_ versions: [ServedResource]) -> [SelectableFields.Field] {
    var names: Set<String> = []
    return versions.flatMap { SelectableFields.of($0).fields }.filter { names.insert($0.name).inserted }
  }

  /// The tables have upstream's usual prefix.
  private func relocated(_ served: ServedResource) -> ServedResource {
    guard served.storagePrefix.hasPrefix("/registry") else { return served }
    return served.stored(under: storePrefix + served.storagePrefix.dropFirst("/registry".utf8.count))
  }

  /// Those of resources that are no longer served end.
  private func drop(except prefixes: Set<String>) {
    let gone = caches.withLock { caches in
      let gone = caches.filter { !prefixes.contains($0.key) }
      caches = caches.filter { prefixes.contains($0.key) }
      return gone
    }
    for known in gone.values { (known.cache as? StoreCache)?.stop() }
  }

  func stop() { drop(except: []) }

  private func handler(_ served: ServedResource, _ fields: [SelectableFields.Field]) -> ResourceHandler {
    let selectable = SelectableFields.of(served)
    let attributes = StoredAttributes(served: served, fields: fields)
    let specHash: Int? = served.custom?.specHash
    let store = stores.first { $0.prefixes.contains(served.storagePrefix) } ?? stores[0]
    let cache = caches.withLock { (caches) -> any ResourceCache in
      guard served.isStored else { return NoCache() }
      if let known = caches[served.storagePrefix], known.specHash == specHash { return known.cache }
      let made = makeCache(store.objects, served.storagePrefix + "/", attributes)
      caches[served.storagePrefix] = Known(cache: made, specHash: specHash)
      return made
    }
    let registry = Registry(
      served, storage: CachedStorage(store.objects, index: store.index, cache: cache),
      environment: environment,
      allocator: served.groupResource == GroupResource(group: "", resource: "services") ? allocator : nil)
    return ResourceHandler(served: served, registry: registry, cache: cache, selectable: selectable)
  }
}

/// Of resources that are asked and not kept.
private struct NoCache: ResourceCache {
  func get(
    _ key: [UInt8], version: VersionMatch
  ) async throws(CacheFailure) -> (object: CachedObject?, revision: Int64) { throw .stopped }
  func list(_ request: ListRequest) async throws(CacheFailure) -> ListPage { throw .stopped }
  func watch(_ request: WatchRequest) async throws(CacheFailure) -> any CacheWatcher { throw .stopped }
}

extension HandlerBuilder {
  convenience init(
    _ context: ServerContext, environment: RegistryEnvironment, allocator: any ServiceAllocator
  ) {
    let memory = DerivedMemory()
    var limits = CacheLimits()
    limits.deliveryDelay = TestDelay.duration
    self.init(
      stores: context.stores, storePrefix: context.options.storePrefix, environment: environment,
      allocator: allocator,
      additional: context.options.servesResourceMetrics ? MetricsResources.all : []
    ) { [logger = context.logger, limits] store, prefix, attributes in
      StoreCache(
        store: store, prefix: Array(prefix.utf8), indexedField: attributes.indexedField, limits: limits,
        memory: memory, attributes: attributes.read, indexedAttributes: attributes.indexedOnly.read,
        onRefusal: {
          logger.error("the watch cache of \(prefix) can't follow the store, and keeps trying: \($0)")
        })
    }
    context.health.add(context.informerProgress.check(context.handlers))
  }
}
