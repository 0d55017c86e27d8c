internal import Forwarding
package import HTTP
package import KubeAccess
internal import KubeObject

/// An authorized request on its way to an aggregated server.
package struct ProxiedRequest: Sendable {
  let request: WebRequest
  private let query: [QueryItem]
  private let user: UserInfo
  let isWatch: Bool
  /// The percent-encoded end of the path, after the subresource.
  private let rest: String

  package init(
    _ request: WebRequest, query: [(name: String, value: String)], user: UserInfo, isWatch: Bool, rest: String
  ) {
    self.request = request
    self.query = query
    self.user = user
    self.isWatch = isWatch
    self.rest = rest
  }

  /// Returns the path and the query. The aggregated server must read them as they were authorized here, so the
  /// query is encoded again, and a path that servers split or normalize in different ways is refused.
  func target() throws(APIStatus) -> String {
    let slash = UInt8(ascii: "/")
    let authorized = request.path.utf8.dropLast(rest.utf8.count).dropFirst()
    let segments = authorized.split(separator: slash, omittingEmptySubsequences: false)
    let decoded = QueryItems.decoded(request.path.utf8, plusIsSpace: false).utf8.split(separator: slash)
    guard !segments.dropLast().contains(where: \.isEmpty), !segments.contains(where: Self.hasNeedlessEscape),
      !decoded.contains(where: { $0.elementsEqual(".".utf8) || $0.elementsEqual("..".utf8) })
    else { throw .badRequest("the path has an empty segment, a dot segment, or an escaped letter or slash") }
    return query.isEmpty ? request.path : request.path + "?" + RequestQuery.encode(query)
  }

  private static func hasNeedlessEscape(_ segment: Substring.UTF8View) -> Bool {
    segment.split(separator: UInt8(ascii: "%"), omittingEmptySubsequences: false).dropFirst().contains {
      part in
      guard let byte = UInt8(String(decoding: part.prefix(2), as: UTF8.self), radix: 16) else { return true }
      return byte == UInt8(ascii: "/") || (0x61...0x7A).contains(byte | 0x20)
    }
  }

  /// Returns the client's headers without its credentials, and with the authenticated user.
  func headers(for backend: Backend, trusted: RequestHeaderOptions) throws(APIStatus) -> WebHeaders {
    var headers = try Self.headers(of: user)
    let forwarded = ForwardedHeaders.ofRequest(request, for: backend, keepsUpgrade: Relay.isUpgrade(request))
    for (name, value) in forwarded.fields where name != "host" && !trusted.isIdentityHeader(name) {
      // A client must not have a later hop drop the user's headers, by naming them as hop-by-hop.
      headers.add(name, name == "connection" ? "Upgrade" : value)
    }
    headers["x-forwarded-host"] = backend.address
    headers["x-forwarded-proto"] = "https"
    headers["x-forwarded-uri"] = request.path
    return headers
  }

  static func headers(of user: UserInfo) throws(APIStatus) -> WebHeaders {
    var headers: WebHeaders = ["x-remote-user": user.name]
    if !user.uid.isEmpty { headers.add("x-remote-uid", user.uid) }
    for group in user.groups { headers.add("x-remote-group", group) }
    for (key, values) in user.extra.sorted(by: { ExactText($0.key) < ExactText($1.key) }) {
      let name = "x-remote-extra-" + RequestQuery.escaped(key).replacing("+", with: "%20")
      for value in values { headers.add(name, value) }
    }
    // HTTP would drop these bytes, and so turn one name into another.
    for (name, value) in headers.fields {
      let bytes = value.utf8
      guard !bytes.contains(where: { $0 < 0x20 || $0 == 0x7F }), bytes.first != 0x20, bytes.last != 0x20
      else {
        throw .badRequest(
          "\(name) cannot be sent: it has a control character, or begins or ends with a space")
      }
    }
    return headers
  }
}
