internal import Encryption
internal import Forwarding
internal import KubeAccess
internal import KubeObject
internal import KubeStorage
internal import PKI
internal import Registry
internal import ServiceAllocation
internal import TLS

/// The components of one API server, wired together.
final class ServerComponents: Sendable {
  let context: ServerContext
  let builder: HandlerBuilder
  let allocator: StoredServiceAllocator
  let watches = OpenWatches()
  let pipeline: RequestPipeline
  let forwarder: Forwarder
  let access: AccessComponents
  let fitness: FitnessMonitor
  let servers: ServerMonitor
  let aggregation: AggregationComponents
  let extensions: [any ServerExtension]

  var store: EtcdStore { context.store }
  var handlers: HandlerTable { context.handlers }
  var health: HealthChecks { context.health }
  var gate: StartupGate { context.gate }
  var authenticator: Authenticator { access.authenticator }
  var tokenIssuer: TokenIssuer { access.tokenIssuer }

  init(_ context: ServerContext, _ credentials: ServerCredentials) throws {
    self.context = context
    let options = context.options
    access = try AccessComponents(context, credentials)
    let admission = try AdmissionComponents(context, access: access)
    aggregation = try AggregationComponents(context, credentials)
    let flowControl = try FlowControlComponents(context)
    let audit = try AuditComponents(context)
    let members = StorePings(context.stores, logger: context.logger)
    fitness = FitnessMonitor(context, members: members)
    servers = ServerMonitor(context, fitness: fitness, watches: watches)
    let monitors: [any ServerExtension] =
      [members, fitness, servers] + context.stores.map { StoreUpkeep($0, context) }
    extensions =
      [try EncryptionComponents(context), access, admission, aggregation, flowControl, audit]
      + monitors + admission.parts

    allocator = StoredServiceAllocator(
      context.objects, prefix: options.storePrefix,
      ranges: options.serviceRanges.compactMap { AddressRange($0) },
      nodePorts: options.nodePorts,
      environment: AllocationEnvironment(now: SystemClock.now, makeUID: SecureRandom.uuid))
    builder = HandlerBuilder(context, environment: .system(admission.steps), allocator: allocator)
    builder.serveBuiltIn(in: context.handlers)

    var forwarding = ForwardingOptions()
    forwarding.kubeletCAs = credentials.kubeletClient.value.cas
    forwarding.kubeletIdentity = credentials.kubeletClient.value.identity
    forwarding.addressTypes = options.kubeletAddressTypes
    forwarder = try Forwarder(forwarding, group: context.group)
    let metrics = MetricsPage(
      requests: context.metrics, crdQueue: context.crdQueue, handlers: context.handlers,
      extensions: extensions)
    let router = Router(
      context,
      documents: ServerDocuments(context, access: access, aggregation: aggregation, metrics: metrics),
      virtualResources: VirtualResources(context, access: access),
      connections: ForwardedConnections(forwarder: forwarder, reader: context.reader),
      aggregation: aggregation, watches: watches)
    pipeline = RequestPipeline(
      context, access: access, flowControl: flowControl, audit: audit, router: router)
  }

  func stopCaches() { builder.stop() }
}
