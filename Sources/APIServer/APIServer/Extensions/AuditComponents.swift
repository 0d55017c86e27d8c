package import Audit
internal import ComponentConfig
internal import Host
internal import MetricTypes
internal import WebhookClient

/// What is audited, and where the events go.
package struct AuditOptions: Sendable {
  /// Without a policy nothing is audited.
  package var policyFile: String?
  package var log: (file: AuditLog.Options, backend: AuditBackend.Options)?
  package var webhook: (kubeconfig: String, initialBackoff: Duration, backend: AuditBackend.Options)?
}

/// The audit log.
final class AuditComponents: ServerExtension {
  let auditor: Auditor?

  init(_ context: ServerContext) throws {
    let (options, logger) = (context.options.audit, context.logger)
    guard let path = options.policyFile else {
      auditor = nil
      return
    }
    let policy: AuditPolicy
    do {
      policy = try AuditPolicy(ConfigurationField(file: SmallFile.read(path)).value)
    } catch {
      throw CommandFailure("invalid --audit-policy-file \(path): \(error)", status: .configuration)
    }
    var backends: [AuditBackend] = []
    if let (kubeconfig, initialBackoff, backend) = options.webhook {
      do throws(WebhookError) {
        let endpoint = try WebhookEndpoint(kubeconfig: kubeconfig)
        let sink = AuditWebhook(endpoint, clients: context.webhooks, initialBackoff: initialBackoff)
        backends.append(AuditBackend(name: "webhook", sink: sink, backend, logger: logger))
      } catch {
        throw CommandFailure("invalid --audit-webhook-config-file: \(error)", status: .configuration)
      }
    }
    if let (file, backend) = options.log {
      let sink = try AuditLog(file, now: SystemClock.now, logger: logger)
      backends.insert(AuditBackend(name: "log", sink: sink, backend, logger: logger), at: 0)
    }
    auditor = backends.isEmpty ? nil : Auditor(policy, backends: backends, now: SystemClock.now)
  }

  func shutDown() async { await auditor?.shutDown() }

  func writeMetrics(into text: inout MetricText) { auditor?.writeMetrics(into: &text) }
}
