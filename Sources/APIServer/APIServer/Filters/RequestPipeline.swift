internal import Audit
internal import Catalog
internal import ComponentMetrics
internal import FlowControl
internal import HTTP
internal import KubeAccess
internal import KubeObject
internal import KubeSchema
internal import KubeStorage
internal import MasterJoin
internal import NIOCore
internal import PKI
internal import Registry

/// The filters that a request passes before `Router` gets it, in kube-apiserver's order:
///
///     read the path → authenticate → audit → impersonate → wait for seats → authorize
final class RequestPipeline: Sendable {
  /// What the filters have learned about a request, which its response needs even if it is a failure.
  private struct Progress {
    let notes: RequestNotes
    var auditID: String?
    var trail: AuditTrail?
    var isAuthenticated = false
    var flow: Flow?
    /// The time in queues and in webhooks.
    var waited = TimeAmount.zero
  }

  /// In milliseconds.
  private static let relationPauses = [2, 8, 30, 60, 150]
  static let maxTimeout = TimeAmount.minutes(1)

  private let identity: RequestIdentity
  private let auditor: Auditor?
  private let flows: FlowFilter
  private let uploads = UploadBudget(bytes: 512 << 20)
  private let fences: FenceFilter
  private let authorizer: any Authorizer
  private let router: Router
  private let barrier: SyncBarrier
  private let masterJoin: MasterJoinHandler?
  private let metrics: RequestMetrics
  private let stores: [ConnectedStore]

  init(
    _ context: ServerContext, access: AccessComponents, flowControl: FlowControlComponents,
    audit: AuditComponents, router: Router
  ) {
    identity = access.identity
    auditor = audit.auditor
    flows = FlowFilter(context, flowControl)
    fences = FenceFilter(context.handlers)
    authorizer = access.authorizer
    self.router = router
    barrier = SyncBarrier(context: context, authenticator: access.authenticator)
    masterJoin = MasterJoinHandler(context)
    metrics = context.metrics
    stores = context.stores
  }

  func respond(_ request: WebRequest) async -> WebResponse {
    let notes = RequestNotes()
    return await RequestNotes.$current.withValue(notes) { await observedResponse(request, notes) }
  }

  private func observedResponse(_ request: WebRequest, _ notes: RequestNotes) async -> WebResponse {
    let began = NIODeadline.now()
    let query = QueryItems(request.query)
    let info = RequestInfo(method: request.method, path: request.path, query: query)
    let insteadOfDenial = router.gate.insteadOfDenial
    var progress = Progress(notes: notes)
    var response: WebResponse
    do throws(APIStatus) {
      response = try await respond(request, info, query, &progress)
    } catch {
      let handler = info.isResource && error.code != 401 ? router.handlers.current[info.resourceName] : nil
      let store = stores[handler?.registry.storage.storeIndex ?? 0]
      let failure = Responses.failure(
        namingOutage(of: store, error.code == 403 ? insteadOfDenial ?? error : error), request)
      response = handler?.served.deprecationWarning.map { Responses.warned(failure, $0) } ?? failure
    }
    for warning in Responses.bounded(notes.warnings) { response = Responses.warned(response, warning) }
    response = Self.addingHeaders(of: progress, to: consume response)
    if let trail = progress.trail {
      if info.isJoin, case .full(200, let headers, _) = response {
        // The cluster's keys stay out of the audit log at every level.
        _ = await trail.finish(
          .full(status: 200, headers: headers, body: []), isLongRunning: false, isSent: true,
          isOwnResource: false)
      } else if progress.isAuthenticated {
        response = await trail.finish(
          response, isLongRunning: info.isLongRunning, isSent: request.method != "HEAD",
          isOwnResource: info.isResource && router.handlers.current[info.resourceName] != nil)
      } else {
        await trail.refuse(with: response)
      }
    }
    let (series, labelled) = counted(info, request)
    return series.observed(response, labelled, query, since: began, waited: progress.waited)
  }

