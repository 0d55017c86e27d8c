internal import CEL
internal import Host
internal import KubeAccess
internal import KubeObject
internal import MetricTypes
internal import Synchronization
internal import TLS
internal import Timing
internal import WebhookClient

/// Authorizes requests by sending SubjectAccessReviews to a webhook. Its responses are cached, and its failures
/// are not.
final class WebhookAuthorizer: ExternalAuthorizer {
  private let settings: AuthorizationWebhook
  private let endpoint: WebhookEndpoint
  private let clients: WebhookClients
  private let metrics: AuthorizerMetrics
  private let failures: RejectionLog
  /// Its times are milliseconds of the monotonic clock.
  private let cache = Mutex(ExpiringCache<Digest, AuthorizationVerdict>(capacity: 4096))

  init(
    _ settings: AuthorizationWebhook, at endpoint: WebhookEndpoint, clients: WebhookClients,
    metrics: AuthorizerMetrics, failures: RejectionLog
  ) {
    self.settings = settings
    self.endpoint = endpoint
    self.clients = clients
    self.metrics = metrics
    self.failures = failures
  }

  func verdict(on attributes: RequestAttributes) async -> AuthorizationVerdict {
    let spec = ReviewSpec(attributes)
    if let verdict = exclusion(of: spec) { return verdict }
    let key = Digest(of: spec.complete.encoded())
    let start = Clocks.monotonicNanoseconds()
    let now = Int64(start / 1_000_000)
    if let verdict = cache.withLock({ $0.value(key, now: now) }) { return verdict }
    let status: JSONValue
    do {
      let review = spec.review(version: settings.version)
      status = try await clients.status(of: review, at: endpoint, timeout: settings.timeout)
    } catch {
      let result = Task.isCancelled ? "canceled" : error.isTimeout ? "timeout" : "error"
      let labels = record(result, since: start)
      if !settings.deniesOnFailure, !Task.isCancelled { metrics.failOpen[labels].add() }
      return failure(error.message)
    }
    record("success", since: start)
    let verdict = Self.verdict(of: status)
    let ttl = if case .allow = verdict.decision { settings.authorizedTTL } else { settings.unauthorizedTTL }
    if ttl > .zero {
      cache.withLock { $0.set(key, verdict, now: now, until: now + Int64(ttl / .milliseconds(1))) }
    }
    return verdict
  }

  private static func verdict(of status: JSONValue) -> AuthorizationVerdict {
    let reason = String(decoding: status.string(at: "reason").utf8.prefix(2048), as: UTF8.self)
    return switch (status["allowed"]?.bool == true, status["denied"]?.bool == true) {
    case (true, true):
      AuthorizationVerdict(
        .deny(reason), error: "webhook subject access review returned both allow and deny response")
    case (true, false): AuthorizationVerdict(.allow(reason))
    case (false, true): AuthorizationVerdict(.deny(reason))
    case (false, false): AuthorizationVerdict(.noOpinion(reason))
    }
  }

  /// Returns nil if all match conditions hold. One that is false outweighs the errors of others.
  private func exclusion(of spec: ReviewSpec) -> AuthorizationVerdict? {
    guard !settings.matchConditions.isEmpty else { return nil }
    let labels = "name=\"\(settings.name)\",type=\"Webhook\""
    let start = Clocks.monotonicNanoseconds()
    defer { metrics.conditionSeconds.record(labels, since: start) }
    var errors: [String] = []
    for condition in settings.matchConditions {
      do {
        guard try condition.evaluate(CELValue(spec.complete)).bool == false else { continue }
        metrics.exclusions[labels].add()
        return AuthorizationVerdict(.noOpinion(""))
      } catch {
        errors.append("cel evaluation error: expression '\(condition.source)' resulted in error: \(error)")
      }
    }
    guard !errors.isEmpty else { return nil }
    metrics.conditionErrors[labels].add()
    return failure(aggregated(errors))
  }

  private func failure(_ error: String) -> AuthorizationVerdict {
    if !Task.isCancelled { failures.record("\(settings.name): \(error)") }
    return AuthorizationVerdict(
      settings.deniesOnFailure || Task.isCancelled ? .deny("") : .noOpinion(""), error: error)
  }

  @discardableResult
  private func record(_ result: String, since start: UInt64) -> String {
    let labels = "name=\"\(settings.name)\",result=\"\(result)\""
    metrics.calls[labels].add()
    metrics.callSeconds.record(labels, since: start)
    return labels
  }
}
