internal import KubeObject
internal import KubeTypes

/// Tells apart the service account tokens of one pod.
struct TokenKey: Hashable, Sendable {
  let audience: String
  let expirationSeconds: Int

  init(_ source: ServiceAccountTokenProjection) {
    audience = source.audience
    expirationSeconds = source.expirationSeconds ?? 3600
  }

  /// The token is bound to the pod, and ends with it.
  func request(for pod: Pod) -> TokenRequest {
    var request = TokenRequest()
    if !audience.isEmpty { request.spec.audiences = [audience] }
    request.spec.expirationSeconds = expirationSeconds
    request.spec.boundObjectRef = .with {
      $0.apiVersion = "v1"
      $0.kind = "Pod"
      $0.name = pod.name
      $0.uid = pod.uid
    }
    return request
  }
}

struct IssuedToken: Equatable, Sendable {
  let text: String
  /// On the monotonic clock: after 80% of the token's life, and after a day at the latest.
  let renewAt: Duration
  /// The same moment on the wall clock, in seconds since 1970.
  private let renewalTime: Int64

  init(_ status: TokenRequestStatus, for key: TokenKey, now: Timestamp, uptime: Duration) {
    text = status.token
    // The server may shorten the life. The bounds limit the harm of a node's clock that is wrong.
    let granted = status.expirationTimestamp.map { $0.seconds - now.seconds } ?? .max
    let life = max(min(granted, Int64(key.expirationSeconds)), 30)
    let age = min(life / 5 * 4, 24 * 3600)
    renewAt = uptime + .seconds(age)
    renewalTime = now.seconds + age
  }

  /// Zero once the token is due. Both clocks count: the monotonic one stands still while the machine is suspended,
  /// and the wall clock may be set back.
  func timeUntilRenewal(now: Timestamp, uptime: Duration) -> Duration {
    max(min(renewAt - uptime, .seconds(renewalTime - now.seconds)), .zero)
  }
}
