internal import Host
internal import PKI

/// The paths of the files that one side of a connection uses.
package struct TLSFiles: Hashable, Sendable {
  /// The certificate in PEM, followed by any intermediate CAs.
  package var certificate: String?
  package var key: String?
  /// The CAs that the other side is verified with. If nil, those of the operating system are used.
  package var ca: String?
  /// Revoked certificates, in PEM or DER.
  package var crl: String?
  /// Whether `crl` need not exist at the start. It then takes effect when it appears.
  package var crlMayBeMissing = false

  package init(certificate: String? = nil, key: String? = nil, ca: String? = nil, crl: String? = nil) {
    self.certificate = certificate
    self.key = key
    self.ca = ca
    self.crl = crl
  }

  /// Returns `cert.pem` and `key.pem` in `directory`, as etcd's automatic TLS names them. They are created if
  /// they are missing or have expired. Nobody can verify such a certificate, so it only provides encryption.
  package static func selfSigned(in directory: String, hosts: [String], years: Int) throws -> TLSFiles {
    let (certificateFile, keyFile) = (directory + "/cert.pem", directory + "/key.pem")
    let files = TLSFiles(certificate: certificateFile, key: keyFile)
    let now = Int64(Clocks.realtimeNanoseconds() / 1_000_000_000)
    if let pem = try SmallFile.readIfPresent(certificateFile),
      let keyPEM = try SmallFile.readIfPresent(keyFile),
      let present = try? Certificate.all(pem: pem).first, let key = try? PrivateKey(pem: keyPEM),
      present.matches(key: key), now < present.notAfter
    {
      return files
    }
    let key = try PrivateKey.generateP256()
    let template = CertificateTemplate(
      subject: DistinguishedName(organizations: ["etcd"]), alternativeNames: AlternativeNames(hosts: hosts),
      notBefore: now - 300, notAfter: now + Int64(min(max(years, 1), 1000)) * 365 * 86400, forServer: true,
      forClient: true)
    try Directories.create(directory)
    try SmallFile.replace(keyFile, with: Array(key.pem.utf8), mode: 0o600)
    try SmallFile.replace(certificateFile, with: Array(template.selfSigned(with: key).pem.utf8))
    return files
  }
}
