package import Admission
internal import ComponentMetrics
internal import KubeAccess
package import KubeObject

/// The plugin ValidatingAdmissionWebhook: calls all webhooks at once, and waits for all of them.
package struct ValidatingWebhooks: DynamicAdmission {
  private let webhooks: WebhookSet
  private let caller: WebhookCaller

  package init(_ webhooks: WebhookSet, caller: WebhookCaller) {
    self.webhooks = webhooks
    self.caller = caller
  }

  package var isActive: Bool { webhooks.isActive }

  /// Of several refusals, it throws that of the first webhook in their order.
  package func validate(_ object: JSONValue?, _ request: AdmissionRequest) async throws(APIStatus) {
    if WebhookCaller.isExempt(request) { return }
    var namespace = RequestNamespace(reader: caller.reader)
    var invocations: [WebhookCaller.Invocation] = []
    for webhook in try await webhooks.current() {
      let invocation = try await caller.invocation(
        of: webhook, .validating, object ?? .null, request, &namespace, after: invocations.last)
      if let invocation { invocations.append(invocation) }
    }
    if invocations.isEmpty { return }
    var refusals = [APIStatus?](repeating: nil, count: invocations.count)
    await WebhookTime.measure {
      await withTaskGroup(of: (Int, APIStatus?).self) { group in
        for (index, invocation) in invocations.enumerated() {
          group.addTask { (index, await refusal(invocation, index: index, request)) }
        }
        for await (index, refusal) in group { refusals[index] = refusal }
      }
    }
    for case let refusal? in refusals { throw refusal }
  }

  private func refusal(
    _ invocation: WebhookCaller.Invocation, index: Int, _ request: AdmissionRequest
  ) async -> APIStatus? {
    do {
      if case .failedOpen = try await caller.call(invocation, .validating, request) {
        request.notes?.annotate(
          "failed-open.validating.webhook.admission.k8s.io/round_0_index_\(index)", invocation.webhook.name)
      }
      return nil
    } catch {
      return error
    }
  }
}
