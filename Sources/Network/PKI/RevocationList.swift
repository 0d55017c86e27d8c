internal import COpenSSL

/// The serial numbers of revoked certificates (RFC 5280, 5). As in etcd, a list is trusted because the operator
/// names its file: its issuer, signature and dates are not checked.
package struct RevocationList: Hashable, Sendable {
  private static let label = "X509 CRL"

  private var serials: Set<[UInt8]> = []

  package init() {}

  /// Reads one list in DER, or any number of them in PEM.
  package init(parsing bytes: [UInt8]) throws(PKIError) {
    let blocks = PEM.blocks(bytes).filter { $0.label == Self.label }.map(\.der)
    // Passing over a damaged list would let its certificates in again.
    guard blocks.count == bytes.ranges(of: "-----BEGIN \(Self.label)".utf8).count else {
      throw PKIError("a certificate revocation list is incomplete")
    }
    for der in blocks.isEmpty ? [bytes] : blocks {
      guard let crl = tern_crl_from_der(der, der.count) else {
        throw PKIError("data does not contain a valid certificate revocation list")
      }
      defer { tern_crl_free(crl) }
      serials.formUnion((0..<tern_crl_count(crl)).compactMap { taken(tern_crl_serial(crl, $0)) })
    }
  }

  package func contains(_ certificate: Certificate) -> Bool { serials.contains(certificate.serial) }

  package mutating func insert(_ certificate: Certificate) { serials.insert(certificate.serial) }

  /// The list in PEM, valid for as long as the CA is. `now` is in seconds since 1970.
  package func pem(signedBy ca: CertificateAuthority, now: Int64) throws(PKIError) -> String {
    let failure = PKIError("cannot create the certificate revocation list")
    guard let crl = tern_crl_new() else { throw failure }
    defer { tern_crl_free(crl) }
    for serial in serials.sorted(by: { $0.lexicographicallyPrecedes($1) }) {
      guard tern_crl_add(crl, serial, serial.count, now) == 1 else { throw failure }
    }
    let der = ca.key.withPointer {
      taken(tern_crl_sign(crl, ca.certificate.handle.pointer, $0, now, ca.certificate.notAfter))
    }
    guard let der else { throw failure }
    return PEM.encode(Self.label, der)
  }
}
