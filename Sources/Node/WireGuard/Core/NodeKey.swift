internal import Bytes
internal import CSodium

/// A node's WireGuard key, with the proof that it is this node's.
///
/// WireGuard tells peers apart only by their public keys, so a node that published another's could redirect that
/// node's traffic. An X25519 key cannot sign. It is therefore converted from an Ed25519 key, which signs the node's
/// name. Thormarker, "On using the same key pair for Ed25519 and an X25519 based KEM" (2021), covers such joint use.
package struct NodeKey: Sendable {
  package static let secretBytes = 32
  private static let keyBytes = 32
  private static let signatureBytes = 64
  private static let isInitialized = sodium_init() >= 0

  /// In Base64, as `wg` takes and shows them.
  package let publicKey: String
  /// The Ed25519 public key and its signature, in Base64.
  package let proof: String
  /// In a closure, so that no description of this value can show it.
  package let privateKey: @Sendable () -> String

  /// The key also depends on the name, so the clone of a machine has another. Fails unless `secret` has `secretBytes`.
  package init?(secret: [UInt8], nodeName: String) {
    guard Self.isInitialized, secret.count == Self.secretBytes else { return nil }
    let (statement, empty) = (Self.statement(nodeName), [UInt8](repeating: 0, count: Self.keyBytes))
    var (seed, verifying, publicKey, privateKey) = (empty, empty, empty, empty)
    var (signing, signature) = (empty + empty, empty + empty)
    guard
      crypto_generichash(&seed, Self.keyBytes, statement, UInt64(statement.count), secret, secret.count) == 0,
      crypto_sign_seed_keypair(&verifying, &signing, seed) == 0,
      crypto_sign_detached(&signature, nil, statement, UInt64(statement.count), signing) == 0,
      crypto_sign_ed25519_pk_to_curve25519(&publicKey, verifying) == 0,
      crypto_sign_ed25519_sk_to_curve25519(&privateKey, signing) == 0
    else { return nil }
    self.publicKey = Base64.encode(publicKey)
    proof = Base64.encode(verifying + signature)
    self.privateKey = { [privateKey] in Base64.encode(privateKey) }
  }

  /// Whether the holder of the private key has given it to the node of this name. The texts may be anything.
  package static func isProven(_ publicKey: String, by proof: String, nodeName: String) -> Bool {
    guard isInitialized, proof.utf8.count <= 128, let bytes = Base64.decode(proof.utf8),
      bytes.count == keyBytes + signatureBytes
    else { return false }
    let (verifying, signature) = (Array(bytes.prefix(keyBytes)), Array(bytes.suffix(signatureBytes)))
    let statement = statement(nodeName)
    var converted = [UInt8](repeating: 0, count: keyBytes)
    return crypto_sign_verify_detached(signature, statement, UInt64(statement.count), verifying) == 0
      && crypto_sign_ed25519_pk_to_curve25519(&converted, verifying) == 0
      && Base64.encode(converted) == publicKey
  }

  private static func statement(_ nodeName: String) -> [UInt8] {
    Array("tern.dev/wireguard-key \(nodeName)".utf8)
  }
}
