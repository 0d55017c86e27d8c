package import PKI

/// How long new certificates are valid, where they are renewed after two thirds of their life.
package struct CertificateLifetime: Sendable, Equatable {
  /// In seconds. The last third of the shortest leaves 40 s, in which a certificate is issued and all its users
  /// reload it. Some of them look only every 10 s.
  package static let range: ClosedRange<Int64> = 120...3650 * 86400
  package static let rangeText = "from 2 minutes to 10 years"
  /// New certificates start this many seconds in the past, for machines whose clocks are behind.
  package static let backdating: Int64 = 300

  package let seconds: Int64

  /// Returns nil outside `range`.
  package init?(_ duration: Duration) {
    seconds = duration.components.seconds
    guard Self.range.contains(seconds) else { return nil }
  }

  /// In seconds since 1970. The backdating is no part of the life, or a short one would be due at once.
  package static func renewalTime(of certificate: Certificate) -> Int64 {
    let validity = certificate.notAfter - certificate.notBefore
    return certificate.notAfter - (validity > backdating ? validity - backdating : validity) / 3
  }

  /// A certificate is also due if the clock has been set back to before its start, or the lifetime was shortened.
  package func isDue(_ certificate: Certificate, now: Int64) -> Bool {
    now >= Self.renewalTime(of: certificate) || now < certificate.notBefore
      || certificate.notAfter > now + seconds + Self.backdating
  }
}
