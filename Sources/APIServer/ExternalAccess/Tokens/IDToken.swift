internal import KubeAccess
internal import KubeObject
internal import PKI

/// An ID token (OpenID Connect Core 1.0, section 2) whose signature has not been checked yet.
struct IDToken: Sendable {
  /// How far ahead of this machine's clock the issuer's may be, in seconds.
  private static let leeway = 60.0

  let text: String
  private let header: JSONValue
  private let claims: JSONValue

  /// Returns nil for text that is no JWT.
  init?(_ text: String) {
    guard let parts = JWT.parse(text.utf8), let header = try? JSONValue.parse(parts.header),
      let claims = try? JSONValue.parse(parts.claims)
    else { return nil }
    self.text = text
    self.header = header
    self.claims = claims
  }

  var algorithm: String { header.string(at: "alg") }
  var keyID: String { header.string(at: "kid") }

  /// Google is known to leave out the scheme.
  var issuer: String {
    let issuer = claims.string(at: "iss")
    return issuer == "accounts.google.com" ? "https://" + issuer : issuer
  }

  func checkHeader(for issuer: JWTIssuer) throws(CredentialError) {
    guard issuer.algorithms.has(algorithm) else {
      throw .oidc(
        "verify token: id token signed with unsupported algorithm, expected \(issuer.algorithms.goList)")
    }
    // RFC 7515, section 4.1.11: an extension that is critical must not be ignored.
    guard header["crit"] == nil else { throw .oidc("verify token: the header has critical extensions") }
  }

  /// Checks the claims. The caller must have verified the signature.
  func identity(by issuer: JWTIssuer, now: Timestamp) throws(CredentialError) -> TokenIdentity {
    let audiences = claims["aud"]?.stringOrStrings ?? []
    guard audiences.contains(where: issuer.audiences.has) else {
      throw .oidc("verify token: expected audience in \(issuer.audiences.goList) got \(audiences.goList)")
    }
    let now = Double(now.seconds)
    guard let expiry = try time("exp"), now < expiry else { throw .oidc("verify token: token is expired") }
    if let start = try time("nbf"), now + Self.leeway < start {
      throw .oidc("verify token: token is not valid yet")
    }
    return TokenIdentity(user: try issuer.mapping.user(of: claims), expires: Int64(min(expiry, now + 86400)))
  }

  /// Some issuers write times as strings, which kube-apiserver accepts.
  private func time(_ name: String) throws(CredentialError) -> Double? {
    guard let claim = claims[name], !claim.isNull else { return nil }
    guard let seconds = claim.double ?? claim.string.flatMap(Double.init), seconds.isFinite else {
      throw .oidc("verify token: the claim \(name) is not a number")
    }
    return seconds
  }
}
