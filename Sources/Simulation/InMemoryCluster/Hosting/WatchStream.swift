internal import Catalog
internal import ControllerRuntime
internal import DequeModule
internal import KubeObject
internal import KubeSchema
internal import KubeTypes

/// One subscription of a process. It delivers the changes of its resource in order, however late.
final class WatchStream {
  let id: SubscriptionID
  let subscription: Subscription
  let served: ServedResource
  private let selection: Selection
  private unowned let process: HostedProcess
  private var pending: Deque<(due: Duration, update: WatchUpdate)> = []
  private(set) var isConnected = false
  private var needsList = true
  private var isClosed = false
  private var reconnectsAt = Duration.zero
  /// Changes up to `until` are delivered later by `delay`.
  var lag = (delay: Duration.zero, until: Duration.zero)

  init(
    _ id: SubscriptionID, _ subscription: Subscription, _ served: ServedResource, _ selection: Selection,
    of process: HostedProcess
  ) {
    self.id = id
    self.subscription = subscription
    self.served = served
    self.selection = selection
    self.process = process
  }

  private var cluster: InMemoryCluster { process.cluster }

  func close() { isClosed = true }

  func publish(_ change: MemoryStore.Change) {
    guard !needsList else { return }
    let old = change.old.flatMap { selects($0) ? $0 : nil }
    if let new = change.new, selects(new) {
      if subscription.onlyOwnership, let old, Self.ownership(old) == Self.ownership(new) { return }
      enqueue(.put(packed(new)))
    } else if let old {
      enqueue(.remove(packed(old.removed(at: change.revision))))
    }
  }

  func bookmark() {
    if isConnected { enqueue(.bookmark(resourceVersion: String(cluster.server.store.revision))) }
  }

  func synchronize() { enqueue(.synchronized) }

  /// Breaks the watch. With `relists`, the changes that it has not delivered are lost.
  func disconnect(until time: Duration, relists: Bool) {
    if isConnected { process.receive(.watch(id, .disconnected(.serviceUnavailable("the watch broke")))) }
    isConnected = false
    needsList = needsList || relists
    reconnectsAt = max(reconnectsAt, time)
    cluster.timeline.schedule(at: reconnectsAt) { [weak self] in self?.connect() }
  }

  private func connect() {
    guard !isClosed, !isConnected, cluster.uptime >= reconnectsAt else { return }
    isConnected = true
    if needsList {
      needsList = false
      let store = cluster.server.store
      let objects = store.objects(in: ObjectScope(served, namespace: subscription.namespace))
      let list = objects.filter(selection.matches).map(packed)
      process.receive(.watch(id, .replace(list, resourceVersion: String(store.revision))))
      pending.removeAll { if case .synchronized = $0.update { false } else { true } }
    } else {
      process.receive(.watch(id, .connected))
    }
    while let next = pending.popFirst() { process.receive(.watch(id, next.update)) }
  }

  private func enqueue(_ update: WatchUpdate) {
    let now = cluster.uptime
    let due = now + process.networkDelay() + (now < lag.until ? lag.delay : .zero)
    pending.append((due, update))
    if due == now { return deliver() }
    cluster.timeline.schedule(at: due) { [weak self] in self?.deliver() }
  }

  private func deliver() {
    while isConnected, !isClosed, let next = pending.first, next.due <= cluster.uptime {
      pending.removeFirst()
      process.receive(.watch(id, next.update))
    }
  }

  private func selects(_ version: ObjectVersion) -> Bool {
    (subscription.namespace.isEmpty || subscription.namespace == version.json.namespace)
      && selection.matches(version)
  }

  private func packed(_ version: ObjectVersion) -> PackedObject {
    subscription.onlyMetadata ? version.packedMetadata : version.packed(as: served)
  }

  private static func ownership(_ version: ObjectVersion) -> [JSONValue?] {
    ["deletionTimestamp", "ownerReferences", "finalizers"].map { version.json.at("metadata", $0) }
  }
}
