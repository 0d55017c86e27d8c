internal import ControllerRuntime
internal import KubeClient
internal import KubeObject
internal import KubeSchema
internal import Synchronization

/// Deletes objects whose owners are gone, and lets owners go once their dependents are deleted or disowned:
/// `kubectl delete --cascade` in all its forms. It follows the metadata of every resource.
final class LegacyGarbageCollector: Sendable {
  private struct Monitor {
    let resource: GroupVersionResource
    let kind: GroupKind
    let task: Task<Void, Never>
    var hasSynced = false
  }

  /// Resources may come and go with custom resource definitions.
  private static let discoveryPeriod = Duration.seconds(30)
  /// After this it begins also without the resources that can't be followed.
  private static let syncTimeout = Duration.seconds(30)
  private static let events = ["", "events.k8s.io"].map { GroupResource(group: $0, resource: "events") }
  private static let rememberedAbsent = 10_000

  private let client: KubeClient
  private let graph = Mutex(LegacyOwnerGraph())
  private let discovery = Mutex(Discovery([]))
  private let monitors = Mutex<[GroupResource: Monitor]>([:])
  /// Objects whose deletion a watch reported. They are known to be gone even after their CRD is.
  private let absent = Mutex<[LegacyObjectID: LegacyObjectCoordinates]>([:])
  private let recorder: EventRecorder
  private let queue = WorkQueue<LegacyOwnerGraph.Work>()
  private let discoveries = WorkQueue<Bool>()

  init(_ client: KubeClient) {
    self.client = client
    recorder = EventRecorder(client, component: "garbage-collector-controller")
  }

  func run() async {
    discoveries.add(true)
    await withTaskGroup { group in
      group.addTask { await self.recorder.run() }
      group.addTask {
        await self.discoveries.run { _ in await self.syncMonitors() }
      }
      group.addTask {
        guard await self.waitForMonitors() else { return }
        await self.queue.run(workers: 5) { await self.reconcile($0) }
      }
    }
    for monitor in monitors.withLock({ $0.values.map(\.task) }) { monitor.cancel() }
  }

  // MARK: Monitors

  private func syncMonitors() async -> WorkQueue<Bool>.Outcome {
    let found: Discovery
    do throws(APIStatus) {
      found = try await client.discover()
    } catch {
      if !error.isCancelled { client.report("garbage collector: discovery failed: \(error.message)") }
      return .failed
    }
    discoveries.forget(true)
    discovery.withLock { $0 = found }
    let served = Set(found.all.map(\.resource))
    let wanted = found.preferred.filter {
      $0.verbs.isSuperset(of: ["list", "watch", "delete"]) && !Self.events.contains($0.resource.groupResource)
    }
    let names = Set(wanted.map(\.resource.groupResource))
    let gone = monitors.withLock { monitors -> [Monitor] in
      var gone: [Monitor] = []
      for (name, monitor) in monitors where !names.contains(name) || !served.contains(monitor.resource) {
        // What a server that doesn't answer has is there all the same.
        let version = monitor.resource.group + "/" + monitor.resource.version
        guard !found.stale.contains(version) else { continue }
        gone.append(monitor)
        monitors[name] = nil
      }
      for found in wanted where monitors[found.resource.groupResource] == nil {
        monitors[found.resource.groupResource] = startMonitor(found.resource, found.kind.groupKind)
      }
      return gone
    }
    for monitor in gone {
      monitor.task.cancel()
      apply(.replace([]), monitor.resource, monitor.kind)
    }
    return .again(after: Self.discoveryPeriod)
  }

  private func startMonitor(_ resource: GroupVersionResource, _ kind: GroupKind) -> Monitor {
    var selection = ListOptions()
    selection.onlyMetadata = true
    // Any change of a CRD may change what is served.
    selection.onlyOwnership = resource != .customResourceDefinitions
    let reflector = Reflector(client, resource, selection, transform: Self.trim) { [weak self] change in
      self?.apply(change, resource, kind)
    }
    return Monitor(resource: resource, kind: kind, task: Task { await reflector.run() })
  }

  /// A list is held until it is whole, and the graph needs nothing of what can be large in it.
  private static let trim: @Sendable (inout JSONValue) -> Void = { object in
    object.remove("metadata", "labels")
    object.remove("metadata", "annotations")
  }

  private func apply(_ change: ReflectorState.Change, _ resource: GroupVersionResource, _ kind: GroupKind) {
    if case .remove(let object) = change {
      absent.withLock { absent in
        if absent.count >= Self.rememberedAbsent { absent = [:] }
        absent[LegacyObjectID(object.uid)] = LegacyObjectCoordinates(
          kind: kind, namespace: object.namespace, name: object.name)
      }
    }
    add(graph.withLock { $0.apply(change, of: resource, kind: kind) })
    if case .replace = change { monitors.withLock { $0[resource.groupResource]?.hasSynced = true } }
    // It takes the servers a moment to serve what a new CRD defines.
    if resource == .customResourceDefinitions { discoveries.add(true, after: .seconds(1)) }
  }

