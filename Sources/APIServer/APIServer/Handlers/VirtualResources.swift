internal import Catalog
internal import HTTP
internal import KubeAccess
internal import KubeObject
internal import KubeSchema
internal import Registry
internal import Strategies
internal import ValidationCore

/// Handles the resources that are never stored: reviews, tokens, bindings and component statuses.
struct VirtualResources: Sendable {
  let gate: StartupGate
  let handlers: HandlerTable
  let authenticator: Authenticator
  let reviews: AccessReviews
  let issuer: TokenIssuer
  let health: HealthChecks

  func respond(_ call: APICall, _ handler: ResourceHandler) async throws(APIStatus) -> WebResponse {
    switch handler.served.name.resource {
    case "componentstatuses": return try components(call, handler)
    case "bindings":
      let pods = GroupResource(group: "", resource: "pods")
      guard let podHandler = handlers.current.handler(pods) else { throw .noSuchPath }
      return try await podHandler.bind(call, name: "", addressed: handler)
    case "serviceaccounts": return try await token(call, handler)
    default:
      if handler.served.name.group == "authorization.k8s.io", let status = gate.insteadOfDenial {
        throw status
      }
      let kind = handler.served.kind
      let isNamespaced = kind.kind == "LocalSubjectAccessReview"
      let request = try await posted(call, kind, isNamespaced: isNamespaced, handler)
      return try reply(try await review(request.object, by: call.user), call, request.warnings)
    }
  }

  private func token(_ call: APICall, _ handler: ResourceHandler) async throws(APIStatus) -> WebResponse {
    let kind = GroupVersionKind(group: "authentication.k8s.io", version: "v1", kind: "TokenRequest")
    let request = try await posted(call, kind, isNamespaced: true, handler) { object in
      if object.name.isEmpty { object.set("metadata", "name", to: .string(call.info.name)) }
      // kube-apiserver refuses an invalid one without a name.
      return ""
    }
    let token = try await issuer.response(
      request.object, namespace: call.info.namespace, name: call.info.name, now: SystemClock.now())
    return try reply(token, call, request.warnings)
  }

  private func review(_ review: JSONValue, by user: UserInfo) async throws(APIStatus) -> JSONValue {
    switch review.kind {
    case "TokenReview": try await authenticator.review(review, now: SystemClock.now())
    case "SelfSubjectReview": AccessReviews.identity(review, of: user, now: SystemClock.now())
    case "SelfSubjectRulesReview": try reviews.rules(review, of: user)
    case "SubjectAccessReview", "LocalSubjectAccessReview", "SelfSubjectAccessReview":
      await reviews.access(review, by: user)
    default: throw .methodNotAllowed
    }
  }

  /// The object that was sent, checked by the rules of its kind, and admitted.
  ///
  /// - naming: May give it a name after mutating admission. Returns the name with which a refusal refers to it.
  private func posted(
    _ call: APICall, _ kind: GroupVersionKind, isNamespaced: Bool, _ handler: ResourceHandler,
    naming: (inout JSONValue) -> String = { $0.name }
  ) async throws(APIStatus) -> RequestBody {
    guard call.info.verb == "create" else { throw .methodNotAllowed }
    let options = try WriteOptions(call.query, for: .create)
    let body = try await call.body(as: kind, options)
    var object = body?.object ?? [:]
    object["apiVersion"] = .string(kind.apiVersion)
    object["kind"] = .string(kind.kind)
    if object["metadata"] == nil { object["metadata"] = [:] }
    if isNamespaced { try object.place(in: call.info.namespace) }
    try await handler.registry.admit(&object, handler.writeCall(call, options, call.info.subresource)) {
      object throws(APIStatus) in
      let name = naming(&object)
      let errors = Validation.create(
        object, isNamespaced: isNamespaced, StrategyContext(now: SystemClock.now(), kind: kind))
      guard errors.isEmpty else { throw .invalid(kind: kind.groupKind, name: name, errors: errors) }
    }
    return RequestBody(object: object, warnings: body?.warnings ?? [])
  }

  private func reply(
    _ object: JSONValue, _ call: APICall, _ warnings: [String]
  ) throws(APIStatus) -> WebResponse {
    let format = try call.format(Offer(.objectAlone))
    return try ResourceHandler.respond(201, object, format, warnings: warnings)
  }

  /// Deprecated upstream, and still what some ask: the parts that a replica knows of.
  private func components(_ call: APICall, _ handler: ResourceHandler) throws(APIStatus) -> WebResponse {
    let isWell = health.respond(path: "/readyz/etcd", query: QueryItems(nil))?.code == 200
    var store: JSONValue = [
      "kind": "ComponentStatus", "apiVersion": "v1", "metadata": ["name": "etcd-0"],
      "conditions": [
        [
          "type": "Healthy", "status": isWell ? "True" : "False",
          "message": isWell ? "ok" : "no response from the store",
        ]
      ],
    ]
    let isList = call.info.verb == "list"
    guard isList || call.info.name == "etcd-0" else {
      throw .notFound(handler.served.groupResource, call.info.name)
    }
    let format = try call.format(handler.offer(isList ? .many : .one))
    if case .table(let version) = format.shape {
      let table = try handler.writer(format, call.query).table([store], version: version, metadata: [:])
      return try ResourceHandler.respond(200, table, format)
    }
    if isList {
      store["kind"] = nil
      store["apiVersion"] = nil
      store = ["kind": "ComponentStatusList", "apiVersion": "v1", "metadata": [:], "items": [store]]
    }
    return try ResourceHandler.respond(200, store, format)
  }
}

extension VirtualResources {
  init(_ context: ServerContext, access: AccessComponents) {
    self.init(
      gate: context.gate, handlers: context.handlers, authenticator: access.authenticator,
      reviews: access.reviews, issuer: access.tokenIssuer, health: context.health)
  }
}
