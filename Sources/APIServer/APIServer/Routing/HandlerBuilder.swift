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
    let formats = SharedFormats()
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

  func serveBuiltIn(in table: HandlerTable) {
    let catalog = ServedCatalog(builtIn: builtIn.map(relocated), custom: [])
    let all = catalog.groups.flatMap { $0.versions.flatMap(\.resources) }
    let stored = Dictionary(grouping: all, by: \.storagePrefix).mapValues(Self.fields)
    let handlers = all.map { handler($0, stored[$0.storagePrefix] ?? []) }
    table.replace(HandlerTable.State(catalog: catalog, handlers: handlers))
  }

  /// Replaces the versions of these custom resources, and builds no other handler. Calls must not overlap.
  func serve(custom changes: [GroupResource: [ServedResource]], in table: HandlerTable) {
    let state = table.current
    var removed: [GroupVersionResource] = []
    var added: [ResourceHandler] = []
    var outdated: [Known] = []
    for (name, versions) in changes where !isBuiltIn(name) {
      let old = (state.catalog.group(name.group)?.versions ?? []).compactMap {
        state[GroupVersionResource(group: name.group, version: $0.version, resource: name.resource)]?.served
      }
      let new = versions.map(relocated).sorted {
        VersionPriority($0.name.version) > VersionPriority($1.name.version)
      }
      if let former = old.first, former.custom?.specHash != new.first?.custom?.specHash,
        let known = caches.withLock({ $0.removeValue(forKey: former.storagePrefix) })
      {
        outdated.append(known)
      }
      let fields = Self.fields(new)
      removed += old.map(\.name)
      added += new.map { handler($0, fields, replacing: state[$0.name]) }
    }
    table.replace(
      HandlerTable.State(state, removing: removed, adding: added),
      changing: removed + added.map(\.served.name))
    // They stop last, because `table` sends requests to them until its handlers are replaced.
    for known in outdated { (known.cache as? StoreCache)?.stop() }
  }

  /// For the server's own writes to a custom resource that need not be served; nil for one that never is.
  func uncached(custom: ServedResource) -> (served: ServedResource, registry: Registry)? {
    guard !isBuiltIn(custom.groupResource) else { return nil }
    let served = relocated(custom)
    return (
      served,
      Registry(served, storage: CachedStorage(stores[0].objects, cache: NoCache()), environment: environment)
    )
  }

  /// A CRD that has a built-in resource's name gets no hold of it, in whichever version.
  private func isBuiltIn(_ name: GroupResource) -> Bool { builtIn.contains { $0.groupResource == name } }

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

  func stop() {
    for known in caches.withLock({ exchange(&$0, with: [:]) }).values { (known.cache as? StoreCache)?.stop() }
  }

  /// The new handler continues the metrics of the one that it replaces.
  private func handler(
    _ served: ServedResource, _ fields: [SelectableFields.Field], replacing former: ResourceHandler? = nil
  ) -> ResourceHandler {
    let selectable = SelectableFields.of(served)
    let attributes = StoredAttributes(served: served, fields: fields)
    let specHash: Int? = served.custom?.specHash
    let store = stores.first { $0.prefixes.contains(served.storagePrefix) } ?? stores[0]
    let known = caches.withLock { (caches) -> Known in
      guard served.isStored else { return Known(cache: NoCache()) }
      if let known = caches[served.storagePrefix], known.specHash == specHash { return known }
      let made = Known(
        cache: makeCache(store.objects, served.storagePrefix + "/", attributes), specHash: specHash)
      caches[served.storagePrefix] = made
      return made
    }
    let registry = Registry(
      served, storage: CachedStorage(store.objects, index: store.index, cache: known.cache),
      environment: environment,
      allocator: served.groupResource == GroupResource(group: "", resource: "services") ? allocator : nil)
    return ResourceHandler(
      served: served, registry: registry, cache: known.cache, formats: known.formats, selectable: selectable,
      series: former?.series ?? RequestSeries())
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
