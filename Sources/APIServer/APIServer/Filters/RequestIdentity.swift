internal import Bytes
internal import Forwarding
internal import HTTP
internal import KubeAccess
internal import KubeObject

/// Who a request is from, and whom it is to be taken for.
struct RequestIdentity: Sendable {
  let authenticator: Authenticator
  let authorizer: any Authorizer
  let frontProxy: RequestHeaderOptions
  let lifetimes = CertificateLifetimes()

  nonisolated(nonsending) func authenticate(_ request: WebRequest, _ info: RequestInfo)
    async throws(APIStatus) -> UserInfo
  {
    guard request.headers[ForwardedHeaders.kubeletMark] == nil else {
      throw .badRequest("address not allowed")
    }
    let authorization = try Self.authorization(of: request)
    let now = SystemClock.now()
    let user = try await authenticator.user(
      AuthenticationInput(
        certificates: request.clientCertificates, authorization: authorization,
        headers: request.headers.fields, path: info.path, now: now))
    if let leaf = request.clientCertificates.first { lifetimes.record(leaf, of: user, now: now.seconds) }
    return user
  }

  /// Returns nil if the request impersonates nobody.
  func impersonation(in request: WebRequest) throws(APIStatus) -> Impersonation? {
    let fields = request.headers.fields
    guard fields.contains(where: { $0.name.hasPrefix("impersonate-") }) else { return nil }
    return try Impersonation(headers: fields)
  }

  /// A pod or a kubelet must not get the headers in which a front proxy names a user, whoever has set them.
  func removeFrontProxyHeaders(from headers: inout WebHeaders) {
    var kept = WebHeaders()
    for (name, value) in headers.fields where !frontProxy.isIdentityHeader(name) { kept.add(name, value) }
    headers = kept
  }

  /// A browser can't give a WebSocket a header field, and names its token among the protocols that it offers.
  private static func authorization(of request: WebRequest) throws(APIStatus) -> String? {
    if let header = request.headers["authorization"] { return header }
    let prefix = ForwardedHeaders.bearerProtocol
    guard let offered = WebSocket(request)?.protocols.first(where: { $0.hasPrefix(prefix) }) else {
      return nil
    }
    guard let token = Base64.decode(offered.utf8.dropFirst(prefix.utf8.count), .url) else {
      throw .unauthorized
    }
    return "Bearer " + String(decoding: token, as: UTF8.self)
  }
}
