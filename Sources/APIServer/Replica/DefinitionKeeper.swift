internal import CustomResources
internal import KubeAccess
internal import KubeDiscovery
internal import KubeObject
internal import KubeRules
internal import KubeSchema
internal import Logging
internal import Synchronization
internal import WatchCache

/// Serves custom resources as their definitions say, from the moment that a definition is seen. Each replica
/// settles names and conditions by itself: all come to the same, and who is late has nothing to write.
struct DefinitionKeeper: Sendable {
  let parts: ReplicaParts
  let logger: Logger

  private struct Known {
    /// By name, as stored.
    var objects: [String: JSONValue] = [:]
    /// Read once for each state.
    var definitions: [String: CustomDefinition] = [:]
    var isInStep = false
  }

  static let resource = GroupResource(group: "apiextensions.k8s.io", resource: "customresourcedefinitions")

  /// Until the task is cancelled.
  func run() async {
    guard let endpoint = parts.endpoints.current.endpoint(Self.resource) else {
      return parts.start.learntDefinitions()
    }
    /// Changes come one after the other; the lock is for the compiler.
    let known = Mutex(Known())
    let isInStep = ReadyFlag(parts.health, "crd-informer-synced")
    let cleaning = Names()
    await Follower(endpoint: endpoint).run { _, name, object in
      let isReady = known.withLock { known in
        known.objects[name] = object
        known.definitions[name] = object.flatMap { try? CustomDefinition($0) }
        return known.isInStep
      }
      guard isReady else { return }
      serve(known.withLock { Array($0.definitions.values) })
      let objects = known.withLock { $0.objects }
      // Ending a definition takes as long as its objects want.
      Task { await settle(name, objects, endpoint, cleaning) }
    } isInStep: {
      serve(
        known.withLock { known in
          known.isInStep = true
          return Array(known.definitions.values)
        })
      parts.start.learntDefinitions()
      isInStep.set()
      let objects = known.withLock { $0.objects }
      Task { for name in objects.keys { await settle(name, objects, endpoint, cleaning) } }
    }
  }

  /// Definitions whose end is under way.
  private final class Names: Sendable {
    private let names = Mutex<Set<String>>([])

    func insert(_ name: String) -> Bool { names.withLock { $0.insert(name).inserted } }
    func remove(_ name: String) { names.withLock { _ = $0.remove(name) } }
  }

  private func serve(_ definitions: [CustomDefinition]) {
    let sorted = definitions.sorted { ($0.group, $0.plural) < ($1.group, $1.plural) }
    let served = sorted.flatMap { definition in definition.served.map { ServedResource(definition, $0) } }
    parts.endpoints.replace(parts.builder.state(custom: served))
  }

  /// Brings a definition's names and conditions up to date, and ends one that is deleted.
  private func settle(
    _ name: String, _ objects: [String: JSONValue], _ endpoint: ResourceEndpoint, _ cleaning: Names
  ) async {
    guard let object = objects[name] else { return }
    let group = object.at("spec", "group")?.string ?? ""
    let others = objects.filter { $0.key != name && $0.value.at("spec", "group")?.string == group }.map(
      \.value)
    let scope = ObjectScope(endpoint.served, subresource: "status", name: name)
    let call = WriteCall(scope, options: WriteOptions(), user: .server, manager: "tern")
    do throws(APIStatus) {
      if DefinitionStatus.settled(object, others: others, now: SystemClock.now()) != object {
        _ = try await endpoint.registry.update(call) { (current) async throws(APIStatus) -> JSONValue in
          guard let current else { throw scope.notFound() }
          return DefinitionStatus.settled(current, others: others, now: SystemClock.now())
        }
      }
      let finalizers = (object.at("metadata", "finalizers")?.array ?? []).compactMap(\.string)
      if object.at("metadata", "deletionTimestamp")?.string != nil,
        finalizers.contains(DefinitionStatus.cleanupFinalizer),
        cleaning.insert(name)
      {
        try await clean(object, endpoint)
        cleaning.remove(name)
      }
    } catch {
      cleaning.remove(name)
      guard error.reason != "NotFound" else { return }
      logger.warning(
        "a custom resource's definition is not settled",
        metadata: ["name": "\(name)", "error": "\(error.message)"])
    }
  }