  private static func addingHeaders(of progress: Progress, to response: consuming WebResponse) -> WebResponse
  {
    func add(to headers: inout WebHeaders) {
      if let id = progress.auditID { headers["audit-id"] = id }
      guard let flow = progress.flow else { return }
      headers.add("x-kubernetes-pf-flowschema-uid", flow.schemaUID)
      headers.add("x-kubernetes-pf-prioritylevel-uid", flow.levelUID)
    }
    switch consume response {
    case .full(let status, var headers, let body):
      add(to: &headers)
      return .full(status: status, headers: headers, body: body)
    case .stream(let status, var headers, let produce):
      add(to: &headers)
      return .stream(status: status, headers: headers, produce)
    case .tunnel(let status, var headers, let carry):
      add(to: &headers)
      return .tunnel(status: status, headers: headers, carry)
    }
  }

  /// During an outage an error names its cause, and has no Retry-After: kubectl would silently retry ten times.
  private func namingOutage(of store: ConnectedStore, _ error: APIStatus) -> APIStatus {
    guard error.code >= 500, let cause = store.client.outage else { return error }
    if error.isUnknownOutcome {
      return .internalError("the write may or may not have been applied: \(cause)")
    }
    guard error.code == 503, error.details?.retryAfterSeconds ?? 0 > 0 else { return error }
    return .serviceUnavailable(cause)
  }

  /// Returns where the request counts, and as what. Names that clients make up would stay in the metrics for ever.
  private func counted(_ info: RequestInfo, _ request: WebRequest) -> (RequestSeries, RequestInfo) {
    guard info.isResource else { return (metrics.others, info) }
    guard let handler = router.handlers.current[info.resourceName],
      info.subresource.isEmpty || handler.served.subresource(info.subresource) != nil
    else { return (metrics.others, RequestInfo(method: request.method, path: "/", query: QueryItems(nil))) }
    return (handler.series, info)
  }

  private func countTermination(of call: APICall, code: Int) {
    let (series, labelled) = counted(call.info, call.request)
    series.terminated(RequestMetrics.Labels(labelled, call.query), code: code)
  }

  private nonisolated(nonsending) func respond(
    _ request: WebRequest, _ info: RequestInfo, _ query: QueryItems, _ progress: inout Progress
  ) async throws(APIStatus) -> WebResponse {
    let user = try await identify(request, info, &progress)
    if user.name != UserInfo.anonymous.name { request.trustConnection() }
    request.body.charge(to: uploads, as: Self.tenant(of: user))
    var forwarded = request
    // An aggregated server logs the request under the same ID.
    if let id = progress.auditID { forwarded.headers["audit-id"] = id }
    let isConnection = info.isLongRunning && info.verb != "watch"
    if isConnection { identity.removeFrontProxyHeaders(from: &forwarded.headers) }
    let fence = try fences.fence(of: forwarded, info)
    let recordBody = progress.trail.map { bodyRecorder($0, forwarded, info) }
    let call = APICall(
      request: forwarded, info: info, query: query, user: user, fence: fence, recordBody: recordBody)
    let attributes = info.attributes(of: user)
    progress.flow = flows.classify(info, attributes)
    if info.isProbe { return try await route(call, attributes) }
    if isConnection {
      return try await flows.connect(call) { () async throws(APIStatus) in try await route(call, attributes) }
    }
    var timeout = Self.maxTimeout
    if !info.isLongRunning {
      timeout = try Self.timeout(query)
      request.expire(after: timeout) { [trail = progress.trail] in
        trail?.recordTimeout()
        self.countTermination(of: call, code: 504)
        return Responses.failure(
          .timeout("request did not complete within the allotted timeout"), call.request)
      }
    }
    // As in kube-apiserver, a request waits for a quarter of its timeout.
    let queueTimeout = Duration.nanoseconds(timeout.nanoseconds / 4)
    return try await routeWithSeats(call, attributes, timeout: queueTimeout, &progress)
  }

