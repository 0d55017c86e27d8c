internal import ConfigurationMetrics
internal import Host
internal import KubeAccess
internal import KubeObject
internal import MetricTypes

/// Authenticates the ID tokens of the configured issuers.
struct JWTAuthenticator: TokenAuthenticator {
  let issuers: [(settings: JWTIssuer, keys: IssuerKeys)]
  let latency: LabelledMetric<Histogram>

  func identity(
    of text: String, for audiences: [String], now: Timestamp
  ) async throws(CredentialError) -> TokenIdentity? {
    guard !issuers.isEmpty, let token = IDToken(text) else { return nil }
    let url = token.issuer
    guard let issuer = issuers.first(where: { exactly($0.settings.location.url, url) }) else { return nil }
    let start = Clocks.monotonicNanoseconds()
    var result = "failure"
    defer { latency.record("jwt_issuer_hash=\"\(hashLabel(url.utf8))\",result=\"\(result)\"", since: start) }
    try token.checkHeader(for: issuer.settings)
    try await issuer.keys.verify(token)
    let identity = try token.identity(by: issuer.settings, now: now)
    result = "success"
    return identity
  }

  func writeMetrics(into text: inout MetricText, server: String) {
    guard !issuers.isEmpty else { return }
    latency.write(into: &text)
    let statuses = issuers.map { (issuer: hashLabel($0.keys.location.url.utf8), status: $0.keys.status) }
    let time = "apiserver_authentication_jwt_authenticator_jwks_fetch_last_timestamp_seconds"
    text.family(time, .gauge, "Time of the last fetch of an issuer's keys, by result.")
    for (issuer, status) in statuses {
      for (result, seconds) in status.times.sorted(by: { $0.key < $1.key }) {
        text.sample(time, "\(server),jwt_issuer_hash=\"\(issuer)\",result=\"\(result)\"", seconds)
      }
    }
    let info = "apiserver_authentication_jwt_authenticator_jwks_fetch_last_key_set_info"
    text.family(info, .gauge, "Hash of an issuer's keys.")
    for (issuer, status) in statuses {
      if let hash = status.hash {
        text.sample(info, "\(server),hash=\"\(hash)\",jwt_issuer_hash=\"\(issuer)\"", 1)
      }
    }
  }
}
