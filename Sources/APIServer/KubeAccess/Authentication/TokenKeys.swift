internal import KubeObject
package import PKI

/// The public keys by which service-account tokens are known, and the documents that tell others of them.
package struct TokenKeys: Sendable {
  private let keys: [PublicKey]
  private let ids: [String]

  package init(_ keys: [PublicKey]) {
    self.keys = keys
    ids = keys.map { JWT.keyID(of: $0) }
  }

  /// Those of that id; all, for a token that names none.
  func candidates(_ id: String) -> [PublicKey] {
    id.isEmpty ? keys : zip(ids, keys).filter { exactly($0.0, id) }.map(\.1)
  }

  /// What `/openid/v1/jwks` answers, as `application/jwk-set+json`.
  package var keySet: String { JWT.keySet(keys) }

  /// What `/.well-known/openid-configuration` answers (OpenID Connect Discovery 1.0).
  ///
  /// - keySetURI: where others can fetch `keySet`.
  package func discoveryDocument(issuer: String, keySetURI: String) -> String {
    var algorithms: [String] = []
    for key in keys {
      guard let name = JWT.algorithm(of: key.kind), !algorithms.contains(name) else { continue }
      algorithms.append(name)
    }
    let document: JSONValue = [
      "issuer": .string(issuer), "jwks_uri": .string(keySetURI), "response_types_supported": ["id_token"],
      "subject_types_supported": ["public"],
      "id_token_signing_alg_values_supported": .strings(algorithms.sorted()),
    ]
    return document.text
  }
}
