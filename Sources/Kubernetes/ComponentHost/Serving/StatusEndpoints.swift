internal import ComponentMetrics
internal import ControllerRuntime
internal import HTTP
internal import KubeClient
internal import KubeObject
internal import KubeSchema
internal import MetricTypes

/// `/healthz`, `/livez`, `/readyz`, `/metrics` and `/metrics/slis` of a component.
///
/// The health endpoints are open. The metrics are open on loopback. Elsewhere they need a bearer token whose user may
/// get that path, as the API server decides.
struct StatusEndpoints: Sendable {
  let reviewer: ComponentClients
  let unreadyReasons: @Sendable () async -> [String]
  let metrics: @Sendable () async -> [UInt8]
  let results = HealthResults()
  let slots = ReviewSlots()

  @Sendable func respond(to request: WebRequest) async -> WebResponse {
    guard request.method == "GET" || request.method == "HEAD" else {
      return Self.text(405, "method not allowed")
    }
    switch request.path {
    case "/healthz", "/livez":
      results.record("ping", of: String(request.path.dropFirst()), isHealthy: true)
      return Self.text(200, "ok")
    case "/readyz":
      let reasons = await unreadyReasons()
      results.record("informer-sync", of: "readyz", isHealthy: reasons.isEmpty)
      return reasons.isEmpty ? Self.text(200, "ok") : Self.text(500, reasons.map { "[-]\($0)\n" }.joined())
    case "/metrics", "/metrics/slis":
      if !Self.isLoopback(request.remoteAddress), let refusal = await refusal(of: request) { return refusal }
      let page = request.path == "/metrics" ? await metrics() : results.page
      return .full(status: 200, headers: ["content-type": "text/plain; version=0.0.4"], body: page)
    default:
      return Self.text(404, "not found: try /healthz, /livez, /readyz, /metrics or /metrics/slis")
    }
  }

  static func isLoopback(_ remoteAddress: String) -> Bool {
    ["127.", "[::1]:", "[::ffff:127."].contains { remoteAddress.hasPrefix($0) }
  }

  /// Returns nil if the request is authorized.
  private func refusal(of request: WebRequest) async -> WebResponse? {
    let scheme = "Bearer "
    guard let header = request.headers["authorization"], header.hasPrefix(scheme),
      header.utf8.count <= 16 << 10
    else { return Self.text(401, "Unauthorized: \(request.path) needs a bearer token, except on loopback") }
    let token = String(header.dropFirst(scheme.count))
    guard let slot = slots.enter(token: token) else {
      return Self.text(429, "Too many requests: other tokens are being reviewed; try again")
    }
    defer { slot.leave() }
    do throws(APIStatus) {
      let identity = try await review("TokenReview", in: "authentication.k8s.io", ["token": .string(token)])
      guard identity.bool(at: "authenticated"), let user = identity["user"] else {
        slots.record(token: token, isAllowed: false)
        return Self.text(401, "Unauthorized")
      }
      var spec: JSONValue = ["nonResourceAttributes": ["verb": "get", "path": .string(request.path)]]
      spec["user"] = user["username"]
      for field in ["uid", "groups", "extra"] { spec[field] = user[field] }
      let access = try await review("SubjectAccessReview", in: "authorization.k8s.io", spec)
      let isAllowed = access.bool(at: "allowed")
      slots.record(token: token, isAllowed: isAllowed)
      return isAllowed ? nil : Self.text(403, "Forbidden: this user may not get \(request.path)")
    } catch {
      return Self.text(503, "the API server could not review the token")
    }
  }

  private func review(_ kind: String, in group: String, _ spec: JSONValue) async throws(APIStatus)
    -> JSONValue
  {
    let resource = GroupVersionResource(group: group, version: "v1", resource: kind.lowercased() + "s")
    let body: JSONValue = ["apiVersion": .string(group + "/v1"), "kind": .string(kind), "spec": spec]
    let request = APIRequest(resource: resource, verb: .create(body))
    var client = reviewer.requests
    // The review lasts as long as its scrape. By default Prometheus gives up after this long, and tries again.
    client.avoidsServerAfter = .seconds(10)
    return try await client.perform(request).get().value(at: "status")
  }

  private static func text(_ status: Int, _ body: String) -> WebResponse {
    .full(status: status, headers: ["content-type": "text/plain; charset=utf-8"], body: Array(body.utf8))
  }
}
