internal import KubeAccess
internal import KubeObject
internal import Synchronization
internal import Timing
internal import WebhookClient

/// Authenticates tokens by sending TokenReviews to a webhook. Its responses are cached, and its failures are not.
final class WebhookAuthenticator: TokenAuthenticator {
  private typealias Outcome = Result<TokenIdentity?, CredentialError>

  private struct State {
    /// Refusals have their own cache, so that a flood of bad tokens does not evict the good ones.
    var accepted = ExpiringCache<Digest, Outcome>(capacity: 4096)
    var refused = ExpiringCache<Digest, Outcome>(capacity: 4096)
    /// Requests with the same token share one call.
    var calls: [Digest: Task<Outcome, Never>] = [:]
  }

  /// Anybody can cause a call by sending a new token.
  private static let maxCalls = 256
  private static let timeout = Duration.seconds(30)
  private static let maxCachedBytes = 32 << 10

  private let endpoint: WebhookEndpoint
  private let version: String
  private let ttl: Duration
  private let clients: WebhookClients
  private let state = Mutex(State())

  init(_ endpoint: WebhookEndpoint, version: String, ttl: Duration, clients: WebhookClients) {
    self.endpoint = endpoint
    self.version = version
    self.ttl = ttl
    self.clients = clients
  }

  func identity(
    of token: String, for audiences: [String], now: Timestamp
  ) async throws(CredentialError) -> TokenIdentity? {
    let key = Digest(of: [token] + audiences)
    let (cached, call): (Outcome?, Task<Outcome, Never>?) = state.withLock { state in
      let cached = state.accepted.value(key, now: now.seconds) ?? state.refused.value(key, now: now.seconds)
      if cached == nil, state.calls[key] == nil, state.calls.count < Self.maxCalls {
        state.calls[key] = Task.detached { await self.call(token, audiences, key, now: now.seconds) }
      }
      return (cached, state.calls[key])
    }
    if let cached { return try cached.get() }
    guard let call else {
      throw .unreadable(
        .tooManyRequests("too many tokens are waiting for the authentication webhook", retryAfter: 1))
    }
    return try await call.value.get()
  }

  private func call(_ token: String, _ audiences: [String], _ key: Digest, now: Int64) async -> Outcome {
    defer { state.withLock { $0.calls[key] = nil } }
    var spec: JSONValue = ["token": .string(token)]
    spec.setUnlessEmpty("audiences", audiences)
    let review: JSONValue = [
      "kind": "TokenReview", "apiVersion": .string("authentication.k8s.io/" + version), "metadata": [:],
      "spec": spec, "status": ["user": [:]],
    ]
    let status: JSONValue
    do {
      status = try await clients.status(of: review, at: endpoint, timeout: Self.timeout)
    } catch {
      // An error page may quote the request, and so the token.
      let reason =
        error.status.map { "its response with the status \($0) is not a TokenReview" } ?? error.message
      return .failure(.refused("the authentication webhook failed: " + reason))
    }
    let until = now + ttl.components.seconds
    let outcome = Self.outcome(of: status, token: token, expires: until)
    guard status.encoded().count <= Self.maxCachedBytes else { return outcome }
    state.withLock { state in
      if case .success(_?) = outcome {
        state.accepted.set(key, outcome, now: now, until: until)
      } else if case .success = outcome {
        state.refused.set(key, outcome, now: now, until: until)
      }
    }
    return outcome
  }

  /// A status with an error says that the token could not be checked.
  private static func outcome(of status: JSONValue, token: String, expires: Int64) -> Outcome {
    guard status["authenticated"]?.bool == true else {
      let error = status.string(at: "error").replacing(token, with: "[token]")
      return error.isEmpty ? .success(nil) : .failure(.refused(String(error.prefix(1024))))
    }
    let user = UserInfo(status["user"] ?? .null, nameKey: "username")
    guard !user.name.isEmpty else {
      return .failure(.refused("the authentication webhook returned no username"))
    }
    let audiences = status.strings(at: "audiences")
    return .success(
      TokenIdentity(user: user, audiences: audiences.isEmpty ? nil : audiences, expires: expires))
  }
}
