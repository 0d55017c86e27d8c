/// What a certificate's key may be used for. The raw values are OpenSSL's names.
package enum KeyUsage: String, CaseIterable, Sendable {
  // Key usages (RFC 5280, 4.2.1.3).
  case digitalSignature, nonRepudiation, keyEncipherment, dataEncipherment, keyAgreement
  case keyCertSign, cRLSign, encipherOnly, decipherOnly
  // Extended key usages (RFC 5280, 4.2.1.12).
  case anyExtendedKeyUsage, serverAuth, clientAuth, codeSigning, emailProtection
  case ipsecEndSystem, ipsecTunnel, ipsecUser, timeStamping
  case ocspSigning = "OCSPSigning"
  case microsoftServerGatedCrypto = "msSGC"
  case netscapeServerGatedCrypto = "nsSGC"

  private var isExtended: Bool {
    switch self {
    case .digitalSignature, .nonRepudiation, .keyEncipherment, .dataEncipherment, .keyAgreement, .keyCertSign,
      .cRLSign, .encipherOnly, .decipherOnly:
      false
    default: true
    }
  }

  /// The values of the two extensions as in x509v3_config(5). One is empty if it has no usages.
  static func extensionValues(_ usages: Set<KeyUsage>) -> (basic: String, extended: String) {
    let ordered = allCases.filter(usages.contains)
    let basic = ordered.filter { !$0.isExtended }.map(\.rawValue).joined(separator: ",")
    let extended = ordered.filter(\.isExtended).map(\.rawValue).joined(separator: ",")
    return (basic.isEmpty ? "" : "critical," + basic, extended)
  }
}
