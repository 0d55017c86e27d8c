internal import Catalog
internal import Encryption
internal import FlowControl
internal import KubeAccess
internal import KubeObject
internal import KubeSchema
internal import KubeStorage
internal import Logging
internal import NIOCore
internal import WebhookClient

/// What all components of one API server share.
final class ServerContext: Sendable {
  let options: APIServerOptions
  /// The main store, followed by the overrides.
  let stores: [ConnectedStore]
  /// Empty while the components are being made; it has the built-in resources before any of them runs.
  let handlers = HandlerTable(.init(catalog: ServedCatalog(builtIn: [], custom: []), handlers: []))
  let reader: CachedObjectReader
  let webhooks: WebhookClients
  let informerProgress = InformerProgress()
  let health = HealthChecks()
  let gate = StartupGate(authorizationResources: ClusterAuthorizer.resources.count)
  let metrics = RequestMetrics()
  /// The API groups whose CRDs have changed. Whole groups: a name that one CRD gives up may be what another waits for.
  let crdQueue = MeteredQueue(name: "crd_naming_condition_controller")
  let group: any EventLoopGroup
  let workers: BulkWorkers
  let logger: Logger

  init(_ options: APIServerOptions, stores: [ConnectedStore], group: any EventLoopGroup, logger: Logger) {
    self.options = options
    self.stores = stores
    self.group = group
    self.logger = logger
    workers = BulkWorkers(group, cores: System.coreCount)
    reader = CachedObjectReader(handlers)
    webhooks = WebhookClients(group: group, services: EndpointResolver(reader: reader))
  }

  /// The main store.
  var store: EtcdStore { stores[0].client }
  /// The main store as API objects reach it, through encryption.
  var objects: EncryptedStore { stores[0].objects }
  var writer: SystemWriter { SystemWriter(handlers: handlers) }
  var serverAddress: String { "\(options.advertisedAddress):\(options.port)" }

  /// The name of the server's Lease. Its hash is the label `apiserver_id_hash` of metrics.
  var serverID: String { IdentityLease(identity: serverAddress, host: "", run: "").name }

  /// Call this before the server listens: `/readyz` fails until the informer has synced.
  func informer(_ resource: GroupResource) -> ResourceInformer {
    informerProgress.expect(resource)
    return ResourceInformer(
      resource: resource, handlers: handlers, progress: informerProgress,
      hasSynced: ReadyFlag(health, "informer-sync/\(resource)"))
  }
}

/// An informer of a built-in resource that counts towards the server's readiness.
struct ResourceInformer: Sendable {
  let resource: GroupResource
  fileprivate let handlers: HandlerTable
  fileprivate let progress: InformerProgress
  fileprivate let hasSynced: ReadyFlag

  /// Reports every object and then every change, until the task is cancelled.
  func run(onlyPodGrants: Bool = false, _ change: CacheInformer.Change, onSync: @Sendable () -> Void = {})
    async
  {
    @Sendable func markSynced() {
      onSync()
      hasSynced.set()
    }
    guard let handler = handlers.current.handler(resource) else {
      progress.markStarted(resource)
      return markSynced()
    }
    var informer = CacheInformer(handler: handler)
    informer.onlyPodGrants = onlyPodGrants
    informer.onStart = { progress.markStarted(resource) }
    informer.onProgress = { progress.record(resource, $0) }
    await informer.run(change, hasSynced: markSynced)
  }
}
