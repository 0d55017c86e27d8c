internal import Catalog
internal import FlowControl
internal import HTTP
internal import KubeAccess
internal import KubeObject
internal import MetricTypes
internal import WatchCache

/// Limits the requests in flight, by priority and fairness or by two plain limits.
struct FlowFilter: Sendable {
  private static let dumps = "/debug/api_priority_and_fairness/"

  private let controller: FlowController?
  private let workers: BulkWorkers
  private let options: FlowControlOptions
  private let handlers: HandlerTable
  private let metrics: RequestMetrics
  /// The requests that count against the two plain limits.
  private let inFlight = (readOnly: Gauge(), mutating: Gauge())

  init(_ context: ServerContext, _ components: FlowControlComponents) {
    controller = components.controller
    workers = context.workers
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
    let place = if let kind { try takePlace(for: kind) } else { Gauge?.none }
    kind.map(metrics.begins)
    defer {
      kind.map(metrics.ends)
      place?.leave()
    }
    var key = flow?.key(of: attributes) ?? FlowKey(name: call.user.name)
    let isBulk = cost?.isBulk == true
    if isBulk, call.info.verb == "list" {
      return try await BulkRequest(workers, flow: key, seats: seats).list(
        acceptsGzip: call.takesGzip, handler)
    }
    if call.info.verb == "watch" {
      let initial = isBulk ? BulkRequest(workers, flow: key, seats: seats) : nil
      call.offer(
        WatchWorkers(workers: workers, flow: key, initial: initial) { () async throws(APIStatus) in
          try await flow?.takeSeats(1, for: attributes, timeout: timeout)
        })
    }
    defer {
      _ = call.takeWatchWorkers()
      if !isBulk { seats?.release() }
    }
    key.isLease = call.info.isSingleLease
    return try await serve(call, for: key, handler)
  }

  /// Returns the gauge to leave, or nil if no plain limit applies. Throws 429.
  private func takePlace(for kind: RequestMetrics.Kind) throws(APIStatus) -> Gauge? {
    let limit = kind == .readOnly ? options.maxReadOnlyInFlight : options.maxMutatingInFlight
    guard controller == nil, limit != 0 else { return nil }
    let gauge = kind == .readOnly ? inFlight.readOnly : inFlight.mutating
    guard gauge.enter(limit: limit) else { throw .overloaded(retryAfter: 1) }
    return gauge
  }

  /// Runs the handler of a request for logs, exec or a proxy, which takes no seats but passes admission.
  func connect(
    _ call: APICall, _ handler: () async throws(APIStatus) -> WebResponse
  ) async throws(APIStatus) -> WebResponse {
    try await serve(call, for: FlowKey(name: call.user.name), handler)
  }

  private func serve(
    _ call: APICall, for key: FlowKey, _ handler: () async throws(APIStatus) -> WebResponse
  ) async throws(APIStatus) -> WebResponse {
    try await workers.serve(for: key) { () async throws(APIStatus) in
      try await RequestWork.offload(ifLarge: call.request.query?.utf8.count ?? 0)
      let response = try await handler()
      guard response.isCompressible, call.takesGzip else { return response }
      await RequestWork.offload(for: .size)
      return response.compressed()
    }
  }

  /// Returns the debug page that the call asks for, if any.
  func dump(_ call: APICall) -> WebResponse? {
    guard !call.info.isResource, call.info.path.hasPrefix(Self.dumps) else { return nil }
    let page = String(call.info.path.dropFirst(Self.dumps.count))
    let includesDetails = call.query["includeRequestDetails"]?.isEmpty == false
    return controller?.dump(page, includesDetails: includesDetails).map { Responses.text(200, $0) }
  }

  /// Returns the page size that applies to a list or a watch, or 0 for all objects. Returns nil if it reads a
  /// single key or has no initial events.
  static func objectLimit(_ query: QueryItems, isList: Bool, name: String, spansNamespaces: Bool) -> Int? {
    guard name.isEmpty || spansNamespaces else { return nil }
    let version = query["resourceVersion"] ?? ""
    if Int64(version) == 0 { return 0 }
    if isList { return query["limit"].flatMap { Int($0) } ?? 0 }
    return version.isEmpty || (query["sendInitialEvents"] ?? "false") != "false" ? 0 : nil
  }

  /// Returns nil unless the request reads many objects from a watch cache.
  private func listCost(_ call: APICall, _ attributes: RequestAttributes) -> ListCost? {
    let isList = call.info.verb == "list"
    guard isList || call.info.verb == "watch", call.info.subresource.isEmpty,
      let handler = handlers.current[call.info.resourceName], let cache = handler.cache as? StoreCache,
      let limit = Self.objectLimit(
        call.query, isList: isList, name: attributes.name,
        spansNamespaces: handler.served.isNamespaced && call.info.namespace.isEmpty)
    else { return nil }
    let figures = cache.figures
    guard figures.revision > 0 else { return .unknown }
    return ListCost(
      objects: figures.objects, bytes: figures.storedBytes, limit: limit,
      hasSelector: !attributes.labelSelector.isEmpty || !attributes.fieldSelector.isEverything,
      isIndexed: call.info.resource == "pods" && attributes.fieldSelector.required("spec.nodeName") != nil)
  }
}
