internal import KubeObject
package import PKI
internal import Synchronization

/// The public keys by which service-account tokens are known, and the documents that tell others of them.
package final class TokenKeys: Sendable {
  private let entries = Mutex<[(id: String, key: PublicKey)]>([])

  package init(_ keys: [PublicKey]) { replace(with: keys) }

  private var keys: [PublicKey] { entries.withLock { $0.map(\.key) } }

  /// Callers use `Authenticator.reload(keys:)`, which also forgets the tokens that the old keys verified.
  func replace(with keys: [PublicKey]) {
    var distinct: [(id: String, key: PublicKey)] = []
    for key in keys {
      let id = JWT.keyID(of: key)
      if !distinct.contains(where: { $0.id == id }) { distinct.append((id, key)) }
    }
    entries.withLock { [distinct] in $0 = distinct }
  }

  /// Those of that id; all, for a token that names none.
  func candidates(_ id: String) -> [PublicKey] {
    entries.withLock { $0.filter { id.isEmpty || exactly($0.id, id) }.map(\.key) }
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
