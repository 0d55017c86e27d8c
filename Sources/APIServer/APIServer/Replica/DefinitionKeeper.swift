internal import CustomResources
internal import KubeAccess
internal import KubeDiscovery
internal import KubeObject
internal import Strategies
internal import KubeSchema
internal import Logging
internal import Synchronization

/// Serves custom resources as their definitions say, from the moment that a definition is seen. Each replica
/// settles names and conditions by itself: all come to the same, and who is late has nothing to write.
final class DefinitionKeeper: Sendable {
  private let parts: ReplicaParts
  private let logger: Logger
  private let isInStep: ReadyFlag
  /// Invariant: objects and definitions are of one state, and a group that changed is unsettled.
  private let known = Mutex(Known())

  init(parts: ReplicaParts, logger: Logger) {
    self.parts = parts
    self.logger = logger
    isInStep = ReadyFlag(parts.health, "crd-informer-synced")
  }

  private struct Known {
    /// By name, as stored.
    var objects: [String: JSONValue] = [:]
    /// Read once for each state.
    var definitions: [String: CustomDefinition] = [:]
    /// Whole groups: a name that one definition gives up may be what another waits for.
    var unsettled: Set<String> = []
    /// UIDs of those whose end is under way.
    var ending: Set<String> = []
    var isInStep = false
  }

  static let resource = GroupResource(group: "apiextensions.k8s.io", resource: "customresourcedefinitions")

  /// Until the task is cancelled.
  func run() async {
    guard let endpoint = parts.endpoints.current.endpoint(Self.resource) else {
      parts.start.learntDefinitions()
      return isInStep.set()
    }
    let (changes, changed) = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))
    async let settling: Void = settle(at: changes, again: changed, endpoint)
    await Follower(endpoint: endpoint).run { _, name, object in
      let definition = object.flatMap { try? CustomDefinition($0) }
      let isReady = self.known.withLock { known in
        if let any = object ?? known.objects[name] { known.unsettled.insert(Self.group(of: any)) }
        known.objects[name] = object
        known.definitions[name] = definition
        return known.isInStep
      }
      guard isReady else { return }
      serve()
      changed.yield()
    } isInStep: {
      known.withLock { $0.isInStep = true }
      serve()
      parts.start.learntDefinitions()
      isInStep.set()
      changed.yield()
    }
    await settling
  }

  private static func group(of definition: JSONValue) -> String {
    definition.at("spec", "group")?.string ?? ""
  }

  private func serve() {
    let sorted = known.withLock { $0.definitions.values }.sorted {
      ($0.group, $0.plural) < ($1.group, $1.plural)
    }
    let served = sorted.flatMap { definition in definition.served.map { ServedResource(definition, $0) } }
    parts.endpoints.replace(parts.builder.state(custom: served))
  }

  /// One group after the other, each until it has worked. Ending a definition takes as long as its objects
  /// want, and so goes on beside.
  private func settle(
    at changes: AsyncStream<Void>, again: AsyncStream<Void>.Continuation, _ endpoint: ResourceEndpoint
  ) async {
    await withDiscardingTaskGroup { cleaners in
      for await _ in changes {
        var failed: [String] = []
        for group in known.withLock({ exchange(&$0.unsettled, with: []) }) {
          let members = known.withLock { $0.objects.values }.filter { Self.group(of: $0) == group }
          for member in newlyEnding(members) { cleaners.addTask { await self.end(member, endpoint) } }
          if await !settle(members, endpoint) { failed.append(group) }
        }
        guard !failed.isEmpty else { continue }
        known.withLock { $0.unsettled.formUnion(failed) }
        do { try await Task.sleep(for: .seconds(1)) } catch { return }
        again.yield()
      }
    }
  }

  /// Each is given out once.
  private func newlyEnding(_ definitions: [JSONValue]) -> [JSONValue] {
    known.withLock { known in
      definitions.filter { DefinitionCleaner.isWanted(by: $0) && known.ending.insert($0.uid).inserted }
    }
  }

  private func end(_ definition: JSONValue, _ endpoint: ResourceEndpoint) async {
    await DefinitionCleaner(parts: parts, endpoint: endpoint, definition: definition, logger: logger).run()
    known.withLock { _ = $0.ending.remove(definition.uid) }
  }

  /// Brings names and conditions of a group's definitions up to date; false where that failed for some. In the
  /// order in which they were stored, so that all replicas give a disputed name to the same one.
  private func settle(_ group: [JSONValue], _ endpoint: ResourceEndpoint) async -> Bool {
    var members = group.sorted { Int64($0.resourceVersion) ?? 0 < Int64($1.resourceVersion) ?? 0 }
    var isDone = true
    for (at, member) in members.enumerated() {
      let others = Array(members[..<at] + members[(at + 1)...])
      let wanted = DefinitionStatus.settled(member, others: others, now: SystemClock.now())
      guard wanted["status"] != member["status"] else { continue }
      let scope = ObjectScope(endpoint.served, subresource: "status", name: member.name)
      let call = WriteCall(scope, options: WriteOptions(), user: .server, manager: "tern")
      do throws(APIStatus) {
        members[at] = try await endpoint.registry.update(call) { (current) throws(APIStatus) in
          guard let current else { throw scope.notFound() }
          return DefinitionStatus.settled(current, others: others, now: SystemClock.now())
        }.object(endpoint.registry.codec)
      } catch {
        guard error.reason != "NotFound" else { continue }
        // It may have been written.
        members[at] = wanted
        isDone = false
        logger.warning(
          "a custom resource's definition is not settled yet",
          metadata: ["name": "\(member.name)", "error": "\(error.message)"])
      }
    }
    return isDone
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
