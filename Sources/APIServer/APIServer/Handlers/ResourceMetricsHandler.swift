internal import Catalog
internal import Forwarding
internal import HTTP
internal import KubeObject
internal import KubeSchema
internal import KubeStorage
internal import Logging
internal import NIOCore
internal import Registry
internal import ResourceMetrics
internal import WatchCache

/// Handles `metrics.k8s.io`: selects nodes or pods in the watch cache, and joins them with their kubelets' summaries.
struct ResourceMetricsHandler: Sendable {
  private static let timeout = TimeAmount.seconds(3)

  private let handlers: HandlerTable
  private let summaries: SummaryCache

  init(handlers: HandlerTable, forwarder: Forwarder, logger: Logger) {
    self.handlers = handlers
    let reader = CachedObjectReader(handlers)
    summaries = SummaryCache { name in
      let node = try? await reader.object(
        GroupResource(group: "", resource: "nodes"), namespace: "", name: name, isNewest: false)
      guard let node, node.holds("Ready"),
        let kubelet = try? await Backend.kubelet(of: node, forwarder.options)
      else {
        return nil
      }
      do {
        return try await Self.summary(from: kubelet, forwarder)
      } catch {
        logger.info(
          "cannot read the statistics of a node", metadata: ["node": "\(name)", "error": "\(error)"])
        return nil
      }
    }
  }

  static func serves(_ resource: ServedResource) -> Bool {
    resource.name.group == MetricsResources.group && resource.custom == nil
  }

  /// The timeout covers the connection and the body, too.
  private static func summary(from kubelet: Backend, _ forwarder: Forwarder) async throws -> NodeSummary? {
    try await withThrowingTaskGroup { group in
      group.addTask { () -> NodeSummary? in
        let request = WebClientRequest(
          method: "GET", host: kubelet.host, port: kubelet.port, secure: true, path: NodeSummary.path)
        let response = try await forwarder.client(kubelet).send(request)
        let body = try await response.body.collect(upTo: NodeSummary.maxBytes)
        guard response.status == 200, let summary = NodeSummary(parsing: body) else {
          throw APIStatus.internalError("the kubelet sent no summary, with status \(response.status)")
        }
        return summary
      }
      group.addTask {
        try await Task.sleep(for: .nanoseconds(timeout.nanoseconds))
        throw APIStatus.timeout("the kubelet did not respond in time")
      }
      defer { group.cancelAll() }
      return try await group.next() ?? nil
    }
  }

  /// The verb is get or list. Clients that prefer protobuf accept JSON as well.
  func respond(_ call: APICall, _ handler: ResourceHandler) async throws(APIStatus) -> WebResponse {
    let (served, isList) = (handler.served, call.info.verb == "list")
    guard isList || !served.isNamespaced || !call.info.namespace.isEmpty else { throw .noSuchPath }
    let format = try call.format(Offer(isList ? .many : .one, hasProtobuf: false))
    let writer = try handler.writer(format, call.query)
    var items = await metrics(of: try await selected(call, isList: isList), arePods: served.isNamespaced)
    for index in items.indices { items[index]["apiVersion"] = .string(served.kind.apiVersion) }
    guard isList || !items.isEmpty else { throw .notFound(served.groupResource, call.info.name) }
    var body: JSONValue
    switch format.shape {
    case .object where isList:
      body = [
        "kind": .string(served.listKind), "apiVersion": .string(served.kind.apiVersion), "metadata": [:],
      ]
      body["items"] = .array(items.map { $0.removing("kind", "apiVersion") })
    case .object, .addresses: body = items[0]
    case .metadata(let version):
      let partial = items.map { writer.metadata($0, kind: "PartialObjectMetadata", version: version) }
      body = writer.metadata([:], kind: "PartialObjectMetadataList", version: version)
      body["items"] = .array(partial)
      if !isList { body = partial[0] }
    case .table(let version):
      body = writer.metadata([:], kind: "Table", version: version)
      body["columnDefinitions"] = .array(MetricsTable.columns)
      body["rows"] = .array(items.map { writer.row($0, cells: MetricsTable.cells(of: $0), version: version) })
    }
    return try ResourceHandler.respond(200, body, format)
  }

  /// Returns the nodes or pods whose metrics are asked for.
  private func selected(_ call: APICall, isList: Bool) async throws(APIStatus) -> [JSONValue] {
    let resource = GroupResource(group: "", resource: call.info.resource)
    guard let source = handlers.current.handler(resource) else { throw .noSuchPath }
    guard isList else {
      let object = try await CachedObjectReader(handlers)
        .object(resource, namespace: call.info.namespace, name: call.info.name, isNewest: false)
      return object.map { [$0] } ?? []
    }
    let scope = try source.cacheScope(source.scope(call.info), ListOptions(call.query))
    do {
      let page = try await source.cache.list(ListRequest(scope: scope, version: .any))
      return page.items.compactMap { try? source.registry.codec.decode($0.stored) }
    } catch {
      throw error.status
    }
  }

  /// A pod's usage is taken only from its own node, so that no kubelet can speak for another's pods.
  private func metrics(of objects: [JSONValue], arePods: Bool) async -> [JSONValue] {
    let nodes = objects.map { arePods ? $0.string(at: "spec", "nodeName") : $0.name }
    let found = await summaries.summaries(of: Set(nodes).subtracting([""]))
    let now = SystemClock.now()
    return zip(objects, nodes).compactMap { object, node in
      arePods ? found[node]?.metrics(ofPod: object, now: now) : found[node]?.metrics(ofNode: object, now: now)
    }
  }
}

extension JSONValue {
  fileprivate func removing(_ keys: String...) -> JSONValue {
    var value = self
    for key in keys { value[key] = nil }
    return value
  }
}
