internal import ComponentHost
internal import ComponentMetrics
internal import ControllerRuntime
internal import HTTP
internal import KubeObject
internal import MetricTypes
internal import NIOCore

/// The proxy's HTTP endpoints. Load balancers read them, so the status codes and the JSON keys are upstream's.
struct ProxyEndpoints: Sendable {
  let link: ComponentLink<ServiceProxy>
  let metrics: ProxyMetrics
  let mode: ProxyMode
  let results = HealthResults()

  func listen(
    on address: String, port: Int, _ handler: @escaping @Sendable (WebRequest) async -> WebResponse
  ) async throws -> WebServer {
    var limits = WebServer.Limits()
    limits.maxConnections = 128
    return try await WebServer.start(
      host: address, port: port, group: link.loop, tls: nil, limits: limits, handler: handler)
  }

  @Sendable func health(_ request: WebRequest) async -> WebResponse {
    guard request.path == "/healthz" || request.path == "/livez" else {
      return Self.text(404, "not found: try /healthz or /livez")
    }
    let includesNode = request.path == "/healthz"
    return await link.read { proxy, time in
      let isHealthy = proxy.isHealthy(at: time.uptime) && (proxy.lastUpdated != nil || !includesNode)
      results.record("rules", of: includesNode ? "healthz" : "livez", isHealthy: isHealthy)
      var body: JSONValue = [
        "lastUpdated": .string((proxy.lastUpdated ?? Timestamp(seconds: 0)).microText),
        "currentTime": .string(time.now.microText), "healthy": .bool(isHealthy),
      ]
      if includesNode { body["nodeEligible"] = .bool(proxy.node.isEligible) }
      return Self.json(isHealthy && (proxy.node.isEligible || !includesNode), body)
    }
  }

  @Sendable func status(_ request: WebRequest) async -> WebResponse {
    switch request.path {
    case "/healthz": return Self.text(200, "ok")
    case "/proxyMode": return Self.text(200, mode.rawValue)
    case "/metrics":
      var text = MetricText()
      metrics.write(into: &text)
      return Self.page(await link.metrics() + text.bytes)
    case "/metrics/slis": return Self.page(results.page)
    default: return Self.text(404, "not found: try /metrics, /metrics/slis, /proxyMode or /healthz")
    }
  }

  /// The response on every path of a Service's health check node port.
  func healthCheck(of service: ObjectKey) async -> WebResponse {
    await link.read { proxy, time in
      let count = proxy.healthChecks[service]?.localEndpoints ?? 0
      let isHealthy = proxy.isHealthy(at: time.uptime)
      let body: JSONValue = [
        "service": ["namespace": .string(service.namespace), "name": .string(service.name)],
        "localEndpoints": .integer(Int64(count)), "serviceProxyHealthy": .bool(isHealthy),
      ]
      let headers: WebHeaders = [
        "content-type": "application/json", "x-load-balancing-endpoint-weight": "\(count)",
      ]
      return .full(status: count > 0 && isHealthy ? 200 : 503, headers: headers, body: Array(body.text.utf8))
    }
  }

  private static func page(_ body: [UInt8]) -> WebResponse {
    .full(status: 200, headers: ["content-type": "text/plain; version=0.0.4"], body: body)
  }

  private static func json(_ isHealthy: Bool, _ body: JSONValue) -> WebResponse {
    .full(
      status: isHealthy ? 200 : 503, headers: ["content-type": "application/json"],
      body: Array(body.text.utf8))
  }

  private static func text(_ status: Int, _ body: String) -> WebResponse {
    .full(status: status, headers: ["content-type": "text/plain; charset=utf-8"], body: Array(body.utf8))
  }
}
