internal import Admission
internal import Forwarding
internal import KubeAccess
internal import KubeDiscovery
internal import KubeObject
internal import KubeSchema
internal import KubeStorage
internal import NIOCore
internal import PKI
internal import ServiceAllocation
internal import Synchronization
internal import WatchCache
internal import HTTP

/// All that a replica consists of, put together.
final class ReplicaParts: Sendable {
  let store: EtcdStore
  let endpoints: EndpointTable
  let builder: EndpointBuilder
  let authorizer: ClusterAuthorizer
  let allocator: StoredServiceAllocator
  let health = HealthChecks()
  let metrics = RequestMetrics()
  let watches = OpenWatches()
  let start = StartingPoint(rules: ClusterAuthorizer.resources.count)
  let pipeline: RequestPipeline
  /// With which programs in this process ask it.
  let loopbackToken: String

  init(
    _ options: ReplicaOptions, _ files: ReplicaFiles, store: EtcdStore, group: any EventLoopGroup
  ) throws {
    self.store = store
    loopbackToken = Hex.encode(SecureRandom.bytes(32))
    let endpoints = EndpointTable(.init(catalog: ServedCatalog(builtIn: [], custom: []), endpoints: []))
    self.endpoints = endpoints
    let reader = ReplicaReader(endpoints)
    let authorizer = ClusterAuthorizer(modes: options.authorizationModes)
    self.authorizer = authorizer
    let environment = RegistryEnvironment.system(
      AdmissionChain(reader: reader, authorizer: authorizer, random: { Int.random(in: 0..<$0) }))
    allocator = StoredServiceAllocator(
      store, prefix: options.storePrefix, ranges: options.serviceRanges.compactMap { AddressRange($0) },
      nodePorts: options.nodePorts,
      environment: AllocationEnvironment(now: SystemClock.now, makeUID: SecureRandom.uuid))
    let memory = DerivedMemory()
    builder = EndpointBuilder(
      store: store, storePrefix: options.storePrefix, environment: environment, allocator: allocator
    ) { prefix, attributes in
      StoreCache(
        store: store, prefix: Array(prefix.utf8), indexedField: attributes.indexedField, memory: memory,
        attributes: attributes.read)
    }
    endpoints.replace(builder.state(custom: []))

    let issuers = [options.accountIssuer]
    let audiences = options.audiences.isEmpty ? issuers : options.audiences
    let keys = TokenKeys(files.accountKeys)
    let tokens =
      files.tokens + "\n\(loopbackToken),system:apiserver,\(SecureRandom.uuid()),\(KnownGroup.masters)\n"
    let authenticator = Authenticator(
      clientAuthorities: files.clientAuthorities, staticTokens: try StaticTokens(csv: tokens),
      issuers: issuers,
      audiences: audiences, keys: keys, reader: reader, allowsAnonymous: options.allowsAnonymous)
    let identity = RequestIdentity(authenticator: authenticator, authorizer: authorizer)

    let serverAddress = "\(options.advertisedAddress):\(options.port)"
    let documents = ServerDocuments(
      discovery: DiscoveryHandler(serverAddress: serverAddress, serverVersion: ServerVersion.git),
      endpoints: endpoints, start: start, health: health,
      metrics: ReplicaMetrics(requests: metrics, endpoints: endpoints).page,
      tokenKeys: keys, issuer: options.accountIssuer, serverAddress: serverAddress)
    let asked = AskedResources(
      start: start, endpoints: endpoints, authenticator: authenticator,
      reviews: AccessReviews(authorizer: authorizer),
      issuer: TokenIssuer(
        issuer: options.accountIssuer, audiences: audiences, key: files.signingKey, reader: reader),
      health: health)
    var forwarding = ForwardingOptions()
    forwarding.kubeletAuthorities = files.kubeletAuthorities
    forwarding.kubeletIdentity = files.kubeletIdentity.map { TLSIdentity(chain: $0.chain, key: $0.key) }
    let connections = ForwardedConnections(forwarder: try Forwarder(forwarding, group: group), reader: reader)
    pipeline = RequestPipeline(
      authenticate: identity.user, authorizer: authorizer,
      router: Router(
        endpoints: endpoints, documents: documents, reviews: asked, connections: connections,
        budgets: StoredBudgets(endpoints: endpoints), watches: watches, start: start,
        timers: group),
      metrics: metrics,
      load: LoadBound(
        readOnly: options.maxReadOnlyInFlight, mutating: options.maxMutatingInFlight, metrics: metrics))
  }

  func stopCaches() { builder.stop() }
}
