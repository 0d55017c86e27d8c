internal import KubeAccess
internal import KubeDiscovery
internal import KubeObject
internal import HTTP

/// What a replica says of itself and of what it serves.
struct ServerDocuments: DocumentAnswers {
  let discovery: DiscoveryHandler
  let endpoints: EndpointTable
  let start: StartingPoint
  let health: HealthChecks
  let metrics: @Sendable () -> [UInt8]
  let tokenKeys: TokenKeys
  let issuer: String
  let serverAddress: String

  private static let paths = [
    "/.well-known/openid-configuration", "/api", "/api/v1", "/apis", "/healthz", "/livez", "/metrics",
    "/openapi/v2", "/openapi/v3", "/openid/v1/jwks", "/readyz", "/version",
  ]

  func answer(_ call: APICall) async throws(APIStatus) -> WebResponse {
    let path = call.info.path
    let parts = path.split(separator: "/", omittingEmptySubsequences: true)
    guard call.request.method == "GET" || call.request.method == "HEAD" else { throw .methodNotAllowed }
    switch parts.first {
    case nil: return document(["paths": .array(Self.paths.map { .string($0) })])
    case "version"? where parts.count == 1: return document(ServerVersion.document)
    case "livez"?, "readyz"?, "healthz"?:
      guard let answer = health.answer(path: path, query: call.query) else { throw .noSuchPath }
      return Answer.text(answer.code, answer.text)
    case "metrics"? where parts.count == 1:
      return Answer.body(200, contentType: "text/plain; version=0.0.4; charset=utf-8", metrics())
    default: break
    }
    switch path {
    case "/openid/v1/jwks":
      return Answer.body(200, contentType: "application/jwk-set+json", Array(tokenKeys.keySet.utf8))
    case "/.well-known/openid-configuration":
      let document = tokenKeys.discoveryDocument(
        issuer: issuer, keySetURI: "https://\(serverAddress)/openid/v1/jwks")
      return Answer.body(200, contentType: "application/json", Array(document.utf8))
    default: return try discovered(call)
    }
  }

  private func document(_ value: JSONValue) -> WebResponse {
    Answer.body(200, contentType: "application/json", value.pretty())
  }

  private func discovered(_ call: APICall) throws(APIStatus) -> WebResponse {
    // A namespace controller would leave behind the objects of groups that are missing here.
    try start.checkKnowsPaths()
    let target = call.request.path + (call.request.query.map { "?" + $0 } ?? "")
    guard
      let answer = try discovery.answer(
        path: target, accept: call.accept ?? "", ifNoneMatch: call.request.headers["if-none-match"] ?? "",
        in: endpoints.current.catalog)
    else { throw .noSuchPath }
    var headers = Answer.headers(answer.contentType)
    if !answer.tag.isEmpty { headers["etag"] = answer.tag }
    if !answer.cacheControl.isEmpty { headers["cache-control"] = answer.cacheControl }
    headers["vary"] = "Accept"
    return .full(status: answer.code, headers: headers, body: answer.body)
  }
}
