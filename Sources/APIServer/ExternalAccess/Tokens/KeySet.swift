internal import Bytes
internal import KubeObject
internal import PKI

/// The signing keys of a JSON Web Key Set (RFC 7517).
struct KeySet: Sendable {
  private struct Entry: Sendable {
    let id: String
    let algorithm: String
    let key: JWTKey
  }

  /// Bounds the work for a token that names no key.
  private static let maxKeys = 256

  /// Each curve's algorithm, the bytes of a coordinate, and the DER before the point in a SubjectPublicKeyInfo
  /// (RFC 5480), in base64.
  private static let curves: [String: (algorithm: String, width: Int, header: String)] = [
    "P-256": ("ES256", 32, "MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgA="),
    "P-384": ("ES384", 48, "MHYwEAYHKoZIzj0CAQYFK4EEACIDYgA="),
    "P-521": ("ES512", 66, "MIGbMBAGByqGSM49AgEGBSuBBAAjA4GGAA=="),
  ]

  private var entries: [Entry] = []

  init() {}

  /// Returns nil if the document is no key set. Keys of other types and uses are left out (RFC 7517, section 5).
  init?(_ document: JSONValue) {
    guard let keys = document["keys"]?.array else { return nil }
    for json in keys.filter({ $0.string(at: "use") != "enc" }).prefix(Self.maxKeys) {
      guard let (key, algorithms) = Self.publicKey(json) else { continue }
      let pem = Array(key.pem.utf8)
      for algorithm in algorithms {
        guard let key = try? JWTKey(method: algorithm, privateKey: nil, publicKey: pem) else { continue }
        entries.append(Entry(id: json.string(at: "kid"), algorithm: algorithm, key: key))
      }
    }
  }

  func hasSigned(_ token: IDToken) -> Bool {
    let (id, algorithm) = (token.keyID, token.algorithm)
    return entries.contains {
      $0.algorithm == algorithm && (id.isEmpty || exactly($0.id, id))
        && $0.key.verifiedClaims(of: token.text.utf8) != nil
    }
  }

  private static func publicKey(_ json: JSONValue) -> (PublicKey, algorithms: [String])? {
    func number(_ name: String) -> [UInt8] {
      Base64.decode(json.string(at: name).utf8.filter { $0 != UInt8(ascii: "=") }, .url) ?? []
    }
    switch json.string(at: "kty") {
    case "RSA":
      guard let key = try? PublicKey(rsaModulus: number("n"), exponent: number("e")), key.bits >= 1024 else {
        return nil
      }
      return (key, JWTIssuer.allAlgorithms.filter { !$0.hasPrefix("ES") })
    case "EC":
      let (x, y) = (number("x"), number("y"))
      guard let curve = curves[json.string(at: "crv")], x.count == curve.width, y.count == curve.width,
        let header = Base64.decode(curve.header.utf8), let key = try? PublicKey(der: header + [4] + x + y)
      else { return nil }
      return (key, [curve.algorithm])
    default: return nil
    }
  }
}
