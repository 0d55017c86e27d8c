internal import KubeDiscovery
package import KubeObject
internal import KubeSchema
package import NIOCore
package import HTTP

/// Finds who answers a request that was let in.
package final class Router: Sendable {
  /// Asks for another verb on the same object. Throws 403.
  typealias Permission = @Sendable (APICall, _ verb: String) async throws(APIStatus) -> Void

  let endpoints: EndpointTable
  let documents: any DocumentAnswers
  let reviews: any VirtualResources
  let connections: any NodeConnections
  let budgets: any DisruptionBudgets
  let watches: OpenWatches
  let start: StartingPoint
  let timers: any EventLoopGroup

  package init(
    endpoints: EndpointTable, documents: any DocumentAnswers, reviews: any VirtualResources,
    connections: any NodeConnections, budgets: any DisruptionBudgets,
    watches: OpenWatches, start: StartingPoint, timers: any EventLoopGroup
  ) {
    self.endpoints = endpoints
    self.documents = documents
    self.reviews = reviews
    self.connections = connections
    self.budgets = budgets
    self.watches = watches
    self.start = start
    self.timers = timers
  }

  func answer(_ call: APICall, allows: @escaping Permission) async throws(APIStatus) -> WebResponse {
    let info = call.info
    guard info.isResource else { return try await documents.answer(call) }
    let endpoint = try await endpoint(info.resourceName)
    let response = try await answer(call, endpoint, allows)
    return endpoint.served.deprecationWarning.map { Answer.warned(response, $0) } ?? response
  }

  private func endpoint(_ name: GroupVersionResource) async throws(APIStatus) -> ResourceEndpoint {
    if let endpoint = endpoints.current[name] { return endpoint }
    try start.checkKnowsPaths()
    return try await endpoints.awaitDefinition(of: name)
  }

  private func answer(
    _ call: APICall, _ endpoint: ResourceEndpoint, _ allows: @escaping Permission
  ) async throws(APIStatus) -> WebResponse {
    let info = call.info
    let served = endpoint.served
    // A namespace is in itself alone: what was allowed in one must not reach another.
    let isItself = served.name.resource == "namespaces" && info.name == info.namespace
    guard served.isNamespaced || info.namespace.isEmpty || isItself else { throw .noSuchPath }
    if !info.subresource.isEmpty {
      return try await subresource(call, endpoint)
    }
    guard served.verbs.contains(info.verb) || served.custom != nil else { throw .methodNotAllowed }
    if !served.isStored { return try await reviews.answer(call, endpoint) }
    if served.isNamespaced, info.namespace.isEmpty, !["list", "watch"].contains(info.verb) {
      throw info.name.isEmpty ? .methodNotAllowed : .noSuchPath
    }
    let creation = check(call, "create", allows)
    switch info.verb {
    case "get": return try await endpoint.get(call)
    case "list": return try await endpoint.list(call)
    case "watch": return call.carried(watch: try await endpoint.watch(call, on: timers, watches))
    case "create" where !info.name.isEmpty, "update" where info.name.isEmpty, "patch" where info.name.isEmpty:
      throw .methodNotAllowed
    case "create": return try await endpoint.create(call)
    case "update": return try await endpoint.replace(call, mayCreate: creation)
    case "patch": return try await endpoint.patch(call, mayCreate: creation)
    case "delete":
      return try await endpoint.remove(
        call, mayIgnoreErrors: check(call, "unsafe-delete-ignore-read-errors", allows))
    case "deletecollection": return try await endpoint.removeMany(call)
    default: throw .methodNotAllowed
    }
  }

  private func check(_ call: APICall, _ verb: String, _ allows: @escaping Permission) -> PermissionCheck {
    { () async throws(APIStatus) in try await allows(call, verb) }
  }

  private func subresource(
    _ call: APICall, _ endpoint: ResourceEndpoint
  ) async throws(APIStatus) -> WebResponse {
    let info = call.info
    guard !info.isWatchPath, let subresource = endpoint.served.subresource(info.subresource) else {
      throw .noSuchPath
    }
    guard !endpoint.served.isNamespaced || !info.namespace.isEmpty else { throw .noSuchPath }
    // A proxy passes on methods that are no verb, too.
    guard subresource.verbs.contains(info.verb) || subresource.name == "proxy" else {
      throw .methodNotAllowed
    }
    switch subresource.name {
    case "log", "exec", "attach", "portforward", "proxy":
      return try await connections.answer(call, endpoint)
    case "token" where endpoint.served.name.resource == "serviceaccounts":
      return try await reviews.answer(call, endpoint)
    default: return try await endpoint.subresource(subresource, call, budgets: budgets)
    }
  }
}

/// What is no resource: discovery, OpenAPI, health, metrics, version.
package protocol DocumentAnswers: Sendable {
  func answer(_ call: APICall) async throws(APIStatus) -> WebResponse
}

/// Resources that are asked and not kept: reviews, tokens, component statuses.
package protocol VirtualResources: Sendable {
  func answer(_ call: APICall, _ endpoint: ResourceEndpoint) async throws(APIStatus) -> WebResponse
}

/// What leads to a node, a pod or a service.
package protocol NodeConnections: Sendable {
  func answer(_ call: APICall, _ endpoint: ResourceEndpoint) async throws(APIStatus) -> WebResponse
}
