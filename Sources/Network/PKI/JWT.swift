internal import Bytes
internal import COpenSSL

/// Signed tokens (RFC 7515, RFC 7519) in their compact form, by RS256, ES256, ES384 or ES512.
package enum JWT {
  /// A token's parts, not verified.
  package struct Token: Sendable {
    /// JSON text.
    package let header: [UInt8]
    /// JSON text.
    package let claims: [UInt8]
    let signed: [UInt8]
    let signature: [UInt8]
  }

  package static func algorithm(of kind: KeyKind) -> String? {
    switch kind {
    case .p256: "ES256"
    case .p384: "ES384"
    case .p521: "ES512"
    case .rsa: "RS256"
    default: nil
    }
  }

  /// The curve's name in a JSON Web Key, and the bytes of one coordinate (RFC 7518, 3.4 and 6.2.1).
  private static func curve(of kind: KeyKind) -> (name: String, width: Int)? {
    switch kind {
    case .p256: ("P-256", 32)
    case .p384: ("P-384", 48)
    case .p521: ("P-521", 66)
    default: nil
    }
  }

  package static func sign(claims: [UInt8], key: PrivateKey, keyID: String?) throws(PKIError) -> String {
    guard let algorithm = algorithm(of: key.kind) else { throw PKIError("no JWT algorithm for the key") }
    var header = "{\"alg\":\"\(algorithm)\""
    if let keyID { header += ",\"kid\":\"\(escaped(keyID))\"" }
    header += "}"
    return try encode(header: header, claims: claims) { signature(of: $0, key: key) }
  }

  /// The compact form (RFC 7515, 7.1).
  static func encode(
    header: String, claims: [UInt8], sign: ([UInt8]) -> [UInt8]?
  ) throws(PKIError) -> String {
    var text: [UInt8] = []
    Base64.encode(header.utf8, .url, into: &text)
    text.append(UInt8(ascii: "."))
    Base64.encode(claims, .url, into: &text)
    guard let signature = sign(text) else { throw PKIError("signing with the key failed") }
    text.append(UInt8(ascii: "."))
    Base64.encode(signature, .url, into: &text)
    return String(decoding: text, as: UTF8.self)
  }

  /// `bits` selects the SHA-2 digest; 0 stands for the key's own.
  static func signature(of text: [UInt8], key: PrivateKey, bits: Int32 = 0, isPSS: Bool = false) -> [UInt8]? {
    let signature = key.withPointer { taken(tern_key_sign($0, bits, isPSS ? 1 : 0, text, text.count)) }
    guard let signature, let curve = curve(of: key.kind) else { return signature }
    return taken(tern_ecdsa_raw(signature, signature.count, curve.width))
  }

  static func isSigned(_ token: Token, by key: PublicKey, bits: Int32 = 0, isPSS: Bool = false) -> Bool {
    var signature = token.signature
    if let curve = curve(of: key.kind) {
      guard signature.count == 2 * curve.width, let der = taken(tern_ecdsa_der(signature, signature.count))
      else { return false }
      signature = der
    }
    return withExtendedLifetime(key) {
      tern_key_verify(
        key.handle.pointer, bits, isPSS ? 1 : 0, token.signed, token.signed.count, signature, signature.count)
        == 1
    }
  }

  /// nil for what isn't three parts of base64.
  package static func parse(_ text: some Collection<UInt8>) -> Token? {
    let parts = Array(text).split(separator: UInt8(ascii: "."), omittingEmptySubsequences: false)
    guard parts.count == 3, let header = Base64.decode(parts[0], .url),
      let claims = Base64.decode(parts[1], .url), let signature = Base64.decode(parts[2], .url)
    else { return nil }
    return Token(
      header: header, claims: claims, signed: Array(parts[0]) + [UInt8(ascii: ".")] + Array(parts[1]),
      signature: signature)
  }

  /// Whether `key` signed it by `algorithm`, which must be the key's own: a token doesn't choose.
  package static func verify(_ token: Token, key: PublicKey, algorithm: String) -> Bool {
    Self.algorithm(of: key.kind) == algorithm && isSigned(token, by: key)
  }

  /// Upstream's key id: the hash of the SubjectPublicKeyInfo.
  package static func keyID(of key: PublicKey) -> String {
    Base64.encode(SHA256.hash(key.der), .url)
  }

  /// A JSON Web Key Set (RFC 7517) of ECDSA and RSA keys, as /openid/v1/jwks serves one.
  package static func keySet(_ keys: [PublicKey]) -> String {
    let members = keys.compactMap { key -> String? in
      let id = keyID(of: key)
      switch key.kind {
      case .rsa:
        guard let n = key.number("n"), let e = key.number("e") else { return nil }
        return "{\"use\":\"sig\",\"kty\":\"RSA\",\"kid\":\"\(id)\",\"alg\":\"RS256\","
          + "\"n\":\"\(Base64.encode(n, .url))\",\"e\":\"\(Base64.encode(e, .url))\"}"
      default:
        guard let curve = curve(of: key.kind), let algorithm = algorithm(of: key.kind),
          let x = key.number("qx").map({ padded($0, to: curve.width) }),
          let y = key.number("qy").map({ padded($0, to: curve.width) })
        else { return nil }
        return "{\"use\":\"sig\",\"kty\":\"EC\",\"kid\":\"\(id)\",\"crv\":\"\(curve.name)\","
          + "\"alg\":\"\(algorithm)\",\"x\":\"\(Base64.encode(x, .url))\",\"y\":\"\(Base64.encode(y, .url))\"}"
      }
    }
    return "{\"keys\":[\(members.joined(separator: ","))]}"
  }

  /// RFC 7518, 6.2.1.2: coordinates have their full width.
  private static func padded(_ number: [UInt8], to width: Int) -> [UInt8] {
    [UInt8](repeating: 0, count: max(0, width - number.count)) + number
  }

  private static func escaped(_ text: String) -> String {
    var out = ""
    for scalar in text.unicodeScalars {
      switch scalar {
      case "\"", "\\":
        out += "\\"
        out.unicodeScalars.append(scalar)
      case let control where control.value < 0x20:
        out += "\\u00" + Hex.encode([UInt8(truncatingIfNeeded: control.value)])
      default:
        out.unicodeScalars.append(scalar)
      }
    }
    return out
  }
}
