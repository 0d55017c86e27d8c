internal import Catalog
internal import HTTP
internal import KubeAccess
internal import KubeObject
internal import KubeSchema
internal import KubeStorage
internal import NIOCore
internal import Registry

/// Routes an authorized request to its handler.
final class Router: Sendable {
  /// Asks for another verb on the same object. Throws 403.
  typealias Permission = @Sendable (APICall, _ verb: String) async throws(APIStatus) -> Void

  let handlers: HandlerTable
  let documents: ServerDocuments
  let virtualResources: VirtualResources
  let connections: ForwardedConnections
  let aggregation: AggregationComponents
  let resourceMetrics: ResourceMetricsHandler
  let budgets: any DisruptionBudgets
  let watches: OpenWatches
  private let store: EtcdStore
  let gate: StartupGate
  let timers: any EventLoopGroup

  init(
    _ context: ServerContext, documents: ServerDocuments, virtualResources: VirtualResources,
    connections: ForwardedConnections, aggregation: AggregationComponents, watches: OpenWatches
  ) {
    handlers = context.handlers
    self.documents = documents
    self.virtualResources = virtualResources
    self.connections = connections
    self.aggregation = aggregation
    resourceMetrics = ResourceMetricsHandler(
      handlers: handlers, forwarder: connections.forwarder, logger: context.logger)
    budgets = StoredBudgets(handlers: handlers)
    self.watches = watches
    store = context.store
    gate = context.gate
    timers = context.group
  }

  nonisolated(nonsending) func respond(_ call: APICall, allows: @escaping Permission) async throws(APIStatus)
    -> WebResponse
  {
    let info = call.info
    guard info.isResource else { return try await documents.respond(call) }
    // A balancer takes a second to leave a server that has stepped aside. Meanwhile a request would only wait for the
    // store, whereas after Retry-After its client repeats it on a new connection.
    if let reason = watches.refusal, store.health.isWithdrawn {
      throw .serviceUnavailable(reason, retryAfter: 1)
    }
    if let route = try aggregation.route(group: info.group, version: info.version) {
      return await aggregation.proxy(call, by: route)
    }
    let handler =
      if let known = handlers.current[info.resourceName] { known } else {
        try await newHandler(info.resourceName)
      }
    let warning = handler.served.deprecationWarning
    if warning != nil { RequestNotes.current?.annotate("k8s.io/deprecated", "true") }
    let response = try await respond(call, handler, allows)
    return warning.map { Responses.warned(response, $0) } ?? response
  }

  private func newHandler(_ name: GroupVersionResource) async throws(APIStatus) -> ResourceHandler {
    try gate.checkKnowsPaths()
    return try await handlers.waitForCRD(of: name)
  }

  private nonisolated(nonsending) func respond(
    _ call: APICall, _ handler: ResourceHandler, _ allows: @escaping Permission
  ) async throws(APIStatus) -> WebResponse {
    let info = call.info
    let served = handler.served
    // What was allowed in a namespace must not reach what is outside it, such as another namespace.
    guard served.isNamespaced || !info.isBelowNamespace else { throw .noSuchPath }
    if !info.subresource.isEmpty {
      return try await subresource(call, handler)
    }
    guard served.verbs.contains(info.verb) || served.custom != nil else { throw .methodNotAllowed }
    if ResourceMetricsHandler.serves(served) {
      await RequestWork.offload(for: .size)
      return try await resourceMetrics.respond(call, handler)
    }
    if !served.isStored { return try await virtualResources.respond(call, handler) }
    if served.isNamespaced, info.namespace.isEmpty, !["list", "watch"].contains(info.verb) {
      throw info.name.isEmpty ? .methodNotAllowed : .noSuchPath
    }
    let creation = check(call, "create", allows)
    switch info.verb {
    case "get": return try await handler.get(call)
    case "list": return try await handler.list(call)
    case "watch":
      let sent = handler.series.watchEvents(of: served.name)
      return call.carried(watch: try await handler.watch(call, on: timers, watches, counting: sent))
    case "create" where !info.name.isEmpty, "update" where info.name.isEmpty, "patch" where info.name.isEmpty:
      throw .methodNotAllowed
    case "create": return try await handler.create(call)
    case "update": return try await handler.update(call, mayCreate: creation)
    case "patch": return try await handler.patch(call, mayCreate: creation)
    case "delete":
      return try await handler.delete(
        call, mayIgnoreErrors: check(call, "unsafe-delete-ignore-read-errors", allows))
    case "deletecollection": return try await handler.deleteCollection(call)
    default: throw .methodNotAllowed
    }
  }

  private func check(_ call: APICall, _ verb: String, _ allows: @escaping Permission) -> PermissionCheck {
    { () async throws(APIStatus) in try await allows(call, verb) }
  }

  private func subresource(
    _ call: APICall, _ handler: ResourceHandler
  ) async throws(APIStatus) -> WebResponse {
    let info = call.info
    guard !info.isWatchPath, let subresource = handler.served.subresource(info.subresource) else {
      throw .noSuchPath
    }
    guard !handler.served.isNamespaced || !info.namespace.isEmpty else { throw .noSuchPath }
    // A proxy passes on methods that are no verb, too.
    guard subresource.verbs.contains(info.verb) || subresource.name == "proxy" else {
      throw .methodNotAllowed
    }
    switch subresource.name {
    case "log", "exec", "attach", "portforward", "proxy":
      return try await connections.respond(call, handler)
    case "token" where handler.served.name.resource == "serviceaccounts":
      return try await virtualResources.respond(call, handler)
    default: return try await handler.subresource(subresource, call, budgets: budgets)
    }
  }
}
