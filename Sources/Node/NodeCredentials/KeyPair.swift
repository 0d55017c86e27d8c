internal import Host
package import KubeClient
package import PKI

/// Why a node's credentials cannot be loaded or obtained.
package struct NodeCredentialsError: Error, CustomStringConvertible {
  package let description: String

  init(_ description: String) { self.description = description }
}

/// A certificate with its chain and its key. Invariant: the chain is not empty, and the key belongs to its leaf.
package struct KeyPair: Sendable {
  let chain: [Certificate]
  let key: PrivateKey

  package var leaf: Certificate { chain[0] }

  /// The certificates followed by the key, which is how a kubelet stores them.
  package var pem: [UInt8] { Array((chain.map(\.pem).joined() + key.pem).utf8) }

  package var identity: KubeConfig.Identity { .init(certificate: .bytes(pem), key: .bytes(pem)) }

  package init(chain: [Certificate], key: PrivateKey) throws {
    guard chain.first?.matches(key: key) == true else {
      throw NodeCredentialsError("the key does not belong to the certificate")
    }
    self.chain = chain
    self.key = key
  }

  init(_ identity: KubeConfig.Identity) throws {
    try self.init(
      chain: try Certificate.all(pem: identity.certificate.read()),
      key: try PrivateKey(pem: identity.key.read()))
  }

  /// Returns nil if the file is missing or damaged: both are cured by a new certificate.
  package static func stored(at path: String) -> KeyPair? {
    guard let pem = try? SmallFile.read(path) else { return nil }
    return try? KeyPair(.init(certificate: .bytes(pem), key: .bytes(pem)))
  }

  /// One atomic write, so that no reader sees a certificate with another's key.
  package func store(at path: String) throws { try SmallFile.replace(path, with: pem, mode: 0o600) }
}