  /// Deletes the objects of a definition that goes, waits for their finalizers, and lets it go.
  private func clean(_ definition: JSONValue, _ endpoint: ResourceEndpoint) async throws(APIStatus) {
    let resource = GroupResource(
      group: definition.at("spec", "group")?.string ?? "",
      resource: definition.at("spec", "names", "plural")?.string ?? "")
    while let custom = parts.endpoints.current.endpoint(resource), !Task.isCancelled {
      let left: [CachedObject]
      do throws(CacheFailure) {
        let prefix = Array(ObjectScope(custom.served).keyPrefix.utf8)
        left = try await custom.cache.list(
          ListRequest(scope: CacheScope(prefix: prefix), version: .consistent)
        ).items
      } catch {
        throw error.status
      }
      if left.isEmpty { break }
      for object in left {
        let parts = String(decoding: object.key, as: UTF8.self).dropFirst(
          custom.served.storagePrefix.utf8.count
        )
        .split(separator: "/").map(String.init)
        let scope = ObjectScope(
          custom.served, namespace: custom.served.isNamespaced ? parts.first ?? "" : "",
          name: parts.last ?? "")
        do throws(APIStatus) {
          _ = try await custom.registry.delete(scope, DeleteOptions(), user: .server)
        } catch  where error.reason == "NotFound" {
          continue
        }
      }
      try? await Task.sleep(for: .milliseconds(100))
    }
    let scope = ObjectScope(endpoint.served, name: definition.name)
    let call = WriteCall(scope, options: WriteOptions(), user: .server, manager: "tern")
    _ = try await endpoint.registry.update(call) { (current) async throws(APIStatus) -> JSONValue in
      guard var current else { throw scope.notFound() }
      let kept = (current.at("metadata", "finalizers")?.array ?? []).filter {
        $0.string != DefinitionStatus.cleanupFinalizer
      }
      current.set("metadata", "finalizers", to: .array(kept))
      return current
    }
  }
}

extension ServedResource {
  /// A version of a custom resource.
  convenience init(_ definition: CustomDefinition, _ version: CustomVersion) {
    let kind = version.kind
    var verbs = ["delete", "deletecollection", "get", "list", "watch"]
    // Only what discovery says; objects of a definition that goes can still be changed, so that they can go.
    if !definition.isTerminating { verbs += ["create", "patch", "update"] }
    var subresources: [Subresource] = []
    let ownVerbs = ["get", "patch", "update"]
    if version.hasStatus { subresources.append(.init(name: "status", kind: kind, verbs: ownVerbs)) }
    if version.scale != nil {
      let scale = GroupVersionKind(group: "autoscaling", version: "v1", kind: "Scale")
      subresources.append(.init(name: "scale", kind: scale, verbs: ownVerbs))
    }
    self.init(
      name: GroupVersionResource(group: definition.group, version: kind.version, resource: definition.plural),
      kind: kind, listKind: definition.listKind, singular: definition.singular,
      shortNames: definition.shortNames,
      categories: definition.categories, isNamespaced: definition.isNamespaced, verbs: verbs,
      subresources: subresources, storagePrefix: "/registry/\(definition.group)/\(definition.plural)",
      storedAs: GroupVersionKind(
        group: definition.group, version: definition.storageVersion, kind: definition.kind),
      shape: .custom(version))
  }

  /// What upstream says to who uses a version that will go.
  var deprecationWarning: String? {
    if let custom { return custom.deprecationWarning }
    switch kind.kind {
    case "Endpoints": return "v1 Endpoints is deprecated in v1.33+; use discovery.k8s.io/v1 EndpointSlice"
    case "ComponentStatus": return "v1 ComponentStatus is deprecated in v1.19+"
    default: return nil
    }
  }
}
