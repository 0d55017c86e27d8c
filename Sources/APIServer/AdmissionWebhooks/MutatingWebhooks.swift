package import Admission
internal import ComponentMetrics
internal import KubeAccess
package import KubeObject
internal import KubePatch

/// The plugin MutatingAdmissionWebhook: calls the webhooks one after the other, each with the object as those
/// before it left it.
package struct MutatingWebhooks: DynamicAdmission {
  private let webhooks: WebhookSet
  private let caller: WebhookCaller

  package init(_ webhooks: WebhookSet, caller: WebhookCaller) {
    self.webhooks = webhooks
    self.caller = caller
  }

  package var isActive: Bool { webhooks.isActive }

  package func mutate(
    _ object: inout JSONValue, _ request: AdmissionRequest, _ reinvocation: inout Reinvocation
  ) async throws(APIStatus) {
    if WebhookCaller.isExempt(request) { return }
    var namespace = RequestNamespace(reader: caller.reader)
    var previous: WebhookCaller.Invocation?
    for (index, webhook) in try await webhooks.current().enumerated() where reinvocation.allows(webhook.id) {
      guard
        let invocation = try await caller.invocation(
          of: webhook, .mutating, object, request, &namespace, after: previous)
      else { continue }
      previous = invocation
      let audit = MutationAudit(webhook, round: reinvocation.round, index: index, notes: request.notes)
      var isChanged = false
      defer { audit.recordCall(isChanged: isChanged) }
      let outcome = try await WebhookTime.measure { () async throws(APIStatus) in
        try await caller.call(invocation, .mutating, request)
      }
      switch outcome {
      case .failedOpen: audit.recordFailOpen()
      case .allowed(let patch) where !patch.isEmpty:
        let patched = try await Self.apply(patch, invocation, request)
        audit.recordPatch(patch)
        isChanged = patched != object
        (object, previous) = (patched, nil)
      case .allowed: break
      }
      reinvocation.record(webhook.id, ifNeeded: webhook.isReinvokedIfNeeded, changed: isChanged)
    }
  }

  /// A patch that does not apply fails the request, whatever the failure policy is.
  private static func apply(
    _ patch: [JSONValue], _ invocation: WebhookCaller.Invocation, _ request: AdmissionRequest
  ) async throws(APIStatus) -> JSONValue {
    let webhook = "admission webhook \(goQuoted(invocation.webhook.name))"
    guard !invocation.object.isNull else {
      throw .internalError(
        "\(webhook) attempted to modify the object, which is not supported for this operation")
    }
    var patched: JSONValue
    do {
      patched = try JSONPatch.apply(.array(patch), to: invocation.object)
    } catch {
      throw .internalError("\(webhook) returned a patch that cannot be applied: \(error.message)")
    }
    let (before, after) = (
      invocation.object.at("metadata", "managedFields"), patched.at("metadata", "managedFields")
    )
    if after != before, let problem = (after?.array ?? []).compactMap(problem(inManagedFields:)).first {
      patched.updateIfPresent("metadata") { $0["managedFields"] = before }
      request.notes?.warn(
        ".metadata.managedFields was in an invalid state after admission; this could be caused by an outdated "
          + "mutating admission controller; please fix your requests: \(problem)")
    }
    return try await request.accept(patched, from: invocation.version)
  }

  /// Webhooks that were built with old types drop the fields that they do not know.
  private static func problem(inManagedFields entry: JSONValue) -> String? {
    if !["Apply", "Update"].contains(entry.string(at: "operation")) {
      return "operation must be `Apply` or `Update`"
    }
    if entry.apiVersion.isEmpty { return "apiVersion must not be empty" }
    return entry.string(at: "fieldsType") == "FieldsV1" ? nil : "fieldsType must be `FieldsV1`"
  }
}

/// The audit annotations of one call to a mutating webhook.
private struct MutationAudit {
  private let webhook: Webhook
  private let suffix: String
  private let notes: RequestNotes?

  init(_ webhook: Webhook, round: Int, index: Int, notes: RequestNotes?) {
    self.webhook = webhook
    suffix = ".webhook.admission.k8s.io/round_\(round)_index_\(index)"
    self.notes = notes
  }

  func recordCall(isChanged: Bool) { record("mutation", [("mutated", .bool(isChanged))]) }

  func recordPatch(_ patch: [JSONValue]) {
    record("patch", [("patch", .array(patch)), ("patchType", "JSONPatch")])
  }

  func recordFailOpen() { notes?.annotate("failed-open.mutation" + suffix, webhook.name) }

  private func record(_ prefix: String, _ fields: [(String, JSONValue)]) {
    var value: JSONValue = [
      "configuration": .string(webhook.configuration), "webhook": .string(webhook.name),
    ]
    for (name, field) in fields { value[name] = field }
    notes?.annotate(prefix + suffix, String(decoding: value.encoded(), as: UTF8.self))
  }
}