  /// The service accounts of a namespace count as one, since whoever has the namespace can create any number.
  private static func tenant(of user: UserInfo) -> Substring {
    guard user.name.utf8.starts(with: "system:serviceaccount:".utf8),
      let colon = user.name.utf8.lastIndex(of: UInt8(ascii: ":"))
    else { return user.name[...] }
    return user.name[..<colon]
  }

  private func routeWithSeats(
    _ call: APICall, _ attributes: RequestAttributes, timeout: Duration, _ progress: inout Progress
  ) async throws(APIStatus) -> WebResponse {
    let arrived = NIODeadline.now()
    var seated: NIODeadline?
    let webhooks = call.info.isReadOnly ? nil : WebhookTime()
    defer { progress.waited = (seated ?? .now()) - arrived + TimeAmount(webhooks?.duration ?? .zero) }
    do throws(APIStatus) {
      return try await flows.run(call, attributes, in: progress.flow, timeout: timeout) {
        () async throws(APIStatus) in
        seated = .now()
        guard let webhooks else { return try await route(call, attributes) }
        return try await WebhookTime.$current.withValue(webhooks) { await outcome(of: call, attributes) }
          .get()
      }
    } catch {
      if seated == nil, error.code == 429 { countTermination(of: call, code: 429) }
      throw error
    }
  }

  /// `TaskLocal.withValue` loses the type of an error.
  private func outcome(of call: APICall, _ attributes: RequestAttributes) async -> Result<
    WebResponse, APIStatus
  > {
    do { return .success(try await route(call, attributes)) } catch { return .failure(error) }
  }

  /// Returns the user that the request acts as. Its audit trail begins here, also if authentication fails.
  private nonisolated(nonsending) func identify(
    _ request: WebRequest, _ info: RequestInfo, _ progress: inout Progress
  ) async throws(APIStatus) -> UserInfo {
    var beginTrail: ((UserInfo) -> AuditTrail?)?
    if let auditor {
      let given = request.headers["audit-id"] ?? ""
      let id = (1...256).contains(given.utf8.count) ? given : SecureRandom.uuid()
      progress.auditID = id
      beginTrail = { [received = SystemClock.now(), notes = progress.notes] user in
        auditor.trail(of: request, info.attributes(of: user), id: id, received: received, notes: notes)
      }
    }
    let user: UserInfo
    do throws(APIStatus) {
      user = try await identity.authenticate(request, info)
    } catch {
      progress.trail = beginTrail?(UserInfo(name: ""))
      throw error
    }
    progress.isAuthenticated = true
    progress.trail = beginTrail?(user)
    try await progress.trail?.begin()
    guard let impersonation = try identity.impersonation(in: request) else { return user }
    let impersonated = try await impersonation.user(for: info.attributes(of: user), by: identity.authorizer)
    progress.trail?.record(impersonated: impersonated)
    return impersonated
  }

  /// The audit log shows the object of a create or an update as the handler reads it, with its defaults.
  private func bodyRecorder(_ trail: AuditTrail, _ request: WebRequest, _ info: RequestInfo)
    -> APICall.BodyRecorder
  {
    guard info.verb == "create" || info.verb == "update", !info.isLongRunning,
      let served = router.handlers.current[info.resourceName]?.served
    else { return { trail.record(body: $0, decoder: nil) } }
    let contentType = request.headers["content-type"]
    let kind = served.subresource(info.subresource)?.kind ?? served.kind
    return { body in
      trail.record(body: body) { bytes in
        guard kind != served.kind else {
          return try? RequestDecoding.object(bytes, contentType: contentType, served: served, WriteOptions())
            .object
        }
        var object = try? RequestDecoding.object(bytes, contentType: contentType, as: kind, WriteOptions())
          .object
        if object?.apiVersion == "" { object?["apiVersion"] = .string(kind.apiVersion) }
        object?["kind"] = .string(kind.kind)
        return object
      }
    }
  }

