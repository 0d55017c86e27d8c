internal import Bytes
internal import Primitives

/// The address of a forward proxy, and the credentials for it.
package struct Proxy: Sendable, Hashable {
  package enum Scheme: String, Sendable {
    case http, https, socks5
  }

  /// Follows the name of a setting that `init(url:)` has refused.
  package static let urlAdvice =
    "is not the URL of a proxy; use http://, https:// or socks5://[USER:PASSWORD@]HOST[:PORT]"

  package let scheme: Scheme
  package let host: String
  package let port: Int
  let user: String?
  let password: String

  /// Without a scheme, `http://` is meant. The user and the password are percent-encoded.
  package init?(url: String) {
    let parts = url.split(separator: "://", maxSplits: 1, omittingEmptySubsequences: false)
    let name = parts.count == 2 ? parts[0].lowercased() : "http"
    let authority = (parts.last ?? "").prefix { !"/?#".contains($0) }
    let at = authority.lastIndex(of: "@")
    guard let scheme = Scheme(rawValue: name == "socks5h" ? "socks5" : name),
      let (host, port) = Self.hostAndPort(at.map { authority[$0...].dropFirst() } ?? authority)
    else { return nil }
    self.scheme = scheme
    self.host = host
    self.port = port ?? (scheme == .http ? 80 : scheme == .https ? 443 : 1080)
    let fields = at.map {
      authority[..<$0].split(separator: ":", maxSplits: 1, omittingEmptySubsequences: false)
    }
    let credentials = (fields ?? []).map { QueryItems.decoded($0.utf8, plusIsSpace: false) }
    user = credentials.first
    password = credentials.dropFirst().first ?? ""
  }

  /// The value of Proxy-Authorization.
  package var authorization: String? { user.map { "Basic " + Base64.encode("\($0):\(password)".utf8) } }

  static func authority(_ host: String, _ port: Int) -> String {
    HostText.joined(host, port: port)
  }

  /// Splits `host`, `host:port` or `[address]:port`.
  static func hostAndPort(_ text: Substring) -> (String, Int?)? {
    let isBracketed = text.hasPrefix("[") && text.contains("]")
    let host = isBracketed ? text.dropFirst().prefix { $0 != "]" } : text.prefix { $0 != ":" }
    let rest = text.dropFirst(host.count + (isBracketed ? 2 : 0))
    guard !host.isEmpty, !host.contains(where: \.isWhitespace) else { return nil }
    if rest.isEmpty || rest == ":" { return (String(host), nil) }
    guard rest.hasPrefix(":"), let port = UInt16(rest.dropFirst()) else { return nil }
    return (String(host), Int(port))
  }
}
