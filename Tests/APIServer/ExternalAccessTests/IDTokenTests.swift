import Bytes
import KubeAccess
import KubeObject
import Testing

@testable import ExternalAccess

@Suite struct IDTokenTests {
  private let issuer = JWTIssuer(
    location: JWTIssuer.Location(url: "https://a", discoveryURL: "", caBundle: []), audiences: ["x"],
    mapping: ClaimMapping(username: .claim("sub", prefix: "")))

  private func token(header: Substring = "{}", claims: Substring = "{}") throws -> IDToken {
    let parts: [String] = [header, claims, "signature"].map { Base64.encode($0.utf8, .url) }
    return try #require(IDToken(parts.joined(separator: ".")))
  }

  /// Each line has an input, and a part of the result or the error.
  private func check(_ table: String, _ evaluate: (Substring) throws -> String) {
    for line in table.split(separator: "\n") {
      let parts = line.split(separator: " | ")
      let result: String
      do { result = try evaluate(parts[0]) } catch { result = "\(error)" }
      #expect(result.contains(parts[1]), "\(line)")
    }
  }

  @Test func `a header needs an asymmetric algorithm and no critical extension`() {
    let table = """
      {"alg": "ES256"} | accepted
      {"alg": "none"} | unsupported algorithm
      {"alg": "HS256"} | unsupported algorithm
      {} | unsupported algorithm
      {"alg": "RS256", "crit": ["b64"]} | critical extensions
      """
    check(table) { header in
      try token(header: header).checkHeader(for: issuer)
      return "accepted"
    }
  }

  @Test func `a token holds for its audience until it expires, and is cached for a day at most`() {
    let table = """
      {"sub": "jo", "aud": "x", "exp": 1001} | jo until 1001
      {"sub": "jo", "aud": ["y", "x"], "exp": "2000"} | jo until 2000
      {"sub": "jo", "aud": "x", "exp": 1e300} | jo until 87400
      {"sub": "jo", "aud": "x", "exp": 2000, "nbf": 1060} | jo until 2000
      {"sub": "jo", "aud": "x", "exp": 2000, "nbf": 1061} | not valid yet
      {"sub": "jo", "aud": "x", "exp": 1000} | expired
      {"sub": "jo", "aud": "x"} | expired
      {"sub": "jo", "aud": "x", "exp": "inf"} | not a number
      {"sub": "jo", "aud": "y", "exp": 2000} | expected audience
      {"sub": "jo", "exp": 2000} | expected audience
      """
    check(table) { claims in
      let identity = try token(claims: claims).identity(by: issuer, now: Timestamp(seconds: 1000))
      return "\(identity.user.name) until \(identity.expires)"
    }
  }
}
