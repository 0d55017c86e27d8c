internal import KubeObject
internal import WebhookClient

extension WebhookClients {
  private static let retryPauses: [Duration] = [.milliseconds(100), .milliseconds(500), .seconds(1)]

  /// Posts a TokenReview or SubjectAccessReview, and returns the status of the response. Reviews have no side
  /// effects, so a temporary failure is retried. The timeout covers all attempts.
  func status(of review: JSONValue, at endpoint: WebhookEndpoint, timeout: Duration)
    async throws(WebhookError)
    -> JSONValue
  {
    let deadline = ContinuousClock.now + timeout
    var pauses = Self.retryPauses[...]
    var left = timeout
    while true {
      do {
        let response = try await post(endpoint, review, timeout: left, limit: 1 << 20)
        guard response.object != nil else { throw WebhookError("the response is not a \(review.kind)") }
        return response["status"] ?? .null
      } catch {
        let failure = error as? WebhookError ?? WebhookError("\(error)")
        guard failure.isTemporary, let pause = pauses.popFirst(), ContinuousClock.now + pause * 2 < deadline,
          (try? await Task.sleep(for: pause)) != nil
        else { throw failure }
        left = max(deadline - .now, pause)
      }
    }
  }
}

extension WebhookError {
  /// A server that refuses connections is not waited for, so that its failure policy applies at once.
  fileprivate var isTemporary: Bool {
    status.map([429, 500, 504].contains) ?? (cause == .disconnected)
  }

  var isTimeout: Bool { status == 504 || cause == .timeout }
}
