internal import Catalog
internal import HTTP
internal import KubeAccess
internal import KubeObject
internal import KubeSchema
internal import KubeStorage
internal import NIOCore

/// The way of a request, in its order:
///
///     read the path → authenticate → authorize → bound the load → decode → default → admit → validate → store → encode
///
/// The first four stand here; what follows is `Router`'s and the registry's.
final class RequestPipeline: Sendable {
  typealias Authenticate = @Sendable (WebRequest, RequestInfo) async throws(APIStatus) -> UserInfo

  /// In milliseconds.
  private static let relationPauses = [2, 8, 30, 60, 150]

  let authenticate: Authenticate
  let authorizer: any Authorizer
  let router: Router
  let metrics: RequestMetrics
  let maxInFlight: MaxInFlight
  /// The cause of the store's outage, if it has one.
  let storeOutage: @Sendable () -> String?

  init(
    _ context: ServerContext, access: AccessComponents, flowControl: FlowControlComponents,
    audit: AuditComponents,
    router: Router
  ) {
    authenticate = access.identity.user
    authorizer = access.authorizer
    self.router = router
    metrics = context.metrics
    maxInFlight = MaxInFlight(
      readOnly: context.options.flowControl.maxReadOnlyInFlight,
      mutating: context.options.flowControl.maxMutatingInFlight, metrics: metrics)
    storeOutage = { [store = context.store] in store.outage }
  }

  func respond(_ request: WebRequest) async -> WebResponse {
    let notes = RequestNotes()
    let response = await RequestNotes.$current.withValue(notes) { await observedResponse(request) }
    return Responses.bounded(notes.warnings).reduce(response, Responses.warned)
  }

  private func observedResponse(_ request: WebRequest) async -> WebResponse {
    let began = NIODeadline.now()
    let query = QueryItems(request.query)
    let info = RequestInfo(method: request.method, path: request.path, query: query)
    let insteadOfDenial = router.gate.insteadOfDenial
    let response: WebResponse
    do throws(APIStatus) {
      response = try await respond(request, info, query)
    } catch {
      let failure = Responses.failure(
        namingOutage(error.code == 403 ? insteadOfDenial ?? error : error), request)
      let handler = info.isResource && error.code != 401 ? router.handlers.current[info.resourceName] : nil
      response = handler?.served.deprecationWarning.map { Responses.warned(failure, $0) } ?? failure
    }
    return metrics.observed(response, isServed(info) ? info : Self.unknown(request), query, since: began)
  }

  /// During an outage an error names its cause, and has no Retry-After: kubectl would silently retry ten times.
  private func namingOutage(_ error: APIStatus) -> APIStatus {
    guard error.code >= 500, let cause = storeOutage() else { return error }
    if error.isUnknownOutcome {
      return .internalError("the write may or may not have been applied: \(cause)")
    }
    guard error.code == 503, error.details?.retryAfterSeconds ?? 0 > 0 else { return error }
    return .serviceUnavailable(cause)
  }

  /// Names that clients make up would stay in the metrics for ever.
  private func isServed(_ info: RequestInfo) -> Bool {
    guard info.isResource else { return true }
    guard let handler = router.handlers.current[info.resourceName] else { return false }
    return info.subresource.isEmpty || handler.served.subresource(info.subresource) != nil
  }

  private static func unknown(_ request: WebRequest) -> RequestInfo {
    RequestInfo(method: request.method, path: "/", query: QueryItems(nil))
  }

  private func respond(
    _ request: WebRequest, _ info: RequestInfo, _ query: QueryItems
  ) async throws(APIStatus) -> WebResponse {
    let user = try await authenticate(request, info)
    if user.name != UserInfo.anonymous.name { request.trustConnection() }
    let call = APICall(request: request, info: info, query: query, user: user)
    try await authorize(call, info.verb)
    // Anonymous clients count too, where the operator has granted them resources.
    if info.isResource { request.trustConnection() }
    if info.verb == "get", ["exec", "attach", "portforward"].contains(info.subresource) {
      // A WebSocket can only begin with GET, and does what else takes a POST.
      try await authorize(call, "create")
    }
    if info.isLongRunning || info.isProbe { return try await router.respond(call, allows: authorize) }
    request.expire(after: try Self.timeout(query)) {
      Responses.failure(.timeout("request did not complete within the allotted timeout"), call.request)
    }
    let kind: RequestMetrics.Kind = info.isReadOnly ? .readOnly : .mutating
    guard maxInFlight.enter(kind) else {
      throw .tooManyRequests("Too many requests, please try again later.", retryAfter: 1)
    }
    defer { maxInFlight.leave(kind) }
    return try await router.respond(call, allows: authorize)
  }

  /// Until the answer begins: upstream's minute, or less if the client asks. Throws 400.
  private static func timeout(_ query: QueryItems) throws(APIStatus) -> TimeAmount {
    let longest = TimeAmount.minutes(1)
    guard let text = query["timeout"], !text.isEmpty else { return longest }
    guard let asked = GoDuration.parse(text) else {
      throw .badRequest(
        "invalid timeout specified in the request URL - time: invalid duration \(goQuoted(text))")
    }
    return asked > 0 ? min(.nanoseconds(asked), longest) : longest
  }

  /// Throws 403.
  private func authorize(_ call: APICall, _ verb: String) async throws(APIStatus) {
    var attributes = call.info.attributes(of: call.user)
    attributes.verb = verb
    var decision = try await authorizer.authorize(attributes)
    // A kubelet asks for a pod's secrets as soon as it sees the pod, which may be before this authorizer does.
    for pause in Self.relationPauses {
      guard case .noOpinion(let reason) = decision, reason.hasPrefix(NodeAuthorizer.unrelated) else { break }
      try? await Task.sleep(for: .milliseconds(pause))
      decision = try await authorizer.authorize(attributes)
    }
    switch decision {
    case .allow: return
    case .deny(let reason), .noOpinion(let reason): throw .forbidden(attributes, reason: reason)
    }
  }
}

extension RequestInfo {
  /// Whether it has no time in which it should end.
  var isLongRunning: Bool {
    verb == "watch" || ["log", "exec", "attach", "portforward", "proxy"].contains(subresource)
  }

  /// Whoever asks for its health would take "too many requests" for illness.
  var isProbe: Bool {
    !isResource && ["/healthz", "/livez", "/readyz"].contains { path.hasPrefix($0) }
  }

  var isReadOnly: Bool { ["get", "list", "watch", "head"].contains(verb) }
}
