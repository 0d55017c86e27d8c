internal import ConfigurationMetrics
internal import KubeAccess
internal import KubeObject
internal import Logging
internal import Synchronization
internal import WebhookClient

/// The current keys of an issuer, found by OpenID Connect Discovery 1.0. They stay in use while it is down.
///
/// Invariant: at most one fetch is under way.
final class IssuerKeys: Sendable {
  struct Status: Sendable {
    /// The hash of the key set, or nil before the first success.
    var hash: String?
    /// Why the last fetch failed.
    var failure: String?
    /// The time of the last fetch in seconds since 1970, by result.
    var times: [String: Double] = [:]
  }

  private struct State {
    var keys = KeySet()
    var schedule = KeySchedule()
    var status = Status()
    var fetch: Task<Void, Never>?
  }

  private static let timeout = Duration.seconds(10)
  private static let responseLimit = 1 << 20

  let location: JWTIssuer.Location
  private let clients: WebhookClients
  private let logger: Logger
  private let state = Mutex(State())

  init(_ location: JWTIssuer.Location, clients: WebhookClients, logger: Logger) {
    self.location = location
    self.clients = clients
    self.logger = logger
  }

  var status: Status { state.withLock { $0.status } }

  func verify(_ token: IDToken) async throws(CredentialError) {
    if state.withLock({ $0.keys }).hasSigned(token) { return }
    await fetch { $0.fetchTime(forTokenAt: .now) }?.value
    if state.withLock({ $0.keys }).hasSigned(token) { return }
    // The cause is in the log. It may quote the issuer's response, which is not for every client to see.
    let cause = status.failure == nil ? "" : ", and the issuer's keys cannot be fetched"
    throw .oidc("verify token: failed to verify id token signature" + cause)
  }

  /// Returns the fetch that is under way, if there is one.
  @discardableResult
  func refreshIfDue() -> Task<Void, Never>? { fetch { $0.isDue(at: .now) ? .now : nil } }

  /// Ends a fetch that is under way.
  func stop() async {
    let task = state.withLock { $0.fetch }
    task?.cancel()
    await task?.value
  }

  private func fetch(at time: (KeySchedule) -> ContinuousClock.Instant?) -> Task<Void, Never>? {
    state.withLock { state in
      guard state.fetch == nil, let start = time(state.schedule) else { return state.fetch }
      state.fetch = Task.detached {
        try? await Task.sleep(until: start)
        do throws(WebhookError) {
          self.finish(.success(try await self.download()))
        } catch {
          self.finish(.failure(error))
        }
      }
      return state.fetch
    }
  }

  private func finish(_ result: Result<(keys: KeySet, hash: String), WebhookError>) {
    let (before, after) = state.withLock { state in
      let before = state.status.failure
      switch result {
      case .success(let fetched):
        (state.keys, state.status.hash, state.status.failure) = (fetched.keys, fetched.hash, nil)
      case .failure(let error): state.status.failure = error.message
      }
      let succeeded = state.status.failure == nil
      state.status.times[succeeded ? "success" : "failure"] = unixSeconds()
      state.schedule.last = (.now, succeeded)
      state.fetch = nil
      return (before, state.status.failure)
    }
    guard before != after, !Task.isCancelled else { return }
    if let after {
      logger.error(
        "cannot fetch an issuer's keys", metadata: ["issuer": "\(location.url)", "error": "\(after)"])
    } else {
      logger.notice("fetched an issuer's keys again", metadata: ["issuer": "\(location.url)"])
    }
  }

  private func download() async throws(WebhookError) -> (keys: KeySet, hash: String) {
    let discovery = try await get(location.discoveryURL)
    let issuer = discovery.string(at: "issuer")
    guard exactly(issuer, location.url) else {
      throw WebhookError("\(location.discoveryURL) names the issuer \(goQuoted(String(issuer.prefix(256))))")
    }
    let url = discovery.string(at: "jwks_uri")
    guard url.hasPrefix("https://") else {
      throw WebhookError("\(location.discoveryURL) has no https jwks_uri")
    }
    let document = try await get(url)
    guard let keys = KeySet(document) else { throw WebhookError("the jwks_uri does not return a key set") }
    return (keys, hashLabel(document.encoded()))
  }

  private func get(_ url: String) async throws(WebhookError) -> JSONValue {
    let endpoint = try WebhookEndpoint(url: url, caBundle: location.caBundle)
    do {
      return try await clients.get(endpoint, timeout: Self.timeout, limit: Self.responseLimit)
    } catch {
      throw error.status == nil ? error : WebhookError("Get \(goQuoted(url)): \(error)")
    }
  }
}
