package import KubeObject
package import KubeSchema
package import KubeTypes

/// The resources that a reconciler needs cached, and the keys that their changes queue.
///
/// A reconciler starts once all of them are synced. All cached objects are then replayed to it as adds.
package struct Watches: Sendable {
  struct Trigger: Sendable {
    var resource: GroupVersionResource
    var keys: @Sendable (CacheChange, Cache) -> [ObjectKey]
  }

  /// What is needed of each resource, in the order of registration.
  package private(set) var subscriptions: [Subscription] = []
  package private(set) var startKeys: [ObjectKey] = []
  package private(set) var observed: [GroupVersionResource] = []
  private(set) var triggers: [Trigger] = []
  private(set) var indexes: [IndexDefinition] = []

  package init() {}

  package init(of reconciler: some Reconciler) { reconciler.register(&self) }

  /// Each change queues the object's key.
  package mutating func reconcile<Object: ResourceView>(_ type: Object.Type) {
    trigger(type) { change, _ in [change.key] }
  }

  /// Each change queues the object's controller, before and after, if it is of the owner's kind. The key has the
  /// object's namespace.
  package mutating func owns<Object: ResourceView, Owner: ResourceView>(
    _ type: Object.Type, ownedBy owner: Owner.Type
  ) {
    let (group, kind) = (Owner.groupVersionKind.group, Owner.groupVersionKind.kind)
    trigger(type) { change, _ in
      change.controllers.filter { $0.kind == kind && $0.group == group }
        .map { ObjectKey(namespace: change.key.namespace, name: $0.name) }
    }
  }

  /// Each change queues the keys that `keys` returns for the old and the new object. The cache already shows it.
  @_specialize(where Object == Pod)
  package mutating func watch<Object: ResourceView>(
    _ type: Object.Type, _ keys: @escaping @Sendable (_ old: Object?, _ new: Object?, Cache) -> [ObjectKey]
  ) {
    trigger(type) { change, cache in
      keys(change.oldObject.map { Object($0) }, change.newObject.map { Object($0) }, cache)
    }
  }

  /// Changes go to `Reconciler.observe`.
  package mutating func observe<Object: ResourceView>(_ type: Object.Type) {
    read(type)
    if !observed.contains(Object.resource) { observed.append(Object.resource) }
  }

  /// The resource is cached, and its changes queue nothing.
  package mutating func read<Object: ResourceView>(_ type: Object.Type) {
    if !subscriptions.contains(where: { $0.resource == Object.resource }) {
      subscriptions.append(Subscription(Object.resource))
    }
  }

  /// The reconciler needs only this part of the resource. It sees more if another reconciler needs more.
  package mutating func narrow<Object: ResourceView>(
    _ type: Object.Type, namespace: String = "", labelSelector: String = "", fieldSelector: String = "",
    onlyMetadata: Bool = false
  ) {
    subscriptions.removeAll { $0.resource == Object.resource }
    subscriptions.append(
      Subscription(
        Object.resource, namespace: namespace, labelSelector: labelSelector, fieldSelector: fieldSelector,
        onlyMetadata: onlyMetadata))
  }

  package mutating func index<Object>(_ index: CacheIndex<Object>) {
    read(Object.self)
    indexes.append(index.definition)
  }

  /// The key is queued once when the reconciler starts. Periodic work requeues itself.
  package mutating func start(_ key: ObjectKey) { startKeys.append(key) }

  /// The keys that a change queues, apart from those of `Reconciler.observe`.
  package func keys(for change: CacheChange, in cache: Cache) -> [ObjectKey] {
    triggers.filter { $0.resource == change.resource }.flatMap { $0.keys(change, cache) }
  }

  mutating func trigger<Object: ResourceView>(
    _ type: Object.Type, _ keys: @escaping @Sendable (CacheChange, Cache) -> [ObjectKey]
  ) {
    read(type)
    triggers.append(Trigger(resource: Object.resource, keys: keys))
  }
}
