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

  /// Returns a serving certificate of a CA that exists only for it.
  static func selfSigned(name: String, names: AlternativeNames, now: Int64) throws -> KeyPair {
    let (notBefore, notAfter) = (now - 3600, now + 365 * 86_400)
    // A common name has at most 64 characters.
    let shortName = name.prefix(48)
    let authority = try CertificateAuthority.make(
      commonName: "\(shortName)-ca@\(now)", notBefore: notBefore, notAfter: notAfter)
    let key = try PrivateKey.generateP256()
    let template = CertificateTemplate(
      subject: DistinguishedName(commonName: "\(shortName)@\(now)"), alternativeNames: names,
      notBefore: notBefore, notAfter: notAfter, forServer: true)
    return try KeyPair(
      chain: [try authority.issue(template, for: key.publicKey), authority.certificate], key: key)
  }
}
