internal import Catalog
internal import KubeSchema
internal import Registry
internal import Sharding
internal import Synchronization
internal import WatchCache

/// All that is served now. A change of the custom resources puts a new state in the place of the old;
/// requests under way keep theirs.
final class HandlerTable: Sendable {
  final class State: Sendable {
    let catalog: ServedCatalog
    fileprivate let handlers: [GroupVersionResource: ResourceHandler]

    subscript(_ name: GroupVersionResource) -> ResourceHandler? { handlers[name] }

    var series: [RequestSeries] { handlers.values.map(\.series) }

    /// Each cache once, although the versions of a resource share it.
    func caches(of store: ConnectedStore) -> [StoreCache] {
      var seen: Set<ObjectIdentifier> = []
      let all = handlers.values.compactMap {
        $0.registry.storage.storeIndex == store.index ? $0.cache as? StoreCache : nil
      }
      return all.filter { seen.insert(ObjectIdentifier($0)).inserted }
    }

    /// In whichever version it is preferred in.
    func handler(_ name: GroupResource) -> ResourceHandler? {
      guard let group = catalog.group(name.group) else { return nil }
      for version in group.versions {
        let full = GroupVersionResource(group: name.group, version: version.version, resource: name.resource)
        if let handler = handlers[full] { return handler }
      }
      return nil
    }

    init(catalog: ServedCatalog, handlers: [ResourceHandler]) {
      self.catalog = catalog
      self.handlers = Dictionary(handlers.map { ($0.served.name, $0) }) { first, _ in first }
    }

    /// All other handlers are shared with `state`.
    init(_ state: State, removing removed: [GroupVersionResource], adding added: [ResourceHandler]) {
      var (catalog, handlers) = (state.catalog, state.handlers)
      for name in removed {
        catalog.remove(name)
        handlers[name] = nil
      }
      for handler in added {
        catalog.insert(handler.served)
        handlers[handler.served.name] = handler
      }
      (self.catalog, self.handlers) = (catalog, handlers)
    }
  }

  /// Invariant: catalog and handlers are of one state.
  private let state: Published<State>
  /// Yields the custom resources that each replacement has changed, for one consumer.
  let replacements = AsyncStream<[GroupVersionResource]>.makeStream()
  private let waiters = Mutex((nextID: 0, sinks: [Int: AsyncStream<Void>.Continuation]()))

  init(_ state: State) { self.state = Published(state) }

  var current: State { state.current }

  func replace(_ new: State, changing names: [GroupVersionResource] = []) {
    state.update { $0 = new }
    replacements.continuation.yield(names)
    for sink in waiters.withLock({ Array($0.sinks.values) }) { sink.yield() }
  }

  /// Waits until `find` has a result for the current state. Returns nil if the task is cancelled first.
  func first<Value>(_ find: (State) -> Value?) async -> Value? {
    let (changes, sink) = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))
    let id = waiters.withLock { waiters in
      waiters.nextID += 1
      waiters.sinks[waiters.nextID] = sink
      return waiters.nextID
    }
    defer { waiters.withLock { $0.sinks[id] = nil } }
    sink.yield()
    for await _ in changes { if let value = find(current) { return value } }
    return nil
  }
}
