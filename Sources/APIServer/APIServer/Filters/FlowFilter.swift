internal import Catalog
internal import FlowControl
internal import HTTP
internal import KubeAccess
internal import KubeObject
internal import WatchCache

/// Limits the requests in flight, by priority and fairness or by two plain limits.
struct FlowFilter: Sendable {
  private static let dumps = "/debug/api_priority_and_fairness/"

  private let controller: FlowController?
  private let workers: BulkWorkers
  private let options: FlowControlOptions
  private let handlers: HandlerTable
  private let metrics: RequestMetrics

  init(_ context: ServerContext, _ components: FlowControlComponents) {
    controller = components.controller
    workers = components.workers
    options = context.options.flowControl
    handlers = context.handlers
    metrics = context.metrics
  }

  /// Logs, exec and proxies belong to no priority level.
  func classify(_ info: RequestInfo, _ attributes: RequestAttributes) -> Flow? {
    info.isLongRunning && info.verb != "watch" ? nil : controller?.classify(attributes)
  }

  /// Runs `handler` when the request has its seats. A list keeps them until its body is written, and a watch until
  /// its initial events are. Throws 429.
  func run(
    _ call: APICall, _ attributes: RequestAttributes, in flow: Flow?, timeout: Duration,
    _ handler: () async throws(APIStatus) -> WebResponse
  ) async throws(APIStatus) -> WebResponse {
    let cost = listCost(call, attributes)
    let seats = try await flow?.takeSeats(cost?.seats ?? 1, for: attributes, timeout: timeout)
    let kind: RequestMetrics.Kind? =
      call.info.isLongRunning ? nil : call.info.isReadOnly ? .readOnly : .mutating
    let inFlight = kind.map(metrics.begins) ?? 0
    defer { kind.map(metrics.ends) }
    let limit = kind == .readOnly ? options.maxReadOnlyInFlight : options.maxMutatingInFlight
    guard controller != nil || limit == 0 || inFlight <= limit else { throw .overloaded(retryAfter: 1) }
    guard cost?.isBulk == true || call.info.isOpenAPI else {
      defer { seats?.release() }
      return try await handler()
    }
    let bulk = BulkRequest(workers, user: call.user.name, seats: seats)
    if call.info.verb == "list" { return try await bulk.list(acceptsGzip: call.takesGzip, handler) }
    call.offer(bulk)
    defer { _ = call.takeBulkRequest() }
    return try await handler()
  }

  /// Returns the debug page that the call asks for, if any.
  func dump(_ call: APICall) -> WebResponse? {
    guard !call.info.isResource, call.info.path.hasPrefix(Self.dumps) else { return nil }
    let page = String(call.info.path.dropFirst(Self.dumps.count))
    let includesDetails = call.query["includeRequestDetails"]?.isEmpty == false
    return controller?.dump(page, includesDetails: includesDetails).map { Responses.text(200, $0) }
  }

  /// Returns nil unless the request reads many objects from a watch cache.
  private func listCost(_ call: APICall, _ attributes: RequestAttributes) -> ListCost? {
    let isList = call.info.verb == "list"
    guard isList || call.info.verb == "watch", attributes.name.isEmpty, call.info.subresource.isEmpty,
      let cache = handlers.current[call.info.resourceName]?.cache as? StoreCache
    else { return nil }
    let version = call.query["resourceVersion"] ?? ""
    guard isList || version.isEmpty || version == "0" || call.query["sendInitialEvents"] == "true" else {
      return nil
    }
    let figures = cache.figures
    guard figures.revision > 0 else { return .unknown }
    return ListCost(
      objects: figures.objects, bytes: figures.storedBytes,
      limit: isList && version != "0" ? call.query["limit"].flatMap { Int($0) } ?? 0 : 0,
      hasSelector: !attributes.labelSelector.isEmpty || !attributes.fieldSelector.isEverything,
      isIndexed: call.info.resource == "pods" && attributes.fieldSelector.required("spec.nodeName") != nil)
  }
}
