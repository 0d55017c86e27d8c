internal import BootstrapTokens
internal import Catalog
internal import KubeAccess
internal import KubeObject
internal import KubeSchema
internal import Logging
internal import MasterJoin
internal import Registry

/// Signs cluster-info with each bootstrap token, and deletes the nodes' and masters' tokens that have expired.
///
/// Every API server does so. They compute the same signatures, so only the first one writes.
struct BootstrapTokenController: Sendable {
  private static let secrets = GroupResource(group: "", resource: "secrets")
  private static let configMaps = GroupVersionResource(group: "", version: "v1", resource: "configmaps")
  private static let prefixes = [BootstrapToken.secretName(id: ""), MasterTokenSecret.secretName(id: "")]

  private let acceptsBootstrapTokens: Bool
  /// For how many seconds a node's token stays after it has expired. Only the join route has a use for it then.
  private let retention: Int64
  private let writer: SystemWriter
  private let logger: Logger

  init(_ options: APIServerOptions, writer: SystemWriter, logger: Logger) {
    acceptsBootstrapTokens = options.acceptsBootstrapTokens
    retention = options.masterJoinDirectory == nil ? 0 : MasterTokenSecret.retentionSeconds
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
          if Self.prefixes.contains(where: name.hasPrefix) { trigger.yield() }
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
      var stored: [JSONValue] = []
      for prefix in Self.prefixes {
        stored += try await CachedObjectReader(writer.handlers)
          .objects(Self.secrets, namespace: BootstrapToken.namespace, isNewest: true, namePrefix: prefix)
      }
      let now = SystemClock.now()
      var signing: [BootstrapToken] = []
      var deadlines: [Timestamp] = []
      for secret in stored {
        var deletion = MasterTokenSecret(secret: secret)?.expiration
          .adding(seconds: MasterTokenSecret.retentionSeconds)
        if acceptsBootstrapTokens, let token = BootstrapTokenSecret(secret: secret) {
          if token.signs, !token.isExpired(at: now) { signing.append(token.token) }
          deadlines += token.expiration.map { [$0] } ?? []
          deletion = token.expiration?.adding(seconds: retention)
        }
        guard let deletion else { continue }
        if deletion.seconds <= now.seconds {
          try await delete(secret, secrets)
        } else {
          deadlines.append(deletion)
        }
      }
      if acceptsBootstrapTokens {
        try await writer.put(Self.configMaps, namespace: ClusterInfo.namespace, name: ClusterInfo.name) {
          [signing] existing in existing.flatMap { ClusterInfo.signing($0, with: signing) }
        }
      }
      // Timers follow the monotonic clock, so the wall clock is read again at least once an hour.
      return deadlines.map { min($0.seconds - now.seconds, 3600) }.filter { $0 > 0 }.min()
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
      logger.info("deleted the expired token in \(secret.name)")
    } catch {
      guard error.code == 404 else { throw error }
    }
  }
}
