package import HTTP

/// The header fields of messages that are passed on.
package enum ForwardedHeaders {
  /// RFC 9110 §7.6.1: what holds for one connection only.
  private static let hopByHop: Set<String> = [
    "connection", "proxy-connection", "keep-alive", "proxy-authenticate", "proxy-authorization", "te",
    "trailer",
    "transfer-encoding", "upgrade", "expect",
  ]

  /// What told the API server who is asking. Behind it stands another, who must not get the means to ask as
  /// them.
  private static func isCredential(_ name: String) -> Bool {
    name == "authorization" || name.hasPrefix("impersonate-") || name.hasPrefix("x-remote-")
  }

  /// With a token behind it, among the protocols that a WebSocket's client offers.
  package static let bearerProtocol = "base64url.bearer.authorization.k8s.io."

  /// The header field that marks what is passed on with the certificate for kubelets. API servers refuse such
  /// requests: kubeadm gives that certificate an administrator's rights, and a node may name an API
  /// server's address as its own (CVE-2022-3294).
  package static let kubeletMark = "x-tern-for-kubelet"

  package static func ofRequest(_ request: WebRequest, for backend: Backend, keepsUpgrade: Bool) -> WebHeaders
  {
    var result = WebHeaders()
    let named = namedByConnection(request.headers)
    for (name, value) in request.headers.fields {
      if isCredential(name) || name == "host" || name == "content-length" || name == "x-forwarded-for" {
        continue
      }
      if hopByHop.contains(name) || named.contains(name) {
        guard keepsUpgrade, name == "connection" || name == "upgrade" else { continue }
      }
      if name == "sec-websocket-protocol" {
        let offered = value.split(separator: ",").filter { part in
          !part.drop { $0 == " " }.hasPrefix(bearerProtocol)
        }
        if !offered.isEmpty { result.add(name, offered.joined(separator: ",")) }
        continue
      }
      result.add(name, value)
    }
    if backend.trust != .anyone { result[kubeletMark] = "1" }
    // Backends see the host that the client asked for.
    if !request.authority.isEmpty { result["host"] = request.authority }
    let earlier = request.headers.all("x-forwarded-for")
    let client = host(of: request.remoteAddress)
    let chain = client.isEmpty ? earlier : earlier + [client]
    if !chain.isEmpty { result["x-forwarded-for"] = chain.joined(separator: ", ") }
    return result
  }

  /// Without what would let a backend speak for the API server's origin.
  package static func ofResponse(_ headers: WebHeaders) -> WebHeaders {
    var result = WebHeaders()
    let named = namedByConnection(headers)
    for (name, value) in headers.fields
    where !hopByHop.contains(name) && !named.contains(name) && !name.hasPrefix("access-control-allow-") {
      result.add(name, value)
    }
    return result
  }

  private static func namedByConnection(_ headers: WebHeaders) -> Set<String> {
    var names: Set<String> = []
    for value in headers.all("connection") {
      for part in value.split(whereSeparator: { $0 == "," || $0 == " " || $0 == "\t" }) {
        names.insert(part.lowercased())
      }
    }
    return names
  }

  /// "127.0.0.1" of "127.0.0.1:4711", "::1" of "[::1]:4711".
  private static func host(of address: String) -> String {
    guard let colon = address.lastIndex(of: ":") else { return address }
    return String(address[..<colon].drop { $0 == "[" }.prefix { $0 != "]" })
  }
}
