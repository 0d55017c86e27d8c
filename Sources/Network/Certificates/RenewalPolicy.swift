package import PKI

/// How long a new certificate lasts, and when it is replaced.
package struct RenewalPolicy: Sendable {
  package var rule: RenewalRule
  /// In seconds.
  package var lifetime: Int64
  /// Whether a certificate is renewed although it is not due.
  package var renewsAll: Bool

  package init(_ rule: RenewalRule, lifetime: Int64 = Validity.year, renewsAll: Bool = false) {
    self.rule = rule
    self.lifetime = lifetime
    self.renewsAll = renewsAll
  }

  package func isDue(_ certificate: Certificate, now: Int64) -> Bool {
    if renewsAll || now >= rule.renewalTime(of: certificate) { return true }
    // The clock has been set back. `tern certs` issues for other machines, whose clocks may be right.
    if now < certificate.notBefore, rule != .last30Days { return true }
    // The operator has shortened the lifetime.
    return rule == .afterTwoThirds && certificate.notAfter > now + lifetime + Validity.backdating
  }
}

/// The point in its life at which a certificate is due.
package enum RenewalRule: Sendable {
  /// For an API server's `--cert-dir`.
  case last60Days
  /// For the directory of `tern certs`. A short certificate is due in its last third.
  case last30Days
  /// For a master's certificates, and with `--certificate-lifetime`.
  case afterTwoThirds
  /// For a kubelet's certificates, as upstream. The random serial number picks the point, so nodes spread out and a
  /// restart does not move it.
  case after70To90Percent
  /// For the store's automatic TLS.
  case atExpiry

  /// In seconds since 1970.
  package func renewalTime(of certificate: Certificate) -> Int64 {
    let validity = certificate.notAfter - certificate.notBefore
    // The backdating is no part of the life, or a short certificate would be due when it is issued.
    let backdated = validity - Validity.backdating
    switch self {
    case .last60Days: return certificate.notAfter - Certificate.renewalPeriod
    case .last30Days: return certificate.notAfter - min(30 * 86400, validity / 3)
    case .afterTwoThirds: return certificate.notAfter - (backdated > 0 ? backdated : validity) / 3
    case .after70To90Percent:
      // Another signer may not have backdated it.
      let life = backdated >= 60 ? backdated : validity
      let rest = Int64(Double(life) * (0.3 - 0.2 * Double(certificate.serial.last ?? 0) / 255))
      // A tenth of a short life is too little to get the next certificate.
      return certificate.notAfter - max(rest, min(40, life / 3))
    case .atExpiry: return certificate.notAfter
    }
  }
}

extension Certificate {
  /// The seconds of `RenewalRule.last60Days`. What is not renewed, such as a CA, is reported from then on.
  package static let renewalPeriod: Int64 = 60 * 86400
}
