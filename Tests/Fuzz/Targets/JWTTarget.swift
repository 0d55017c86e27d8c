import PKI

private let signingKey = Result { try PrivateKey.generateP256() }

extension FuzzTarget {
  /// The input as a bearer token, which this process's key has not signed; and as claims that it signs.
  static let jwt = FuzzTarget(name: "jwt", maxBytes: 2048) { bytes in
    let key = try signingKey.get()
    if let forged = JWT.parse(bytes) {
      for algorithm in ["ES256", "RS256", "none"] {
        try check(!JWT.verify(forged, key: key.publicKey, algorithm: algorithm), "a forged token is accepted")
      }
    }
    let keyID = String(decoding: bytes.prefix(16), as: UTF8.self)
    guard let signed = JWT.parse(try JWT.sign(claims: bytes, key: key, keyID: keyID).utf8) else {
      throw Broken(description: "a signed token cannot be parsed")
    }
    try checkEqual(signed.claims, bytes, "the claims of a signed token")
    try check(JWT.verify(signed, key: key.publicKey, algorithm: "ES256"), "a signed token is refused")
  } seeds: {
    let other = try JWT.sign(
      claims: Array(#"{"sub":"a"}"#.utf8), key: try PrivateKey.generateP256(), keyID: "k")
    return [
      ("other-key", Array(other.utf8)),
      ("unsigned", Array("eyJhbGciOiJub25lIn0.e30.".utf8)),
      ("zero-signature", Array(("eyJhbGciOiJFUzI1NiJ9.e30." + String(repeating: "A", count: 86)).utf8)),
    ]
  }
}
