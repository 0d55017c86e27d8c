internal import PKI
internal import StoreAuthorization
internal import SwiftProtobuf

/// JSON Web Tokens (RFC 7519). The key decides the algorithm; a token never does.
extension JWTKey {
  /// The claims are etcd's: `username`, `revision` and `exp`. Returns nil if the key can only verify.
  func token(for claims: TokenClaims) -> String? {
    let object = Google_Protobuf_Struct(fields: [
      "username": Google_Protobuf_Value(stringValue: claims.user.text),
      "revision": Google_Protobuf_Value(numberValue: Double(claims.revision)),
      "exp": Google_Protobuf_Value(numberValue: Double(claims.validThrough + 1)),
    ])
    guard let json: [UInt8] = try? object.jsonUTF8Bytes() else { return nil }
    return try? sign(claims: json)
  }

  /// As in etcd, a token of another issuer need not have `exp`, and may have `nbf`.
  func verify(_ token: String, now: Int64) -> TokenClaims? {
    guard let json = verifiedClaims(of: token.utf8),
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