  private nonisolated(nonsending) func route(_ call: APICall, _ attributes: RequestAttributes)
    async throws(APIStatus) -> WebResponse
  {
    let info = call.info
    // No authorizer is asked: a joining machine is anonymous, and no permission can replace its token.
    if info.isJoin, let masterJoin { return try await masterJoin.respond(call.request) }
    try await authorize(attributes, notes: call.isAudited ? RequestNotes.current : nil)
    // Anonymous clients count too, where the operator has granted them resources.
    if info.isResource { call.request.trustConnection() }
    if info.verb == "get", info.group.isEmpty, ["exec", "attach", "portforward"].contains(info.subresource) {
      // A WebSocket can only begin with GET, and does what else takes a POST.
      try await authorize(call, "create")
    }
    if let fence = call.fence, let reading = FenceFilter.permission(for: fence, of: call.user) {
      try await authorize(reading, notes: nil)
    }
    if let dump = flows.dump(call) { return dump }
    if !info.isResource, info.path == SyncBarrier.path {
      // It gives up before the request expires, so that its own 504, which names what lags, is the response.
      let timeout = try Self.timeout(call.query)
      return try await barrier.respond(call, timeout: .nanoseconds(timeout.nanoseconds / 4 * 3))
    }
    return try await router.respond(call, allows: authorize)
  }

  /// Until the answer begins: upstream's minute, or less if the client asks. Throws 400.
  private static func timeout(_ query: QueryItems) throws(APIStatus) -> TimeAmount {
    guard let text = query["timeout"], !text.isEmpty else { return maxTimeout }
    guard let asked = GoDuration.parse(text) else {
      throw .badRequest(
        "invalid timeout specified in the request URL - time: invalid duration \(goQuoted(text))")
    }
    return asked > 0 ? min(.nanoseconds(asked), maxTimeout) : maxTimeout
  }

  /// Throws 403.
  private func authorize(_ call: APICall, _ verb: String) async throws(APIStatus) {
    var attributes = call.info.attributes(of: call.user)
    attributes.verb = verb
    try await authorize(attributes, notes: nil)
  }

  /// Throws 403. The decision is annotated in `notes`.
  private nonisolated(nonsending) func authorize(_ attributes: RequestAttributes, notes: RequestNotes?)
    async throws(APIStatus)
  {
    var reason = "internal error"
    defer { notes?.annotate("authorization.k8s.io/reason", reason) }
    var decision = try await authorizer.authorize(attributes)
    // A kubelet asks for a pod's secrets as soon as it sees the pod, which may be before this authorizer does.
    for pause in Self.relationPauses {
      guard case .noOpinion(let reason) = decision, reason.hasPrefix(NodeAuthorizer.unrelated) else { break }
      try? await Task.sleep(for: .milliseconds(pause))
      decision = try await authorizer.authorize(attributes)
    }
    switch decision {
    case .allow(let given):
      reason = given
      notes?.annotate("authorization.k8s.io/decision", "allow")
    case .deny(let given), .noOpinion(let given):
      reason = given
      notes?.annotate("authorization.k8s.io/decision", "forbid")
      throw .forbidden(attributes, reason: reason)
    }
  }
}

extension RequestInfo {
  /// Whether it has no time in which it should end.
  var isLongRunning: Bool {
    verb == "watch"
      || !subresource.isEmpty && ["log", "exec", "attach", "portforward", "proxy"].contains(subresource)
  }

  /// Whoever asks for its health would take "too many requests" for illness.
  var isProbe: Bool {
    !isResource && ["/healthz", "/livez", "/readyz"].contains { path.hasPrefix($0) }
  }

  var isJoin: Bool { !isResource && path == JoinRequest.path }

  var isSingleLease: Bool {
    resource == "leases" && group == "coordination.k8s.io" && (!name.isEmpty || verb == "create")
  }

  var isReadOnly: Bool { verb == "get" || verb == "list" || verb == "watch" || verb == "head" }
}
