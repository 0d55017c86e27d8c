package import KubeObject
package import KubeSchema
package import KubeTypes
internal import MetricTypes

/// The objects that a process watches, shared by all of its reconcilers. It may lag behind the API server.
///
/// Every list is sorted by namespace and name. A resource that is not watched reads as empty.
package struct Cache: Sendable {
  /// The stores that typed reads use.
  var stores: [GroupVersionResource: IndexedStore] = [:]
  /// The stores of `ReconcilePlan.subscribe`, for resources that `stores` doesn't have completely.
  var metadataStores: [GroupVersionResource: IndexedStore] = [:]
  /// How many objects typed lists have returned: a measure of work that needs no clock.
  let listedObjects = Counter()

  package init() {}

  /// An empty cache with the reconciler's indexes, in which its resources are synced and connected. For tests.
  package init(for reconciler: some Reconciler) {
    let watches = Watches(of: reconciler)
    for subscription in watches.subscriptions { addConnectedStore(subscription.resource) }
    for definition in watches.indexes { stores[definition.resource]?.add(definition) }
  }

  // MARK: Typed reads

  package func get<Object: ResourceView>(_ type: Object.Type, _ key: ObjectKey) -> Object? {
    read(Object.resource) { $0[key] }.flatMap { $0 }.map { Object($0) }
  }

  package func get<Object: ResourceView>(_ type: Object.Type, namespace: String = "", name: String) -> Object?
  {
    get(type, ObjectKey(namespace: namespace, name: name))
  }

  package func list<Object: ResourceView>(_ type: Object.Type) -> [Object] { views { $0.ordered[...] } }

  package func list<Object: ResourceView>(_ type: Object.Type, in namespace: String) -> [Object] {
    views { $0.slots(in: namespace) }
  }

  /// The index must be registered with `Watches.index`.
  package func list<Object>(_ index: CacheIndex<Object>, _ value: String) -> [Object] {
    views { Self.slots(index.definition.name, value, in: $0)[...] }
  }

  /// The objects whose controller has this UID. An owner reference can name an object of another namespace.
  package func list<Object: ResourceView>(_ type: Object.Type, controlledBy uid: String) -> [Object] {
    views { Self.slots(BuiltInIndexes.controller, uid, in: $0)[...] }
  }

  /// The objects without a controller.
  package func orphans<Object: ResourceView>(_ type: Object.Type, in namespace: String) -> [Object] {
    views { Self.slots(BuiltInIndexes.controller, BuiltInIndexes.orphans(in: namespace), in: $0)[...] }
  }

  /// The pods with this `spec.nodeName`. The empty name gives those that are not bound.
  package func pods(onNode name: String) -> [Pod] {
    views { Self.slots(BuiltInIndexes.node, name, in: $0)[...] }
  }

  /// Pods are found by an index if the selector requires a label to have one value. Otherwise the namespace is
  /// scanned.
  package func list<Object: ResourceView>(
    _ type: Object.Type, in namespace: String, matching selector: LabelSelector
  ) -> [Object] {
    guard selector != .nothing else { return [] }
    let candidates: [Object] = views { store in
      var fewest = store.slots(in: namespace)
      for requirement in selector.requirements where requirement.values.count == 1 {
        let value = requirement.values[0].text
        guard requirement.requiresListedValue,
          let slots = store.slots(
            index: BuiltInIndexes.label, BuiltInIndexes.label(requirement.key, value, in: namespace))
        else { continue }
        if slots.count < fewest.count { fewest = slots[...] }
      }
      return fewest
    }
    return selector.isEverything ? candidates : candidates.filter { selector.matches($0.labels) }
  }

  // MARK: Keys and counts, which read no objects

  package func keys<Object: ResourceView>(_ type: Object.Type, in namespace: String? = nil) -> [ObjectKey] {
    read(Object.resource) { (namespace.map($0.slots(in:)) ?? $0.ordered[...]).map($0.key(at:)) } ?? []
  }

  package func keys<Object>(_ index: CacheIndex<Object>, _ value: String) -> [ObjectKey] {
    read(Object.resource) { Self.slots(index.definition.name, value, in: $0).map($0.key(at:)) } ?? []
  }

  package func count<Object: ResourceView>(_ type: Object.Type) -> Int {
    read(Object.resource) { $0.ordered.count } ?? 0
  }

  package func count<Object>(_ index: CacheIndex<Object>, _ value: String) -> Int {
    read(Object.resource) { Self.slots(index.definition.name, value, in: $0).count } ?? 0
  }

  // MARK: Resources of `ReconcilePlan.subscribe`

  package func get(_ resource: GroupVersionResource, _ key: ObjectKey) -> Unstructured? {
    (metadataStores[resource] ?? stores[resource])?[key].map { Unstructured($0) }
  }

  package func list(_ resource: GroupVersionResource, in namespace: String? = nil) -> [Unstructured] {
    guard let store = metadataStores[resource] ?? stores[resource] else { return [] }
    return (namespace.map(store.slots(in:)) ?? store.ordered[...]).map { Unstructured(store.object(at: $0)) }
  }

  package func count(_ resource: GroupVersionResource, in namespace: String) -> Int {
    (metadataStores[resource] ?? stores[resource])?.slots(in: namespace).count ?? 0
  }

  /// Whether the first list of the resource has arrived.
  package func isSynced(_ resource: GroupVersionResource) -> Bool {
    (metadataStores[resource] ?? stores[resource])?.isSynced ?? false
  }

  // MARK: Freshness

  /// The uptime since which the watch has been connected without a break, or nil while it is broken. A connected
  /// watch can still lag: see `ReconcilePlan.synchronize`.
  package func connectedSince<Object: ResourceView>(_ type: Object.Type) -> Duration? {
    read(Object.resource) { $0.connectedSince } ?? nil
  }

  package func isConnected(_ type: (some ResourceView).Type) -> Bool { connectedSince(type) != nil }

  // MARK: Changes, for tests and for components that keep their own cache

  package mutating func add<Object>(_ index: CacheIndex<Object>) {
    addConnectedStore(Object.resource)
    stores[Object.resource]?.add(index.definition)
  }

  @discardableResult
  package mutating func put<Object: ResourceView>(_ object: Object) -> CacheChange {
    put(PackedObject(object.json), in: Object.resource)
  }

  @discardableResult
  package mutating func put(_ object: PackedObject, in resource: GroupVersionResource) -> CacheChange {
    addConnectedStore(resource)
    let key = Unstructured(object).key
    let old = stores[resource]?.put(object, at: key)
    return CacheChange(resource: resource, key: key, old: old, new: object)
  }

  @discardableResult
  package mutating func remove<Object: ResourceView>(_ object: Object) -> CacheChange {
    remove(object.key, from: Object.resource)
  }

  @discardableResult
  package mutating func remove(_ key: ObjectKey, from resource: GroupVersionResource) -> CacheChange {
    CacheChange(resource: resource, key: key, old: stores[resource]?.remove(key), new: nil)
  }

  /// Adds an empty store with the built-in indexes, unless there is one.
  mutating func addStore(_ resource: GroupVersionResource) {
    guard stores.index(forKey: resource) == nil else { return }
    var store = IndexedStore()
    for definition in BuiltInIndexes.definitions(for: resource) { store.add(definition) }
    stores[resource] = store
  }

  /// Marks a resource as synced and connected, even if it has no objects.
  package mutating func addConnectedStore(_ resource: GroupVersionResource) {
    guard stores.index(forKey: resource) == nil else { return }
    addStore(resource)
    stores[resource]?.isSynced = true
    stores[resource]?.connectedSince = .zero
  }

  // MARK: Lookup

  private func read<Value>(_ resource: GroupVersionResource, _ body: (IndexedStore) -> Value) -> Value? {
    stores.index(forKey: resource).map { body(stores.values[$0]) }
  }

  private func views<Object: ResourceView>(_ select: (IndexedStore) -> ArraySlice<IndexedStore.Slot>)
    -> [Object]
  {
    let views = read(Object.resource) { store in select(store).map { Object(store.object(at: $0)) } } ?? []
    listedObjects.add(UInt64(views.count))
    return views
  }

  private static func slots(_ index: String, _ value: String, in store: IndexedStore) -> [IndexedStore.Slot] {
    guard let slots = store.slots(index: index, value) else {
      preconditionFailure("the index \(index) is not registered: call Watches.index")
    }
    return slots
  }
}

extension LabelRequirement {
  /// Whether only objects match whose label has one of `values`.
  fileprivate var requiresListedValue: Bool {
    switch comparison {
    case .equals, .isIn: true
    default: false
    }
  }
}
