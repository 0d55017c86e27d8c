internal import COpenSSL

/// A key that signs and verifies tokens by one method of RFC 7518, 3.1, or by EdDSA (RFC 8037). The method
/// belongs to the key, so the header of a token cannot choose another.
package struct JWTKey: Sendable {
  private enum Material {
    case secret([UInt8])
    case pair(PrivateKey?, PublicKey)
  }

  package static let methods =
    ["HS", "RS", "PS", "ES"].flatMap { [$0 + "256", $0 + "384", $0 + "512"] } + ["EdDSA"]

  private let method: String
  /// Of the SHA-2 digest; 0 for EdDSA.
  private let bits: Int32
  private let material: Material

  /// Takes the content of the key files: the secret itself as `privateKey` for HMAC, and PEM otherwise. A public
  /// key alone can only verify.
  package init(method: String, privateKey: [UInt8]?, publicKey: [UInt8]?) throws(PKIError) {
    guard Self.methods.contains(method) else {
      throw PKIError("unknown signing method \(method); use one of \(Self.methods.joined(separator: ", "))")
    }
    self.method = method
    bits = Int32(method.suffix(3)) ?? 0
    if method.hasPrefix("HS") {
      guard let privateKey, !privateKey.isEmpty else { throw PKIError("\(method) needs a secret") }
      material = .secret(privateKey)
      return
    }
    let signing = try privateKey.map(PrivateKey.init(pem:))
    guard let verifying = try publicKey.map(PublicKey.all(pem:))?.first ?? signing?.publicKey else {
      throw PKIError("\(method) needs a private or a public key")
    }
    guard signing == nil || signing?.publicKey.der == verifying.der else {
      throw PKIError("the public key does not match the private key")
    }
    let kinds: [String: KeyKind] = ["ES256": .p256, "ES384": .p384, "ES512": .p521, "EdDSA": .ed25519]
    let kind = kinds[method] ?? .rsa
    guard verifying.kind == kind else {
      throw PKIError("\(method) needs a key of type \(kind), not \(verifying.kind)")
    }
    material = .pair(signing, verifying)
  }

  package var canSign: Bool {
    if case .pair(nil, _) = material { false } else { true }
  }

  /// `claims` is JSON text.
  package func sign(claims: [UInt8]) throws(PKIError) -> String {
    guard canSign else { throw PKIError("a public key cannot sign tokens") }
    return try JWT.encode(header: "{\"alg\":\"\(method)\",\"typ\":\"JWT\"}", claims: claims) { text in
      switch material {
      case .secret(let secret): hmac(text, secret)
      case .pair(let key, _): key.flatMap { JWT.signature(of: text, key: $0, bits: bits, isPSS: isPSS) }
      }
    }
  }

  /// Returns the claims as JSON text if this key has signed the token. The caller checks what they say.
  package func verifiedClaims(of text: some Collection<UInt8>) -> [UInt8]? {
    guard let token = JWT.parse(text) else { return nil }
    switch material {
    case .secret(let secret):
      guard let expected = hmac(token.signed, secret), expected.count == token.signature.count,
        tern_equal(expected, token.signature, expected.count) == 1
      else { return nil }
    case .pair(_, let key):
      guard JWT.isSigned(token, by: key, bits: bits, isPSS: isPSS) else { return nil }
    }
    return token.claims
  }

  private var isPSS: Bool { method.hasPrefix("PS") }

  private func hmac(_ text: [UInt8], _ secret: [UInt8]) -> [UInt8]? {
    var digest = [UInt8](repeating: 0, count: Int(bits) / 8)
    return tern_hmac(bits, secret, secret.count, text, text.count, &digest) == 1 ? digest : nil
  }
}
