internal import Auth
internal import SwiftProtobuf

/// A key for JSON Web Tokens (RFC 7519). The key decides the algorithm; a token never does.
package struct JSONWebToken: Sendable {
  private let sign: @Sendable ([UInt8]) -> String?
  private let verifiedClaims: @Sendable (String) -> [UInt8]?

  /// `sign` returns nil if there is only a public key.
  package init(
    sign: @escaping @Sendable (_ claims: [UInt8]) -> String?,
    verifiedClaims: @escaping @Sendable (_ token: String) -> [UInt8]?
  ) {
    self.sign = sign
    self.verifiedClaims = verifiedClaims
  }

  /// The claims are etcd's: `username`, `revision` and `exp`.
  func token(for claims: TokenClaims) -> String? {
    let object = Google_Protobuf_Struct(fields: [
      "username": Google_Protobuf_Value(stringValue: claims.user.text),
      "revision": Google_Protobuf_Value(numberValue: Double(claims.revision)),
      "exp": Google_Protobuf_Value(numberValue: Double(claims.validThrough + 1)),
    ])
    guard let json: [UInt8] = try? object.jsonUTF8Bytes() else { return nil }
    return sign(json)
  }

  /// As in etcd, a token of another issuer need not have `exp`, and may have `nbf`.
  func verify(_ token: String, now: Int64) -> TokenClaims? {
    guard let json = verifiedClaims(token),
      let fields = try? Google_Protobuf_Struct(jsonUTF8Bytes: json).fields
    else { return nil }
    func number(_ name: String, default missing: Int64? = nil) -> Int64? {
      guard let value = fields[name] else { return missing }
      guard case .numberValue(let number) = value.kind, number >= 0 else { return nil }
      return Int64(min(number, 0x1p62))
    }
    guard case .stringValue(let user) = fields["username"]?.kind, let revision = number("revision"),
      let expiry = number("exp", default: .max), let start = number("nbf", default: 0), start <= now
    else { return nil }
    return TokenClaims(user: AuthName(user), revision: UInt64(revision), validThrough: expiry - 1)
  }
}
