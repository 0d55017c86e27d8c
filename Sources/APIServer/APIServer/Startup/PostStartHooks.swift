internal import KubeAccess
internal import KubeObject
internal import KubeSchema
internal import KubeStorage
internal import Logging
internal import ServiceAllocation
internal import Synchronization
internal import Timing

/// The background tasks of an API server: those of its extensions, the CRD controller, the system objects,
/// the endpoint reconciler, the repair of allocations, and the reloading of credentials.
struct PostStartHooks: Sendable {
  private let components: ServerComponents
  private let options: APIServerOptions
  private let credentials: CredentialsController
  private let logger: Logger
  private let isPrepared: ReadyFlag
  private let hasRoles: ReadyFlag
  private let crdController: CRDController

  /// Before the server listens: without the checks that this adds, `/readyz` says yes.
  init(
    components: ServerComponents, options: APIServerOptions, credentials: CredentialsController,
    logger: Logger
  ) {
    self.components = components
    self.options = options
    self.credentials = credentials
    self.logger = logger
    isPrepared = ReadyFlag(components.health, "poststarthook/bootstrap-controller")
    hasRoles = ReadyFlag(components.health, "poststarthook/rbac/bootstrap-roles")
    crdController = CRDController(components: components, logger: logger)
  }

  private var writer: SystemWriter { components.context.writer }
  private var systemObjects: SystemObjectsWriter {
    SystemObjectsWriter(components: components, credentials: credentials)
  }

  /// Until the task is cancelled. `companion` runs from when the cluster is complete.
  func run(_ companion: @escaping @Sendable () async -> Void) async {
    await withTaskGroup { group in
      for part in components.extensions { group.addTask { await part.run() } }
      group.addTask { await crdController.run() }
      group.addTask { await credentials.run() }
      group.addTask {
        await untilDone("system objects") { () async throws(APIStatus) in
          try await systemObjects.write()
        }
        isPrepared.set()
        await untilDone("default RBAC roles and bindings") { () async throws(APIStatus) in
          try await writePolicy()
        }
        hasRoles.set()
        guard !Task.isCancelled else { return }
        await withTaskGroup { group in
          group.addTask { await restoreSystemObjects() }
          if options.acceptsBootstrapTokens || options.masterJoinDirectory != nil {
            group.addTask { await BootstrapTokenController(options, writer: writer, logger: logger).run() }
          }
          await companion()
        }
      }
      group.addTask { await repairAllocations() }
    }
  }

  /// Keeps this server in the Service `kubernetes` until the task is cancelled.
  func publishEndpoint() async {
    await EndpointReconciler(
      components: components, options: options, credentials: credentials, writer: writer, logger: logger
    )
    .run()
  }

  private func untilDone(_ what: String, _ body: () async throws(APIStatus) -> Void) async {
    let backoff = Backoff(initial: .milliseconds(100), maximum: .seconds(5))
    var pause = backoff.initial
    while !Task.isCancelled {
      do throws(APIStatus) {
        return try await body()
      } catch {
        logger.warning("failed to create \(what); retrying", metadata: ["error": "\(error.message)"])
      }
      try? await Task.sleep(for: pause)
      pause = backoff.delay(after: pause)
    }
  }

  /// Whoever deletes all services also deletes the one that leads to this server.
  private func restoreSystemObjects() async {
    while !Task.isCancelled {
      try? await Task.sleep(for: .seconds(10))
      guard !Task.isCancelled else { return }
      do throws(APIStatus) {
        try await systemObjects.write(trustsCache: true)
      } catch {
        logger.debug("failed to restore system objects", metadata: ["error": "\(error.message)"])
      }
    }
  }

  private func writePolicy() async throws(APIStatus) {
    var policy = BootstrapPolicy.objects + TernPolicy.controlPlane + TernPolicy.certificates
    if options.authorizesNodeComponents { policy += TernPolicy.nodeComponents }
    if options.servesResourceMetrics { policy += TernPolicy.resourceMetrics }
    try await SystemWriter.concurrently(policy) { (item) async throws(APIStatus) in
      try await writePolicy(item.object, item.resource)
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
        try await components.allocator.repair()
      } catch {
        logger.warning(
          "failed to repair Service IP and node port allocations", metadata: ["error": "\(error.message)"])
      }
    }
  }
}