  private func add(_ work: [LegacyOwnerGraph.Work]) {
    for item in work { queue.add(item) }
  }

  private func waitForMonitors() async -> Bool {
    let start = ContinuousClock.now
    while ContinuousClock.now - start < Self.syncTimeout {
      if monitors.withLock({ !$0.isEmpty && $0.values.allSatisfy(\.hasSynced) }) { return true }
      do { try await Task.sleep(for: .milliseconds(50)) } catch { return false }
    }
    return !Task.isCancelled
  }

  // MARK: Reconciliation

  private func reconcile(_ work: LegacyOwnerGraph.Work) async -> WorkQueue<LegacyOwnerGraph.Work>.Outcome {
    do throws(APIStatus) {
      switch work {
      case .dependent(let id):
        try await reconcileDependent(id)
        // No watch reports the deletion of an owner that none has seen, such as an Event. It is polled with backoff.
        if hasUnobservedOwner(id) { return .failed }
      case .invalidNamespace(let dependent, let owner): warn(dependent, ofInvalidNamespace: owner)
      case .owner(let id): try await reconcileOwner(id)
      }
      return .done
    } catch {
      // What is gone by now needs nothing.
      if error.isNotFound { return .done }
      if !error.isConflict, !error.isCancelled {
        client.report("garbage collector: reconciliation failed: \(error.message)")
      }
      return .failed
    }
  }

  private func hasUnobservedOwner(_ id: LegacyObjectID) -> Bool {
    let unobserved = graph.withLock { graph -> [LegacyOwnerReference] in
      guard let owned = graph.owned[id], !owned.isBeingDeleted else { return [] }
      return owned.owners.filter {
        !graph.isPresent($0.id) && !isOutOfScope($0, from: owned.place.key.namespace)
      }
    }
    return absent.withLock { absent in unobserved.contains { absent[$0.id] == nil } }
  }

  /// Whether a cluster-scoped dependent names a namespaced kind, which leaves no place to look for the owner.
  private func isOutOfScope(_ owner: LegacyOwnerReference, from namespace: String) -> Bool {
    namespace.isEmpty && resource(of: owner)?.isNamespaced == true
  }

  private func resource(of owner: LegacyOwnerReference) -> DiscoveredResource? {
    discovery.withLock { discovery in
      discovery.resource(of: owner.kind)
        ?? discovery.preferred.first {
          $0.kind.group == owner.kind.group && $0.kind.kind.lowercased() == owner.kind.kind
        }
    }
  }

  private func warn(_ dependent: LegacyOwnerGraph.Place, ofInvalidNamespace owner: LegacyOwnerReference) {
    guard let kind = discovery.withLock({ $0.all.first { $0.resource == dependent.resource }?.kind }) else {
      return
    }
    let namespace = dependent.key.namespace
    let object: JSONValue = [
      "apiVersion": .string(kind.apiVersion), "kind": .string(kind.kind),
      "metadata": [
        "name": .string(dependent.key.name), "namespace": .string(namespace), "uid": .string(dependent.uid),
      ],
    ]
    recorder.record(
      object, type: "Warning", reason: "OwnerRefInvalidNamespace",
      message:
        "ownerRef [\(owner.kind.apiVersion)/\(owner.kind.kind), namespace: \(namespace), name: \(owner.name), "
        + "uid: \(owner.uid)] does not exist in namespace \(goQuoted(namespace))")
  }

  private func reconcileDependent(_ id: LegacyObjectID) async throws(APIStatus) {
    let found = graph.withLock {
      graph -> (place: LegacyOwnerGraph.Place, hasDependents: Bool, hasEnding: Bool)? in
      guard let owned = graph.owned[id], !owned.isBeingDeleted || graph.isEndingBeforeItself(id),
        // All is well as long as no owner is missing: it would have been told of.
        owned.owners.contains(where: {
          !graph.resolves($0, from: owned.place.key.namespace) || graph.isEndingBeforeItself($0.id)
        })
      else { return nil }
      let dependents = graph.dependents(of: id)
      return (
        owned.place, !dependents.isEmpty,
        dependents.contains { graph.isEndingBeforeItself(LegacyObjectID($0.place.uid)) }
      )
    }
    guard let found else { return }
    guard let object = try await current(found.place) else { return add(graph.withLock { $0.remove(id) }) }
    if object.at("metadata", "deletionTimestamp") != nil {
      if LegacyOwnerGraph.ending(object) == .foreground { queue.add(.owner(id)) }
      return
    }
    var owners: [(uid: String, state: LegacyDependentVerdict.Owner)] = []
    for owner in LegacyOwnerReference.all(of: object) {
      // As in Kubernetes, such an object is neither deleted nor changed until its reference is corrected.
      if isOutOfScope(owner, from: found.place.key.namespace) { return }
      owners.append((owner.uid, try await state(of: owner, in: found.place.key.namespace)))
    }
    let verdict = LegacyDependentVerdict.of(
      object, owners: owners, hasDependents: found.hasDependents, hasEndingDependents: found.hasEnding)
    switch verdict {
    case .keep: return
    case .disown(let uids): try await disown(found.place, object, uids)
    case .delete(let propagation, let unblocks):
      if unblocks { try await unblock(found.place, object) }
      var options = DeleteOptions(propagation: propagation, uid: found.place.uid)
      // Whoever gave it another owner meanwhile wants to keep it.
      if !unblocks { options.resourceVersion = object.resourceVersion }
      try await client.delete(
        found.place.resource, found.place.key.name, in: found.place.key.namespace, options)
    }
  }

