internal import KubeAccess
internal import KubeDiscovery
internal import KubeObject
internal import Strategies
internal import KubeSchema
internal import HTTP

/// Reviews, tokens, and others that are answered and forgotten.
struct AskedResources: VirtualResources {
  let start: StartingPoint
  let endpoints: EndpointTable
  let authenticator: Authenticator
  let reviews: AccessReviews
  let issuer: TokenIssuer
  let health: HealthChecks

  func answer(_ call: APICall, _ endpoint: ResourceEndpoint) async throws(APIStatus) -> WebResponse {
    switch endpoint.served.name.resource {
    case "componentstatuses": return try components(call, endpoint)
    case "bindings":
      let pods = GroupResource(group: "", resource: "pods")
      guard let endpoint = endpoints.current.endpoint(pods) else { throw .noSuchPath }
      return try await endpoint.bind(call, name: "")
    case "serviceaccounts":
      let kind = GroupVersionKind(group: "authentication.k8s.io", version: "v1", kind: "TokenRequest")
      var request = try await posted(call, kind)
      try await endpoint.admit(&request.object, endpoint.scope(call.info, subresource: "token"), call)
      let token = try await issuer.answer(
        request.object, namespace: call.info.namespace, name: call.info.name, now: SystemClock.now())
      return try reply(token, call, request.warnings)
    default:
      if endpoint.served.name.group == "authorization.k8s.io", let status = start.insteadOfDenial {
        throw status
      }
      let request = try await posted(call, endpoint.served.kind)
      return try reply(try await review(request.object, by: call.user), call, request.warnings)
    }
  }

  private func review(_ review: JSONValue, by user: UserInfo) async throws(APIStatus) -> JSONValue {
    switch review.kind {
    case "TokenReview": try await authenticator.review(review, now: SystemClock.now())
    case "SelfSubjectReview": AccessReviews.identity(review, of: user, now: SystemClock.now())
    case "SelfSubjectRulesReview": try reviews.rules(review, of: user)
    case "SubjectAccessReview", "LocalSubjectAccessReview", "SelfSubjectAccessReview":
      reviews.access(review, by: user)
    default: throw .methodNotAllowed
    }
  }

  /// The object that was sent, checked by the rules of its kind.
  private func posted(_ call: APICall, _ kind: GroupVersionKind) async throws(APIStatus) -> RequestBody {
    guard call.info.verb == "create" else { throw .methodNotAllowed }
    let body = try await call.body(as: kind, try WriteOptions(call.query, for: .create))
    var object = body?.object ?? [:]
    object["apiVersion"] = .string(kind.apiVersion)
    object["kind"] = .string(kind.kind)
    if object["metadata"] == nil { object["metadata"] = [:] }
    let isLocal = kind.kind == "LocalSubjectAccessReview"
    if isLocal { try object.place(in: call.info.namespace) }
    let errors = Validation.create(
      object, isNamespaced: isLocal, RuleContext(now: SystemClock.now(), kind: kind))
    guard errors.isEmpty else { throw .invalid(kind: kind.groupKind, name: object.name, errors: errors) }
    return RequestBody(object: object, warnings: body?.warnings ?? [])
  }

  private func reply(
    _ object: JSONValue, _ call: APICall, _ warnings: [String]
  ) throws(APIStatus) -> WebResponse {
    let form = try call.form(Offer(.objectAlone))
    return try ResourceEndpoint.answer(201, object, form, warnings: warnings)
  }

  /// Deprecated upstream, and still what some ask: the parts that a replica knows of.
  private func components(_ call: APICall, _ endpoint: ResourceEndpoint) throws(APIStatus) -> WebResponse {
    let isWell = health.answer(path: "/readyz/etcd", query: QueryItems(nil))?.code == 200
    var store: JSONValue = [
      "kind": "ComponentStatus", "apiVersion": "v1", "metadata": ["name": "etcd-0"],
      "conditions": [
        ["type": "Healthy", "status": isWell ? "True" : "False", "message": isWell ? "ok" : "no answer"]
      ],
    ]
    let isList = call.info.verb == "list"
    guard isList || call.info.name == "etcd-0" else {
      throw .notFound(endpoint.served.groupResource, call.info.name)
    }
    let form = try call.form(endpoint.offer(isList ? .many : .one))
    if case .table(let version) = form.shape {
      let table = try endpoint.writer(form, call.query).table([store], version: version, metadata: [:])
      return try ResourceEndpoint.answer(200, table, form)
    }
    if isList {
      store["kind"] = nil
      store["apiVersion"] = nil
      store = ["kind": "ComponentStatusList", "apiVersion": "v1", "metadata": [:], "items": [store]]
    }
    return try ResourceEndpoint.answer(200, store, form)
  }
}
