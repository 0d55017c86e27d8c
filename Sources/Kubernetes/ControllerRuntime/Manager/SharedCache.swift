internal import KubeObject
internal import KubeSchema
internal import KubeTypes
internal import PlantedBugs

/// The cache of a controller manager, and the subscriptions that fill it.
///
/// Invariant: each feed has a store, and `registered` and `dynamic` name each feed once.
struct SharedCache: Sendable {
  private(set) var cache = Cache()
  private(set) var feeds: [SubscriptionID: Feed] = [:]
  private var registered: [GroupVersionResource: SubscriptionID] = [:]
  private var dynamic: [GroupVersionResource: SubscriptionID] = [:]
  private var lastID = 0
  /// Feeds that may have a barrier to send.
  private var barrierCandidates: [SubscriptionID] = []
  private var outputs: [ComponentOutput] = []

  var isOpen: Bool { !feeds.isEmpty }

  /// The subscription behind typed reads of the resource.
  func feedID(of resource: GroupVersionResource) -> SubscriptionID? { registered[resource] }

  mutating func takeOutputs() -> [ComponentOutput] {
    for id in barrierCandidates where feeds[id]?.startBarrier() == true { outputs.append(.synchronize(id)) }
    barrierCandidates.removeAll(keepingCapacity: true)
    defer { outputs = [] }
    return outputs
  }

  // MARK: Registered resources

  /// Subscribes once to each resource that any controller has registered.
  mutating func open(for controllers: [Watches]) {
    for (controller, watches) in controllers.enumerated() {
      for subscription in watches.subscriptions {
        let id = registered[subscription.resource] ?? nextID()
        var feed = feeds[id] ?? Feed(subscription, isDynamic: false)
        feed.subscription = feed.subscription.widened(for: subscription)
        feed.readers.append(controller)
        feeds[id] = feed
        registered[subscription.resource] = id
        cache.addStore(subscription.resource)
      }
      for index in watches.indexes { cache.stores[index.resource]?.add(index) }
    }
    outputs += feeds.sorted { $0.key < $1.key }.map { .subscribe($0.key, $0.value.subscription) }
  }

  mutating func close() {
    outputs += feeds.keys.sorted().map { .unsubscribe($0) }
    (feeds, registered, dynamic) = ([:], [:], [:])
    cache = Cache()
  }

  // MARK: Resources found at run time

  /// The subscription behind `ReconcilePlan.subscribe`: the registered one if that has all objects.
  func dynamicFeedID(of resource: GroupVersionResource) -> SubscriptionID? {
    if let id = registered[resource], feeds[id]?.subscription.selectsAll == true { return id }
    return dynamic[resource]
  }

  /// Returns the feed, unless the controller had subscribed to it already.
  mutating func subscribe(_ controller: Int, to resource: GroupVersionResource, onlyOwnership: Bool) -> Feed?
  {
    var subscription = Subscription(resource, onlyMetadata: true)
    subscription.onlyOwnership = onlyOwnership
    var id = dynamicFeedID(of: resource) ?? addDynamicFeed(subscription)
    if !onlyOwnership, let narrow = feeds[id], narrow.subscription.onlyOwnership {
      // The store stays, and the first list of the new subscription brings it up to date.
      feeds[id] = nil
      outputs.append(.unsubscribe(id))
      id = addDynamicFeed(subscription)
      feeds[id]?.subscribers = narrow.subscribers
      feeds[id]?.isSynced = narrow.isSynced
    }
    guard feeds[id]?.subscribers.contains(controller) == false else { return nil }
    feeds[id]?.subscribers.append(controller)
    return feeds[id]
  }

  /// Returns the objects that the controller no longer hears of.
  mutating func unsubscribe(_ controller: Int, from resource: GroupVersionResource) -> IndexedStore? {
    guard let id = dynamicFeedID(of: resource), var feed = feeds[id], feed.subscribers.contains(controller)
    else { return nil }
    let objects = store(of: feed)
    feed.subscribers.removeAll { $0 == controller }
    feeds[id] = feed
    if feed.isDynamic, feed.subscribers.isEmpty { removeDynamicFeed(id, resource) }
    return objects
  }

  mutating func dropSubscribers() {
    for (resource, id) in dynamic.sorted(by: { $0.value < $1.value }) { removeDynamicFeed(id, resource) }
    for id in registered.values { feeds[id]?.subscribers = [] }
  }

  private mutating func addDynamicFeed(_ subscription: Subscription) -> SubscriptionID {
    let (id, resource) = (nextID(), subscription.resource)
    feeds[id] = Feed(subscription, isDynamic: true)
    dynamic[resource] = id
    if cache.metadataStores[resource] == nil { cache.metadataStores[resource] = IndexedStore() }
    outputs.append(.subscribe(id, subscription))
    return id
  }

