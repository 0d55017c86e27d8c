internal import Admission
internal import Catalog
internal import Forwarding
internal import HTTP
internal import KubeAccess
internal import KubeDiscovery
internal import KubeObject
internal import KubeSchema
internal import KubeStorage
internal import Logging
internal import NIOCore
internal import PKI
internal import Registry
internal import ResourceMetrics
internal import ServiceAllocation
internal import Synchronization
internal import TLS
internal import WatchCache

/// The components of one API server, wired together.
final class ServerComponents: Sendable {
  let store: EtcdStore
  let handlers: HandlerTable
  let builder: HandlerBuilder
  let authorizer: ClusterAuthorizer
  let allocator: StoredServiceAllocator
  let health = HealthChecks()
  let metrics = RequestMetrics()
  let watches = OpenWatches()
  let gate = StartupGate(authorizationResources: ClusterAuthorizer.resources.count)
  let pipeline: RequestPipeline
  let authenticator: Authenticator
  let tokenIssuer: TokenIssuer
  let forwarder: Forwarder

  init(
    _ options: APIServerOptions, _ credentials: ServerCredentials, store: EtcdStore,
    group: any EventLoopGroup,
    logger: Logger
  ) throws {
    self.store = store
    let handlers = HandlerTable(.init(catalog: ServedCatalog(builtIn: [], custom: []), handlers: []))
    self.handlers = handlers
    let reader = CachedObjectReader(handlers)
    let authorizer = ClusterAuthorizer(modes: options.authorizationModes)
    self.authorizer = authorizer
    var tolerationSeconds = DefaultTolerationSeconds()
    tolerationSeconds.notReady = options.notReadyTolerationSeconds
    tolerationSeconds.unreachable = options.unreachableTolerationSeconds
    let environment = RegistryEnvironment.system(
      AdmissionChain(
        reader: reader, quotas: StoredQuotas(handlers: handlers), authorizer: authorizer,
        random: { Int.random(in: 0..<$0) },
        tolerationSeconds: tolerationSeconds))
    allocator = StoredServiceAllocator(
      store, prefix: options.storePrefix, ranges: options.serviceRanges.compactMap { AddressRange($0) },
      nodePorts: options.nodePorts,
      environment: AllocationEnvironment(now: SystemClock.now, makeUID: SecureRandom.uuid))
    let memory = DerivedMemory()
    builder = HandlerBuilder(
      store: store, storePrefix: options.storePrefix, environment: environment, allocator: allocator,
      additional: options.servesResourceMetrics ? MetricsResources.all : []
    ) { prefix, attributes in
      StoreCache(
        store: store, prefix: Array(prefix.utf8), indexedField: attributes.indexedField, memory: memory,
        attributes: attributes.read)
    }
    handlers.replace(builder.state(custom: []))

    let issuers = [options.accountIssuer]
    let audiences = options.audiences.isEmpty ? issuers : options.audiences
    let keys = TokenKeys(credentials.accountKeys.value.verifying)
    let rejections = RejectionLog("unable to authenticate a request", logger: logger)
    authenticator = Authenticator(
      clientCAs: credentials.clientCA.value.certificates, staticTokens: credentials.tokens.value,
      issuers: issuers, audiences: audiences, keys: keys, reader: reader,
      allowsAnonymous: options.allowsAnonymous, acceptsBootstrapTokens: options.acceptsBootstrapTokens,
      onRejection: { rejections.record($0) })
    tokenIssuer = TokenIssuer(
      issuer: options.accountIssuer, audiences: audiences, key: credentials.accountKeys.value.signing,
      reader: reader)
    let identity = RequestIdentity(authenticator: authenticator, authorizer: authorizer)

    let serverAddress = "\(options.advertisedAddress):\(options.port)"
    let documents = ServerDocuments(
      discovery: DiscoveryHandler(serverAddress: serverAddress, serverVersion: ServerVersion.git),
      handlers: handlers, gate: gate, health: health,
      metrics: MetricsPage(requests: metrics, handlers: handlers).page,
      tokenKeys: keys, issuer: options.accountIssuer, serverAddress: serverAddress)
    let virtualResources = VirtualResources(
      gate: gate, handlers: handlers, authenticator: authenticator,
      reviews: AccessReviews(authorizer: authorizer),
      issuer: tokenIssuer,
      health: health)
    var forwarding = ForwardingOptions()
    forwarding.kubeletCAs = credentials.kubeletClient.value.cas
    forwarding.kubeletIdentity = credentials.kubeletClient.value.identity
    forwarding.addressTypes = options.kubeletAddressTypes
    forwarder = try Forwarder(forwarding, group: group)
    let connections = ForwardedConnections(forwarder: forwarder, reader: reader)
    pipeline = RequestPipeline(
      authenticate: identity.user, authorizer: authorizer,
      router: Router(
        handlers: handlers, documents: documents, virtualResources: virtualResources,
        connections: connections,
        resourceMetrics: ResourceMetricsHandler(handlers: handlers, forwarder: forwarder, logger: logger),
        budgets: StoredBudgets(handlers: handlers), watches: watches, gate: gate,
        timers: group, metrics: metrics),
      metrics: metrics,
      maxInFlight: MaxInFlight(
        readOnly: options.maxReadOnlyInFlight, mutating: options.maxMutatingInFlight, metrics: metrics),
      storeOutage: { store.outage })
  }

  func stopCaches() { builder.stop() }
}
