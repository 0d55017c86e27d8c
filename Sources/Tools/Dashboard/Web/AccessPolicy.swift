import COpenSSL
import Glibc
import HTTP
import Host
import PKI

/// Decides who may use the dashboard.
///
/// The token travels in the URL's fragment, which browsers do not send, and then in a header. Unlike a cookie, a
/// header is not attached to the requests of other pages, nor sent to other ports of the same host.
struct AccessPolicy: Sendable {
  private let authorization: [UInt8]
  private let hostNames: Set<String>

  /// `hostNames` are accepted besides localhost and IP addresses. A port after a name is ignored.
  init(token: String, hostNames: [String]) {
    authorization = Array("Bearer \(token)".utf8)
    self.hostNames = Set((hostNames + ["localhost"]).compactMap { Self.host(in: $0.lowercased()) })
  }

  /// Returns 128 random bits in hexadecimal.
  static func makeToken() -> String {
    Hex.encode(SecureRandom.bytes(16))
  }

  /// Refuses the requests of other sites. DNS rebinding needs a name that the attacker controls, so IP addresses
  /// are safe. Any port is accepted, since a tunnel changes it.
  func checkSite(of request: WebRequest) throws(Refusal) {
    let authority = request.authority.lowercased()
    guard let host = Self.host(in: authority), hostNames.contains(host) || Self.isIPAddress(host) else {
      throw Refusal(
        403, "The Host header is not allowed. Open the printed address, or name the host with --allow-host.")
    }
    // A proxy in front of the dashboard may add TLS.
    let origins = ["http://" + authority, "https://" + authority]
    guard request.headers.all("origin").allSatisfy({ origins.contains($0.lowercased()) }) else {
      throw Refusal(403, "Requests from other origins are not allowed.")
    }
  }

  func checkToken(of request: WebRequest) throws(Refusal) {
    let given = Array((request.headers["authorization"] ?? "").utf8)
    guard given.count == authorization.count, tern_equal(given, authorization, given.count) == 1 else {
      throw Refusal(
        401,
        "The token is missing or wrong. Open the address that \(ProgramName.quoting("dashboard")) or "
          + "\(ProgramName.quoting("status")) prints.")
    }
  }

  /// Returns the host of `host[:port]` without brackets, or nil if the text has another form.
  private static func host(in authority: String) -> String? {
    var host = Substring(authority)
    if !host.hasSuffix("]"), let colon = host.lastIndex(of: ":") {
      guard UInt16(host[colon...].dropFirst()) != nil else { return nil }
      host = host[..<colon]
    }
    if host.hasPrefix("["), host.hasSuffix("]") { return String(host.dropFirst().dropLast()) }
    return host.contains(":") ? nil : String(host)
  }

  private static func isIPAddress(_ host: String) -> Bool {
    var address = in6_addr()
    return inet_pton(host.contains(":") ? AF_INET6 : AF_INET, host, &address) == 1
  }
}