  private mutating func removeDynamicFeed(_ id: SubscriptionID, _ resource: GroupVersionResource) {
    feeds[id] = nil
    dynamic[resource] = nil
    cache.metadataStores[resource] = nil
    outputs.append(.unsubscribe(id))
  }

  private mutating func nextID() -> SubscriptionID {
    lastID += 1
    return SubscriptionID(lastID)
  }

  // MARK: Updates

  func store(of feed: Feed) -> IndexedStore {
    (feed.isDynamic ? cache.metadataStores : cache.stores)[feed.resource] ?? IndexedStore()
  }

  /// Applies the update, and returns the changes that it made.
  mutating func apply(_ update: WatchUpdate, to id: SubscriptionID, at uptime: Duration) -> [StoreChange] {
    guard var feed = feeds[id] else { return [] }
    defer { feeds[id] = feed }
    switch update {
    case .replace(let objects, let resourceVersion):
      // The version can go back, after the store was restored from a backup.
      feed.version = UInt64(resourceVersion) ?? 0
      (feed.isSynced, feed.isNotServed) = (true, false)
      return change(feed) { store in
        store.isSynced = true
        store.connectedSince = store.connectedSince ?? uptime
        return store.replace(with: objects)
      }
    case .put(let object):
      let view = Unstructured(object)
      feed.version = max(feed.version, UInt64(view.resourceVersion) ?? 0)
      return change(feed) { $0.update(object, at: view.key) }
    case .remove(let object):
      let view = Unstructured(object)
      let key = view.key
      feed.version = max(feed.version, UInt64(view.resourceVersion) ?? 0)
      return change(feed) { $0.remove(key) == nil ? [] : [StoreChange(key: key, old: object, new: nil)] }
    case .bookmark(let resourceVersion):
      feed.version = max(feed.version, UInt64(resourceVersion) ?? 0)
    case .synchronized:
      feed.passBarrier()
      barrierCandidates.append(id)
    case .disconnected(let status):
      feed.isNotServed = status.code == 404
      change(feed) { $0.connectedSince = nil }
    case .connected:
      change(feed) { $0.connectedSince = $0.connectedSince ?? uptime }
    }
    return []
  }

  private mutating func change<Value>(_ feed: Feed, _ body: (inout IndexedStore) -> Value) -> Value {
    if feed.isDynamic { return body(&cache.metadataStores[feed.resource, default: IndexedStore()]) }
    return body(&cache.stores[feed.resource, default: IndexedStore()])
  }

  // MARK: Expectations

  mutating func barrier(of id: SubscriptionID) -> Expectation {
    barrierCandidates.append(id)
    return Expectation(feed: id, condition: .barrier(feeds[id]?.requestBarrier() ?? 0))
  }

  func isMet(_ expectation: Expectation) -> Bool {
    guard let feed = feeds[expectation.feed] else { return true }
    switch expectation.condition {
    case .version(let version): return feed.version >= version
    case .barrier(let number): return feed.isSynced && feed.barriersPassed >= number
    case .gone(let key, let uid): return object(key, in: expectation.feed)?.uid != uid
    case .deleting(let key, let uid):
      return object(key, in: expectation.feed).map { $0.uid != uid || $0.isDeleting } ?? true
    case .changed(let key, let version): return object(key, in: expectation.feed)?.resourceVersion != version
    }
  }

  func object(_ key: ObjectKey, in id: SubscriptionID) -> Unstructured? {
    feeds[id].flatMap { store(of: $0)[key] }.map { Unstructured($0) }
  }
}

struct StoreChange: Sendable {
  var key: ObjectKey
  var old: PackedObject?
  var new: PackedObject?
}

extension IndexedStore {
  /// An object with another UID is a deletion and an add, and one with the same version is no change.
  fileprivate mutating func update(_ object: PackedObject, at key: ObjectKey) -> [StoreChange] {
    guard let old = put(object, at: key) else { return [StoreChange(key: key, old: nil, new: object)] }
    let (before, after) = (Unstructured(old), Unstructured(object))
    if before.uid != after.uid {
      return [StoreChange(key: key, old: old, new: nil), StoreChange(key: key, old: nil, new: object)]
    }
    let version = after.resourceVersion
    return before.resourceVersion == version && !version.isEmpty
      ? [] : [StoreChange(key: key, old: old, new: object)]
  }

  fileprivate mutating func replace(with objects: [PackedObject]) -> [StoreChange] {
    let keys = objects.map { Unstructured($0).key }
    var changes: [StoreChange] = []
    if !ordered.isEmpty, !PlantedControllerBug.relistKeepsDeleted.isPlanted {
      let listed = Set(keys)
      for key in ordered.map(key(at:)) where !listed.contains(key) {
        changes.append(StoreChange(key: key, old: remove(key), new: nil))
      }
    }
    for (key, object) in zip(keys, objects) { changes += update(object, at: key) }
    return changes
  }
}
