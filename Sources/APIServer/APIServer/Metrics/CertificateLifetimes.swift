internal import ComponentMetrics
internal import KubeAccess
internal import MetricTypes
internal import PKI
internal import Sharding

/// How long the client certificate of each request stays valid.
///
/// Unlike in kube-apiserver, only certificates that were accepted count, so a stranger cannot raise an alert.
final class CertificateLifetimes: Sendable {
  private struct State {
    /// By the last bytes of the certificate, which belong to its signature.
    var expiries: [UInt64: Int64] = [:]
    var remaining = Distribution(bounds: [
      0, 1800, 3600, 7200, 21_600, 43_200, 86_400, 172_800, 345_600, 604_800, 2_592_000, 7_776_000,
      15_552_000,
      31_104_000,
    ])
  }

  private static let maxKnown = 16_384

  private let state = PerThread(State())

  /// `leaf` is the DER that the connection of a request by `user` has shown.
  func record(_ leaf: [UInt8], of user: UserInfo, now: Int64) {
    let key = leaf.suffix(8).reduce(UInt64(0)) { $0 << 8 | UInt64($1) }
    let isKnown = state.withOwn { state in
      guard let expiry = state.expiries[key], expiry >= now else { return false }
      state.remaining.record(Double(expiry - now))
      return true
    }
    // A request with a refused certificate can still be authenticated by its token.
    guard !isKnown, user.extra[KnownExtra.credential]?.first?.hasPrefix("X509SHA256=") == true,
      let expiry = (try? Certificate(der: leaf))?.notAfter
    else { return }
    state.withOwn { state in
      if state.expiries.count >= Self.maxKnown { state.expiries = [:] }
      state.expiries[key] = expiry
      state.remaining.record(Double(expiry - now))
    }
  }

  func write(into text: inout MetricText) {
    let name = "apiserver_client_certificate_expiration_seconds"
    text.family(name, .histogram, "Remaining lifetime of the client certificate of each request.")
    state.merged { $0.remaining.add($1.remaining) }.remaining.write(name, into: &text)
  }
}
