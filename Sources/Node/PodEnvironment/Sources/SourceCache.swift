internal import ControllerRuntime
internal import KubeObject
internal import KubeSchema
internal import KubeTypes

/// The ConfigMaps, Secrets, Services and other objects that the node's pods use, and the watches that keep them current.
///
/// A node may read only the ConfigMaps and Secrets of its own pods, so each has its own watch. Services are watched in
/// the namespaces that have a pod here. While a watch is broken, its objects stay as they were.
struct SourceCache: Sendable {
  enum Action: Equatable {
    case start(SubscriptionID, Subscription)
    case stop(SubscriptionID)
    /// An object that this pod's volumes may show has changed.
    case refresh(podUID: String)
  }

  private struct Entry {
    /// Never empty.
    var pods: Set<String> = []
    /// Nil for an immutable object, which needs no watch.
    var watch: SubscriptionID?
    /// By name. Nil until they have been listed.
    var objects: [String: PackedObject]?
    var failure: APIStatus?
    /// The immutable object that a pod had read when a later pod made the watch start again, by the pod's UID.
    var kept: [String: [String: PackedObject]] = [:]
  }

  private var entries: [Subscription: Entry] = [:]
  private var subscriptions: [SubscriptionID: Subscription] = [:]
  private var used: [String: [Subscription]] = [:]
  private var lastID = 0
  private var readerUID: String?

  // MARK: Changes

  /// A pod's needs only grow, as ephemeral containers are added.
  mutating func add(_ pod: Pod) -> [Action] {
    var actions: [Action] = []
    let uid = pod.uid
    for subscription in pod.subscriptions where entries[subscription]?.pods.contains(uid) != true {
      var entry = entries[subscription] ?? Entry()
      if entry.watch == nil, let objects = entry.objects {
        for reader in entry.pods where entry.kept[reader] == nil { entry.kept[reader] = objects }
      }
      entry.pods.insert(uid)
      used[uid, default: []].append(subscription)
      // An immutable object may have been deleted and created again. A refused watch may be in a long back-off,
      // although the new pod entitles the node to it.
      if entry.watch == nil || entry.failure?.code == 403 {
        actions += stopWatch(of: &entry)
        lastID += 1
        let id = SubscriptionID(lastID)
        entry = Entry(pods: entry.pods, watch: id, kept: entry.kept)
        subscriptions[id] = subscription
        actions.append(.start(id, subscription))
      }
      entries[subscription] = entry
    }
    return actions
  }

  mutating func remove(podUID: String) -> [Action] {
    var actions: [Action] = []
    for subscription in used.removeValue(forKey: podUID) ?? [] {
      entries[subscription]?.pods.remove(podUID)
      entries[subscription]?.kept[podUID] = nil
      guard var entry = entries[subscription], entry.pods.isEmpty else { continue }
      actions += stopWatch(of: &entry)
      entries[subscription] = nil
    }
    return actions
  }

  mutating func apply(_ updates: [WatchUpdate], from id: SubscriptionID) -> [Action] {
    guard let subscription = subscriptions[id], var entry = entries.removeValue(forKey: subscription) else {
      return []
    }
    defer { entries[subscription] = entry }
    var hasChanged = false
    for update in updates {
      switch update {
      case .replace(let objects, _):
        entry.objects = Dictionary(objects.map { (Unstructured($0).name, $0) }) { _, last in last }
        entry.failure = nil
      case .put(let object): entry.objects?[Unstructured(object).name] = object
      case .remove(let object): entry.objects?[Unstructured(object).name] = nil
      case .disconnected(let failure): entry.failure = failure
      case .connected: entry.failure = nil
      case .bookmark, .synchronized: break
      }
      switch update {
      case .replace, .put, .remove: hasChanged = true
      default: break
      }
    }
    guard hasChanged, subscription.resource != Service.resource else { return [] }
    // ConfigMaps and Secrets have this field in common.
    let isImmutable = entry.objects?.values.first.map { ConfigMap($0).immutable == true } ?? false
    return (isImmutable ? stopWatch(of: &entry) : []) + entry.pods.sorted().map { .refresh(podUID: $0) }
  }

  private mutating func stopWatch(of entry: inout Entry) -> [Action] {
    guard let id = entry.watch.take() else { return [] }
    subscriptions[id] = nil
    return [.stop(id)]
  }

  // MARK: Reading

  /// The objects as one pod sees them: it keeps an immutable one, even if that is replaced under the same name.
  func view(ofPod uid: String) -> SourceCache {
    var view = self
    view.readerUID = uid
    return view
  }

  /// Returns nil only if the object is optional and known not to exist.
  func get<Object: ResourceView>(_ type: Object.Type, _ key: ObjectKey, isOptional: Bool?)
    throws(PodEnvironmentError) -> Object?
  {
    let name = "\(Object.groupVersionKind.kind.lowercased()) \(goQuoted(key.name))"
    if let object = try objects(of: Subscription(type, key), name)[key.name] { return Object(object) }
    if isOptional == true { return nil }
    throw PodEnvironmentError("\(name) not found", awaitsWatch: true)
  }

  /// A static pod gets what is known, because it must start without an API server.
  func linkedServices(of pod: Pod) throws(PodEnvironmentError) -> [Service] {
    var services: [Service] = []
    for subscription in pod.serviceSubscriptions {
      if pod.isFromManifest, entries[subscription]?.objects == nil { continue }
      let objects = try objects(of: subscription, "the Services of namespace \(subscription.namespace)")
      services += objects.sorted { $0.key < $1.key }.map { Service($0.value) }
    }
    return services
  }

  /// By name. `name` says in an error what could not be read.
  func objects(of subscription: Subscription, _ name: String) throws(PodEnvironmentError)
    -> [String: PackedObject]
  {
    if let readerUID, let objects = entries[subscription]?.kept[readerUID] { return objects }
    if let objects = entries[subscription]?.objects { return objects }
    let failure = entries[subscription]?.failure
    var cause = failure?.message ?? "the API server has not responded yet"
    if failure?.code == 404 {
      let resource = subscription.resource
      cause = "the API server does not serve \(resource.groupResource) in version \(resource.version)"
    }
    throw PodEnvironmentError("cannot read \(name): \(cause)", awaitsWatch: true)
  }
}
