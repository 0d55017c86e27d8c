internal import Catalog
internal import ControllerRuntime
internal import KubeAccess
internal import KubeClient
internal import KubeObject
internal import KubeSchema
internal import LeaseFencing

/// Routes the requests of clients to the verbs.
extension MemoryAPIServer {
  /// Returns the refusal if the user may not send this request.
  func denial(of request: APIRequest, to user: UserInfo) -> APIStatus? {
    guard let scope = try? scope(of: request) else { return nil }
    var fields = FieldSelector.everything
    if case .list(let options) = request.verb { fields = (try? .parse(options.fieldSelector)) ?? fields }
    return denial(of: request.verbName, on: scope, fields: fields, to: user)
  }

  func respond(to request: APIRequest, from user: UserInfo, in term: LeaseFence?) throws(APIStatus)
    -> JSONValue
  {
    fence = term.map { writeFence($0) }
    defer { fence = nil }
    var response = try route(request, user)
    guard request.onlyMetadata, response.kind != "Status" else { return response }
    guard let items = response["items"]?.array else { return response.partialObjectMetadata }
    response["items"] = .array(items.map(\.partialObjectMetadata))
    return response
  }

  private func route(_ request: APIRequest, _ user: UserInfo) throws(APIStatus) -> JSONValue {
    switch request.verb {
    case .discovery: .array(BuiltInResources.discovery)
    case .get: try get(scope(of: request))
    case .list(let options): try list(scope(of: request), options)
    case .create(let body): try create(body, scope(of: request), user: user)
    case .update(let body): try update(body, scope(of: request), user: user)
    case .patch(let type, let body): try patch(body, mediaType: type.rawValue, scope(of: request), user: user)
    case .delete(let options): try delete(scope(of: request), options: Self.body(options), user: user)
    case .deleteCollection(let selection, let options):
      try deleteCollection(
        scope(of: request), Selection(labels: selection.labelSelector, fields: selection.fieldSelector),
        options: Self.body(options), user: user)
    }
  }

  private func scope(of request: APIRequest) throws(APIStatus) -> ObjectScope {
    guard let served = BuiltInResources.catalog.resource(request.resource),
      request.subresource.isEmpty || served.subresource(request.subresource) != nil,
      served.isNamespaced || request.namespace.isEmpty
    else { throw .noSuchPath }
    return ObjectScope(
      served, subresource: request.subresource, namespace: request.namespace, name: request.name)
  }

  /// Pages are not snapshots: each continues after the last key of the one before.
  private func list(_ scope: ObjectScope, _ options: ListOptions) throws(APIStatus) -> JSONValue {
    let selection = try Selection(labels: options.labelSelector, fields: options.fieldSelector)
    let selected = store.objects(in: scope).filter { $0.key > options.continuation && selection.matches($0) }
    let page = options.limit > 0 ? Array(selected.prefix(options.limit)) : selected
    let items = page.map { $0.json(as: scope.served) }
    var response = list(options.onlyMetadata ? items.map(\.partialObjectMetadata) : items, in: scope)
    if let last = page.last, page.count < selected.count {
      response.set("metadata", "continue", to: .string(last.key))
      response.set("metadata", "remainingItemCount", to: .integer(Int64(selected.count - page.count)))
    }
    return response
  }

  private static func body(_ options: DeleteOptions) -> JSONValue {
    var body: JSONValue = [:]
    body["gracePeriodSeconds"] = options.gracePeriodSeconds.map { .integer(Int64($0)) }
    body["propagationPolicy"] = options.propagation.map { .string($0.rawValue) }
    if !options.uid.isEmpty { body.set("preconditions", "uid", to: .string(options.uid)) }
    if !options.resourceVersion.isEmpty {
      body.set("preconditions", "resourceVersion", to: .string(options.resourceVersion))
    }
    return body
  }
}
