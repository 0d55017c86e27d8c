package import PKI

/// The periods of the certificates that Tern issues, in seconds. Times are in seconds since 1970.
package enum Validity {
  /// A certificate starts this long before it is issued, for machines whose clocks are behind.
  package static let backdating: Int64 = 300
  /// As in kubeadm, a CA lasts ten years and other certificates one.
  package static let year: Int64 = 365 * 86400
  package static let ofCA = 10 * year
}

extension CertificateAuthority {
  /// Returns a new CA, with a new key unless one is given.
  ///
  /// Unlike kubeadm's, it starts as far in the past as it lasts. Nothing renews a CA, so one that a clock had dated
  /// ahead would stop the cluster from the moment at which that clock is corrected.
  package static func make(commonName: String, now: Int64, key: PrivateKey? = nil) throws -> Self {
    try make(
      commonName: commonName, notBefore: max(now - Validity.ofCA, 0), notAfter: now + Validity.ofCA, key: key)
  }
}
