internal import Aggregation
internal import Catalog
internal import HTTP
internal import KubeAccess
internal import KubeDiscovery
internal import KubeObject

/// Handles the paths that are not resources: discovery, OpenAPI, health, metrics and version.
struct ServerDocuments: Sendable {
  let discovery: DiscoveryHandler
  let aggregation: AggregationComponents
  let handlers: HandlerTable
  let gate: StartupGate
  let health: HealthChecks
  let metrics: @Sendable () -> [UInt8]
  let tokenKeys: TokenKeys
  let issuer: String
  let serverAddress: String
  let debugPages = DebugPages(arguments: CommandLine.arguments)

  private static let paths = [
    "/.well-known/openid-configuration", "/api", "/api/v1", "/apis", "/flagz", "/healthz", "/livez",
    "/metrics", "/metrics/slis",
    "/openapi/v2", "/openapi/v3", "/openid/v1/jwks", "/readyz", "/statusz", "/version",
  ]

  private static let metricsType = "text/plain; version=0.0.4; charset=utf-8"

  private var allPaths: [String] {
    let groups = handlers.current.catalog.groups.filter { !$0.name.isEmpty }.flatMap { group in
      ["/apis/\(group.name)"] + group.versions.map { "/apis/\($0.apiVersion)" }
    }
    return Set(Self.paths + health.paths + groups + (aggregation.aggregator.apis?.paths ?? [])).sorted()
  }

  func respond(_ call: APICall) async throws(APIStatus) -> WebResponse {
    let path = call.info.path
    let parts = path.split(separator: "/", omittingEmptySubsequences: true)
    guard call.request.method == "GET" || call.request.method == "HEAD" else { throw .methodNotAllowed }
    switch parts.first {
    case nil: return document(["paths": .array(allPaths.map { .string($0) })])
    case "version"? where parts.count == 1: return document(ServerVersion.document)
    case "livez"?, "readyz"?, "healthz"?:
      guard let response = health.respond(path: path, query: call.query) else { throw .noSuchPath }
      return Responses.text(response.code, response.text)
    case "metrics"? where parts.count == 1:
      await RequestWork.offload(for: .size)
      return Responses.body(200, contentType: Self.metricsType, metrics())
    case "metrics"? where parts == ["metrics", "slis"]:
      return Responses.body(200, contentType: Self.metricsType, health.metrics)
    case "statusz"? where parts.count == 1:
      return try debugPages.statusz(
        accept: call.accept, paths: ["/flagz", "/healthz", "/livez", "/metrics", "/readyz", "/version"])
    case "flagz"? where parts.count == 1: return try debugPages.flagz(accept: call.accept)
    default: break
    }
    switch "/" + parts.joined(separator: "/") {
    case "/openid/v1/jwks":
      return Responses.body(200, contentType: "application/jwk-set+json", Array(tokenKeys.keySet.utf8))
    case "/.well-known/openid-configuration":
      let document = tokenKeys.discoveryDocument(
        issuer: issuer, keySetURI: "https://\(serverAddress)/openid/v1/jwks")
      return Responses.body(200, contentType: "application/json", Array(document.utf8))
    default:
      if let response = try await proxied(call, parts) { return response }
      // The documents grow with the CRDs.
      await RequestWork.offload(for: .size)
      try RequestWork.checkNotEnded()
      return try discovered(call)
    }
  }

  private func document(_ value: JSONValue) -> WebResponse {
    Responses.body(200, contentType: "application/json", value.pretty())
  }

  /// Returns an aggregated server's discovery or OpenAPI v3 document, or nil for any other path.
  private func proxied(_ call: APICall, _ parts: [Substring]) async throws(APIStatus) -> WebResponse? {
    let names = parts.starts(with: ["openapi", "v3"]) ? Array(parts[2...]) : parts
    guard names.count == 3, names[0] == "apis",
      let route = try aggregation.route(group: String(names[1]), version: String(names[2]))
    else { return nil }
    // The server would respond to an outdated hash with a redirect.
    return await aggregation.proxy(call, by: route, omitting: "hash")
  }

  private func discovered(_ call: APICall) throws(APIStatus) -> WebResponse {
    // A namespace controller would leave behind the objects of groups that are missing here.
    try gate.checkKnowsPaths()
    let target = call.request.path + (call.request.query.map { "?" + $0 } ?? "")
    guard
      let response = try discovery.response(
        path: target, accept: call.accept ?? "", ifNoneMatch: call.request.headers["if-none-match"] ?? "",
        in: handlers.current.catalog, aggregated: aggregation.apis())
    else { throw .noSuchPath }
    var headers = Responses.headers(response.contentType)
    if !response.tag.isEmpty { headers["etag"] = response.tag }
    if !response.cacheControl.isEmpty { headers["cache-control"] = response.cacheControl }
    headers["vary"] = "Accept"
    let full = WebResponse.full(status: response.code, headers: headers, body: response.body)
    return call.takesGzip ? full.compressed { _ in response.compressedBody(by: Gzip.compress) } : full
  }
}

extension ServerDocuments {
  init(
    _ context: ServerContext, access: AccessComponents, aggregation: AggregationComponents,
    metrics: MetricsPage
  ) {
    self.init(
      discovery: DiscoveryHandler(serverAddress: context.serverAddress, serverVersion: ServerVersion.git),
      aggregation: aggregation, handlers: context.handlers, gate: context.gate, health: context.health,
      metrics: metrics.page,
      tokenKeys: access.tokenKeys, issuer: context.options.accountIssuer, serverAddress: context.serverAddress
    )
  }
}
