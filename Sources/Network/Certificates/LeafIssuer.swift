package import PKI

/// Who signs a leaf certificate.
package struct LeafIssuer: Sendable {
  enum Signer {
    case leaf
    case ca(CertificateAuthority)
    /// The CA's key is kept elsewhere.
    case external
  }

  let signer: Signer
  /// The CAs whose certificates were made here. During a rotation these are the old one and the new one.
  let trusted: [Certificate]
  package var revoked = RevocationList()
  /// What follows the first certificate that this CA issues for a leaf. Renewals keep the chain that they find.
  package var intermediates: [Certificate] = []
  /// Whether a certificate's life is cut short at the end of the CA's.
  package var endsWithCA = false

  package static var selfSigned: LeafIssuer { LeafIssuer(signer: .leaf, trusted: []) }

  private init(signer: Signer, trusted: [Certificate]) {
    self.signer = signer
    self.trusted = trusted
  }

  /// `ca` is nil if its key is kept elsewhere. `trusted` need not repeat it.
  package init(_ ca: CertificateAuthority?, trusted: [Certificate] = []) {
    self.init(signer: ca.map(Signer.ca) ?? .external, trusted: trusted)
  }
}
