internal import Glibc
internal import KubeAccess
internal import KubeObject
internal import KubeSchema
internal import KubeStorage
internal import Logging
internal import ServiceAllocation
internal import Synchronization

/// What a replica does besides answering, from its start to its end: it follows the objects that decide who
/// may do what, sees that the cluster has what every cluster has, and says that it is there.
struct ReplicaDuties: Sendable {
  private let parts: ReplicaParts
  private let options: ReplicaOptions
  private let files: ReplicaFiles
  private let logger: Logger
  private let isPrepared: ReadyFlag
  private let hasRoles: ReadyFlag
  private let reachesStore: ReadyFlag
  private let followed: [(resource: GroupResource, isInStep: ReadyFlag)]
  private let definitions: DefinitionKeeper

  /// Before the server listens: without the checks that this adds, `/readyz` says yes.
  init(parts: ReplicaParts, options: ReplicaOptions, files: ReplicaFiles, logger: Logger) {
    self.parts = parts
    self.options = options
    self.files = files
    self.logger = logger
    isPrepared = ReadyFlag(parts.health, "poststarthook/bootstrap-controller")
    hasRoles = ReadyFlag(parts.health, "poststarthook/rbac/bootstrap-roles")
    reachesStore = ReadyFlag(parts.health, "etcd")
    followed = ClusterAuthorizer.resources.map { ($0, ReadyFlag(parts.health, "informer-sync/\($0)")) }
    definitions = DefinitionKeeper(parts: parts, logger: logger)
  }

  private var writer: SystemWriter { SystemWriter(endpoints: parts.endpoints) }

  /// Until the task is cancelled. `companion` runs from when the cluster is complete.
  func run(_ companion: @escaping @Sendable () async -> Void) async {
    await withTaskGroup { group in
      group.addTask { await watchStore() }
      for (resource, isInStep) in followed { group.addTask { await follow(resource, isInStep) } }
      group.addTask { await definitions.run() }
      group.addTask {
        await untilDone("the cluster's own objects") { () async throws(APIStatus) in
          try await writeSystemObjects()
        }
        isPrepared.set()
        await untilDone("the roles that every cluster has") { () async throws(APIStatus) in
          try await writePolicy()
        }
        hasRoles.set()
        guard !Task.isCancelled else { return }
        await withTaskGroup { group in
          group.addTask { await restoreSystemObjects() }
          await companion()
        }
      }
      group.addTask {
        await EndpointKeeper(parts: parts, options: options, writer: writer, logger: logger).run()
      }
      group.addTask { await repairAllocations() }
      if options.compactionInterval > 0 {
        group.addTask { await parts.store.compact(every: .seconds(options.compactionInterval)) }
      }
    }
  }

  private func follow(_ resource: GroupResource, _ isInStep: ReadyFlag) async {
    guard let endpoint = parts.endpoints.current.endpoint(resource) else {
      parts.start.learntRules()
      return isInStep.set()
    }
    let authorizer = parts.authorizer
    await Follower(endpoint: endpoint).run { namespace, name, object in
      authorizer.apply(resource, namespace: namespace, name: name, object: object)
    } isInStep: {
      parts.start.learntRules()
      isInStep.set()
    }
  }

  private func watchStore() async {
    while !Task.isCancelled {
      do throws(StoreFailure) {
        _ = try await parts.store.currentRevision()
        reachesStore.set()
      } catch {
        reachesStore.clear("\(error)")
      }
      try? await Task.sleep(for: .seconds(2))
    }
  }

  private func untilDone(_ what: String, _ body: () async throws(APIStatus) -> Void) async {
    var pause = Duration.milliseconds(100)
    while !Task.isCancelled {
      do throws(APIStatus) {
        return try await body()
      } catch {
        logger.warning("cannot write \(what) yet", metadata: ["error": "\(error.message)"])
      }
      try? await Task.sleep(for: pause)
      pause = min(pause * 2, .seconds(5))
    }
  }

  private func writeSystemObjects() async throws(APIStatus) {
    try await parts.allocator.ensureDefaults()
    var system = SystemObjects.Options(serviceRanges: options.serviceRanges, securePort: options.port)
    system.clientAuthorities = files.clientAuthorityText
    for (resource, object) in SystemObjects.all(system, now: SystemClock.now()) {
      try await writer.create(resource, object)
    }
  }

  /// Whoever deletes all services also deletes the one that leads to this server.
  private func restoreSystemObjects() async {
    while !Task.isCancelled {
      try? await Task.sleep(for: .seconds(10))
      guard !Task.isCancelled else { return }
      do throws(APIStatus) {
        try await writeSystemObjects()
      } catch {
        logger.debug("the cluster's own objects were not checked", metadata: ["error": "\(error.message)"])
      }
    }
  }

  /// Several at a time: a replica isn't ready before, and each takes the store some round trips.
  private func writePolicy() async throws(APIStatus) {
    var left = BootstrapPolicy.objects[...]
    let failure = await withTaskGroup(of: APIStatus?.self) { group in
      var failure: APIStatus?
      for _ in 0..<Self.policyWriters {
        if let next = left.popFirst() { group.addTask { await tryWriting(next.object, next.resource) } }
      }
      while let result = await group.next() {
        failure = failure ?? result
        guard failure == nil, let next = left.popFirst() else { continue }
        group.addTask { await tryWriting(next.object, next.resource) }
      }
      return failure
    }
    if let failure { throw failure }
  }

  private static let policyWriters = 8

  private func tryWriting(_ wanted: JSONValue, _ resource: GroupResource) async -> APIStatus? {
    do throws(APIStatus) {
      try await writePolicy(wanted, resource)
      return nil
    } catch {
      return error
    }
  }

  private func writePolicy(_ wanted: JSONValue, _ resource: GroupResource) async throws(APIStatus) {
    let name = GroupVersionResource(group: resource.group, version: "v1", resource: resource.resource)
    let mustGo = Mutex(false)
    try await writer.put(
      name, namespace: wanted.namespace, name: wanted.name, trustsCache: true
    ) { existing in
      guard let existing else { return wanted }
      switch PolicyReconciliation.reconcile(existing, with: wanted) {
      case .unchanged: return nil
      case .update(let merged): return merged
      case .recreate:
        mustGo.withLock { $0 = true }
        return nil
      }
    }
    if mustGo.withLock({ $0 }) {
      try await writer.delete(name, namespace: wanted.namespace, name: wanted.name)
      try await writer.create(name, wanted)
    }
  }

  private func repairAllocations() async {
    while !Task.isCancelled {
      try? await Task.sleep(for: .seconds(180))
      guard !Task.isCancelled else { return }
      do throws(APIStatus) {
        try await parts.allocator.repair()
      } catch {
        logger.warning(
          "service addresses and ports were not checked", metadata: ["error": "\(error.message)"])
      }
    }
  }
}

/// A check of `/readyz` that holds once something has happened.
final class ReadyFlag: Sendable {
  private let reason: Mutex<String?>

  init(_ health: HealthChecks, _ name: String) {
    reason = Mutex("not finished")
    health.add(.init(name, .readiness) { [self] in reason.withLock { $0 } })
  }

  func set() { reason.withLock { $0 = nil } }
  func clear(_ why: String) { reason.withLock { $0 = why } }
}
