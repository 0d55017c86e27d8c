package import PKI

/// What a certificate that is no CA should say.
package struct LeafSpec: Sendable {
  package var subject: DistinguishedName
  package var names: AlternativeNames
  package var forServer: Bool
  package var forClient: Bool

  package init(
    subject: DistinguishedName, names: AlternativeNames = AlternativeNames(), forServer: Bool = false,
    forClient: Bool = false
  ) {
    self.subject = subject
    self.names = names
    self.forServer = forServer
    self.forClient = forClient
  }

  /// The hosts for which the certificate should be valid, and is not.
  package func hosts(missingFrom certificate: Certificate) -> [String] {
    let present = certificate.alternativeNames
    return AlternativeNames(
      dns: names.dns.filter { !present.dns.contains($0) && !certificate.matches(host: $0) },
      addresses: names.addresses.filter { !present.addresses.contains($0) }
    ).hosts
  }

  /// Returns a certificate that its own key has signed. Nobody can verify it, so it only provides encryption.
  package func selfSigned(with key: PrivateKey, lifetime: Int64, now: Int64) throws -> Certificate {
    try template(now: now, notAfter: now + lifetime).selfSigned(with: key)
  }

  func template(now: Int64, notAfter: Int64) -> CertificateTemplate {
    CertificateTemplate(
      subject: subject, alternativeNames: names, notBefore: now - Validity.backdating, notAfter: notAfter,
      forServer: forServer, forClient: forClient)
  }
}
