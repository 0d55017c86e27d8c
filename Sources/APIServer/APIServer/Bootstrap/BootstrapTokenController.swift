internal import BootstrapTokens
internal import Catalog
internal import KubeAccess
internal import KubeObject
internal import KubeSchema
internal import Logging
internal import Registry

/// Signs cluster-info with each bootstrap token, and deletes the tokens that have expired.
///
/// Every API server does so. They compute the same signatures, so only the first one writes.
struct BootstrapTokenController: Sendable {
  private static let secrets = GroupResource(group: "", resource: "secrets")
  private static let configMaps = GroupVersionResource(group: "", version: "v1", resource: "configmaps")

  private let writer: SystemWriter
  private let logger: Logger

  init(writer: SystemWriter, logger: Logger) {
    self.writer = writer
    self.logger = logger
  }

  /// Runs until the task is cancelled.
  func run() async {
    guard let secrets = writer.handlers.current.handler(Self.secrets),
      let configMaps = writer.handlers.current[Self.configMaps]
    else { return }
    let (changes, trigger) = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))
    await withDiscardingTaskGroup { group in
      group.addTask {
        await CacheInformer(handler: secrets, namespace: BootstrapToken.namespace).run { _, name, _ in
          if name.hasPrefix(BootstrapToken.secretName(id: "")) { trigger.yield() }
        } hasSynced: {
        }
      }
      group.addTask {
        await CacheInformer(handler: configMaps, namespace: ClusterInfo.namespace).run { _, name, _ in
          if name == ClusterInfo.name { trigger.yield() }
        } hasSynced: {
        }
      }
      var timer: Task<Void, any Error>?
      defer { timer?.cancel() }
      for await _ in changes {
        timer?.cancel()
        guard let seconds = await reconcile(secrets) else { continue }
        timer = Task {
          try await Task.sleep(for: .seconds(seconds))
          trigger.yield()
        }
      }
    }
  }

  /// Returns the seconds until it is to be called again, or nil if only a change matters.
  private func reconcile(_ secrets: ResourceHandler) async -> Int64? {
    do throws(APIStatus) {
      // A server with a stale list would undo what another has signed.
      let stored = try await CachedObjectReader(writer.handlers)
        .objects(
          Self.secrets, namespace: BootstrapToken.namespace, isNewest: true,
          namePrefix: BootstrapToken.secretName(id: ""))
      let now = SystemClock.now()
      var valid: [BootstrapTokenSecret] = []
      for secret in stored {
        guard let token = BootstrapTokenSecret(secret: secret) else { continue }
        if token.isExpired(at: now) { try await delete(secret, secrets) } else { valid.append(token) }
      }
      let signing = valid.filter(\.signs).map(\.token)
      try await writer.put(Self.configMaps, namespace: ClusterInfo.namespace, name: ClusterInfo.name) {
        existing in
        existing.flatMap { ClusterInfo.signing($0, with: signing) }
      }
      // Timers follow the monotonic clock, so the wall clock is read again at least once an hour.
      return valid.compactMap(\.expiration).min().map { min($0.seconds - now.seconds, 3600) }
    } catch {
      logger.debug("failed to reconcile the bootstrap tokens", metadata: ["error": "\(error.message)"])
      return 1
    }
  }

  /// A Secret whose expiration has been extended in the meantime stays.
  private func delete(_ secret: JSONValue, _ handler: ResourceHandler) async throws(APIStatus) {
    guard !secret.hasValue(at: "metadata", "deletionTimestamp") else { return }
    var options = DeleteOptions()
    options.resourceVersion = secret.resourceVersion
    let scope = ObjectScope(handler.served, namespace: secret.namespace, name: secret.name)
    do throws(APIStatus) {
      _ = try await handler.registry.delete(scope, options, user: .server)
      logger.info("deleted the expired bootstrap token in \(secret.name)")
    } catch {
      guard error.code == 404 else { throw error }
    }
  }
}
