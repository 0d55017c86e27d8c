/// How long new certificates are valid, where they are renewed after two thirds of their life.
package struct CertificateLifetime: Sendable, Equatable {
  /// In seconds. The last third of the shortest leaves 40 s, in which a certificate is issued and all its users
  /// reload it. Some of them look only every 10 s.
  package static let range: ClosedRange<Int64> = 120...3650 * 86400
  package static let rangeText = "from 2 minutes to 10 years"

  package let seconds: Int64

  /// Returns nil outside `range`.
  package init?(_ duration: Duration) {
    seconds = duration.components.seconds
    guard Self.range.contains(seconds) else { return nil }
  }
}