  private func reconcileOwner(_ id: LegacyObjectID) async throws(APIStatus) {
    guard let (place, how) = graph.withLock({ $0.ending[id] }) else { return }
    switch how {
    case .foreground:
      let blocking = graph.withLock { $0.blocking(id) }
      for dependent in blocking { queue.add(.dependent(LegacyObjectID(dependent.place.uid))) }
      if blocking.isEmpty { try await remove(finalizer: LegacyOwnerGraph.foregroundFinalizer, place) }
    case .orphaning:
      for dependent in graph.withLock({ $0.dependents(of: id) }) {
        guard let object = try await current(dependent.place) else { continue }
        do throws(APIStatus) {
          try await disown(dependent.place, object, [place.uid])
        } catch {
          guard error.isNotFound else { throw error }
        }
      }
      try await remove(finalizer: LegacyOwnerGraph.orphanFinalizer, place)
    }
  }

  private func state(
    of owner: LegacyOwnerReference, in namespace: String
  ) async throws(APIStatus) -> LegacyDependentVerdict.Owner {
    let known = graph.withLock { graph -> LegacyDependentVerdict.Owner? in
      guard graph.resolves(owner, from: namespace) else { return nil }
      return graph.isEndingBeforeItself(owner.id) ? .ending : .there
    }
    if let known { return known }
    if absent.withLock({ $0[owner.id]?.match(owner, from: namespace) == .exact }) { return .gone }
    guard let found = resource(of: owner) else {
      throw APIStatus(
        code: 500, reason: "InternalError",
        message: "owner \(owner.name) has kind \(owner.kind), which the server does not serve")
    }
    // Discovery may have changed since the caller checked the scope.
    if found.isNamespaced, namespace.isEmpty { return .there }
    let key = ObjectKey(namespace: found.isNamespaced ? namespace : "", name: owner.name)
    let place = LegacyOwnerGraph.Place(resource: found.resource, key: key, uid: owner.uid)
    if let object = try await current(place) {
      return LegacyOwnerGraph.ending(object) == .foreground ? .ending : .there
    }
    return .gone
  }

  // MARK: Objects

  /// The object's metadata; nil where it is gone, or another one has its name.
  private func current(_ place: LegacyOwnerGraph.Place) async throws(APIStatus) -> JSONValue? {
    do throws(APIStatus) {
      let object = try await client.get(
        place.resource, place.key.name, in: place.key.namespace, onlyMetadata: true)
      return exactly(object.uid, place.uid) ? object : nil
    } catch {
      guard error.isNotFound else { throw error }
      // A version that is no longer served says nothing of its objects.
      guard error.details?.name.isEmpty == false else {
        throw .internalError(
          "\(place.resource.groupResource) is not served in version \(place.resource.version)")
      }
      return nil
    }
  }

  private func patch(
    _ place: LegacyOwnerGraph.Place, _ object: JSONValue, _ field: String, _ value: [JSONValue]
  ) async throws(APIStatus) {
    // With its resource version it holds only for the object as it was seen.
    let metadata: JSONValue = [
      "uid": .string(place.uid), "resourceVersion": .string(object.resourceVersion), field: .array(value),
    ]
    _ = try await client.patch(
      place.resource, place.key.name, in: place.key.namespace, .merge, ["metadata": metadata])
  }

  private func disown(_ place: LegacyOwnerGraph.Place, _ object: JSONValue, _ uids: [String])
    async throws(APIStatus)
  {
    let owners = object.at("metadata", "ownerReferences")?.array ?? []
    let left = owners.filter { !uids.contains($0["uid"]?.string ?? "") }
    if left.count < owners.count { try await patch(place, object, "ownerReferences", left) }
  }

  private func unblock(_ place: LegacyOwnerGraph.Place, _ object: JSONValue) async throws(APIStatus) {
    var owners = object.at("metadata", "ownerReferences")?.array ?? []
    guard owners.contains(where: { $0["blockOwnerDeletion"]?.bool == true }) else { return }
    for index in owners.indices { owners[index]["blockOwnerDeletion"] = false }
    try await patch(place, object, "ownerReferences", owners)
  }

  private func remove(finalizer: String, _ place: LegacyOwnerGraph.Place) async throws(APIStatus) {
    guard let object = try await current(place) else { return }
    let finalizers = object.at("metadata", "finalizers")?.array ?? []
    let left = finalizers.filter { $0.string != finalizer }
    if left.count < finalizers.count { try await patch(place, object, "finalizers", left) }
  }
}
