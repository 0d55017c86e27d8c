internal import Admission
internal import AdmissionExpressions
internal import Catalog
package import KubeAccess
internal import KubeObject
internal import KubeSchema
package import WebhookClient

/// The raw values are the label `type` of upstream's metrics.
enum WebhookPhase: String, Sendable {
  case mutating = "admit"
  case validating
}

/// Decides whether a webhook applies to a request, calls it, and applies its failure policy.
package struct WebhookCaller: Sendable {
  /// A webhook that applies, and what it is sent.
  struct Invocation: Sendable {
    let webhook: Webhook
    let version: AdmissionVersion
    /// In `version`. It is null for a deletion.
    let object: JSONValue
    let old: JSONValue
  }

  enum Outcome {
    case allowed(patch: [JSONValue])
    case failedOpen
  }

  /// Room for a patch as large as the largest request, in base64.
  private static let responseLimit = 8 << 20

  package let metrics = WebhookMetrics()
  let reader: any ObjectReader
  private let clients: WebhookClients
  private let authorizer: any Authorizer
  private let makeUID: @Sendable () -> String
  private let onFailure: @Sendable (String) -> Void

  /// - onFailure: gets the message of each call that fails, for the log.
  package init(
    clients: WebhookClients, reader: any ObjectReader, authorizer: any Authorizer,
    makeUID: @escaping @Sendable () -> String, onFailure: @escaping @Sendable (String) -> Void
  ) {
    self.clients = clients
    self.reader = reader
    self.authorizer = authorizer
    self.makeUID = makeUID
    self.onFailure = onFailure
  }

  /// No webhook sees the objects that configure admission, so that a broken one can always be removed.
  static func isExempt(_ request: AdmissionRequest) -> Bool {
    request.scope.served.name.group == "admissionregistration.k8s.io"
  }

  /// Returns nil if the rules, the selectors or the match conditions exclude the request.
  /// - previous: an invocation with the same object. It saves a conversion, which may call a webhook itself.
  func invocation(
    of webhook: Webhook, _ phase: WebhookPhase, _ object: JSONValue, _ request: AdmissionRequest,
    _ namespace: inout RequestNamespace, after previous: Invocation?
  ) async throws(APIStatus) -> Invocation? {
    guard let version = try await webhook.resources.match(object, request, &namespace) else { return nil }
    // What already has the version is not converted.
    let known = previous?.version.kind == version.kind ? previous : nil
    let old = try await request.convert(known?.old ?? request.old ?? .null, to: version)
    let invocation = Invocation(
      webhook: webhook, version: version,
      object: try await request.convert(known?.object ?? object, to: version),
      old: old)
    if webhook.conditions.isEmpty { return invocation }
    let inputs = ExpressionInputs(
      object: object.isNull ? nil : invocation.object, oldObject: request.old == nil ? nil : invocation.old,
      attributes: request.attributes,
      request: { request.review(in: version) })
    let labels = WebhookMetrics.Labels(name: webhook.name, phase: phase, operation: request.operation)
    let start = ContinuousClock.now
    let verdict = await webhook.conditions.evaluate(inputs, authorizer: authorizer)
    metrics.recordConditions(labels, duration: .now - start)
    switch verdict {
    case .matches: return invocation
    case .excluded: break
    case .failed(let message):
      metrics.recordConditionError(labels)
      guard webhook.failsOpen else { throw .forbidden(request.scope.resource, request.scope.name, message) }
    }
    metrics.recordExclusion(labels)
    return nil
  }

  /// Throws the webhook's denial, or its failure unless that is to be ignored.
  func call(
    _ invocation: Invocation, _ phase: WebhookPhase, _ request: AdmissionRequest
  ) async throws(APIStatus) -> Outcome {
    let webhook = invocation.webhook
    let labels = WebhookMetrics.Labels(name: webhook.name, phase: phase, operation: request.operation)
    let start = ContinuousClock.now
    if request.isDryRun, !webhook.supportsDryRun {
      metrics.recordCall(labels, code: 0, rejection: .internalError, duration: .zero)
      throw .badRequest("admission webhook \(goQuoted(webhook.name)) does not support dry run")
    }
    let response: AdmissionReview.Response
    do {
      response = try await exchange(invocation, phase, request)
    } catch {
      // A client that has given up must not get its write past a webhook that fails open.
      if Task.isCancelled { throw .timeout("request did not complete within requested timeout") }
      let message = "failed calling webhook \(goQuoted(webhook.name)): \(error.message)"
      // The body of a response may quote the object, which may be a Secret.
      onFailure(
        error.status.map { "webhook \(goQuoted(webhook.name)) gave a bad response, status \($0)" } ?? message)
      metrics.recordCall(
        labels, code: error.status ?? 503, rejection: webhook.failsOpen ? nil : .callFailed,
        duration: .now - start)
      guard webhook.failsOpen else { throw .internalError(message) }
      metrics.recordFailOpen(labels)
      return .failedOpen
    }
    for (key, value) in response.auditAnnotations { request.notes?.annotate("\(webhook.name)/\(key)", value) }
    for warning in response.warnings where !warning.isEmpty { request.notes?.warn(warning) }
    metrics.recordCall(
      labels, code: response.denial?.code ?? 200, rejection: response.denial == nil ? nil : .denied,
      duration: .now - start)
    if let denial = response.denial { throw denial }
    return .allowed(patch: response.patch)
  }

  private func exchange(
    _ invocation: Invocation, _ phase: WebhookPhase, _ request: AdmissionRequest
  ) async throws(WebhookError) -> AdmissionReview.Response {
    let webhook = invocation.webhook
    guard let version = webhook.reviewVersion else {
      throw WebhookError("webhook does not accept known AdmissionReview versions (v1, v1beta1)")
    }
    let review = AdmissionReview(version: version, uid: makeUID())
    var sent = request.review(in: invocation.version)
    sent["object"] = invocation.object
    sent["oldObject"] = invocation.old
    let post: HeartbeatCalls.Post = { [clients, body = review.body(sent)] check async throws(WebhookError) in
      try await clients.post(
        webhook.endpoint.get(), body, timeout: webhook.timeout, limit: Self.responseLimit, check: check)
    }
    let received: JSONValue
    do throws(WebhookError) {
      received = try await webhook.failsOpen && request.isHeartbeat ? webhook.heartbeats.run(post) : post(nil)
    } catch {
      throw WebhookError("failed to call webhook: \(error.message)", status: error.status)
    }
    return try review.read(received, from: webhook.name, phase: phase)
  }
}
