internal import Certificates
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
  /// they are missing, have expired or lack a host. Nobody can verify such a certificate, so it only provides encryption.
  package static func selfSigned(in directory: String, hosts: [String], years: Int) throws -> TLSFiles {
    let files = LeafFiles(
      certificate: directory + "/cert.pem", key: directory + "/key.pem", custody: .exclusive)
    let spec = LeafSpec(
      subject: DistinguishedName(organizations: ["etcd"]), names: AlternativeNames(hosts: hosts),
      forServer: true,
      forClient: true)
    var leaf = try StoredLeaf(spec, in: files)
    try leaf.ensure(
      issuer: .selfSigned,
      policy: RenewalPolicy(.atExpiry, lifetime: Int64(min(max(years, 1), 1000)) * Validity.year),
      now: Int64(Clocks.realtimeNanoseconds() / 1_000_000_000))
    return TLSFiles(certificate: files.certificate, key: files.key)
  }
}
