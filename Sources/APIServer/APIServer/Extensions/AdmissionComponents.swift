package import Admission
internal import AdmissionWebhooks
internal import Catalog
internal import KubeAccess
internal import KubeSchema
internal import Logging
internal import MetricTypes
internal import PKI
internal import TLS

/// Which admission plugins run, and how they are configured.
package struct AdmissionOptions: Sendable {
  package var disabledPlugins = AdmissionChain.Extensions().disabled
  package var configuration = AdmissionConfiguration()
  package var endpoint: ControlPlaneEndpoint?
}

/// The admission chain of a server.
final class AdmissionComponents: ServerExtension {
  let steps: any AdmissionSteps
  /// The extensions that this one has made, which the server runs too.
  let parts: [any ServerExtension]
  private let caller: WebhookCaller
  private let webhooks: [(informer: ResourceInformer, set: WebhookSet)]
  /// Nil if NodeRestriction is disabled.
  private let nodes: (informer: ResourceInformer, addresses: NodeAddresses)?

  init(_ context: ServerContext, access: AccessComponents) throws {
    let options = context.options.admission
    func source(_ resource: String, _ plugin: AdmissionPluginName) throws -> (ResourceInformer, WebhookSet) {
      let credentials = try options.configuration.kubeconfigs[plugin].map(
        WebhookCredentials.init(kubeconfig:))
      return (
        context.informer(GroupResource(group: "admissionregistration.k8s.io", resource: resource)),
        WebhookSet(credentials: credentials ?? WebhookCredentials())
      )
    }
    webhooks = [
      try source("mutatingwebhookconfigurations", .mutatingAdmissionWebhook),
      try source("validatingwebhookconfigurations", .validatingAdmissionWebhook),
    ]
    let failures = RejectionLog("an admission webhook failed", logger: context.logger)
    caller = WebhookCaller(
      clients: context.webhooks, reader: context.reader, authorizer: access.authorizer,
      makeUID: SecureRandom.uuid, onFailure: { failures.record($0) })

    var extensions = AdmissionChain.Extensions()
    extensions.disabled = options.disabledPlugins
    extensions.endpoint = options.endpoint
    nodes =
      extensions.disabled.contains(.nodeRestriction)
      ? nil : (context.informer(GroupResource(group: "", resource: "nodes")), extensions.nodes)
    extensions.mutatingWebhooks = MutatingWebhooks(webhooks[0].set, caller: caller)
    extensions.validatingWebhooks = ValidatingWebhooks(webhooks[1].set, caller: caller)
    extensions.equivalents = { [handlers = context.handlers] in handlers.current.catalog.equivalents(of: $0) }
    extensions.catchUp = context.informerProgress.wait
    let policies = try PolicyComponents(
      context, access: access, podSecurity: options.configuration.podSecurity)
    policies.install(into: &extensions)
    parts = [policies]

    var tolerationSeconds = DefaultTolerationSeconds()
    tolerationSeconds.notReady = context.options.notReadyTolerationSeconds
    tolerationSeconds.unreachable = context.options.unreachableTolerationSeconds
    steps = AdmissionChain(
      reader: context.reader, quotas: StoredQuotas(handlers: context.handlers), authorizer: access.authorizer,
      random: BufferedRandom.number, tolerationSeconds: tolerationSeconds, extensions: extensions)
  }

  func run() async {
    await withDiscardingTaskGroup { group in
      for (informer, set) in webhooks {
        group.addTask { [self] in
          await informer.run { _, name, object in
            if set.update(name, object) { caller.metrics.keep(only: webhooks.map(\.set)) }
          } onSync: {
            set.markSynced()
          }
        }
      }
      if let (informer, addresses) = nodes {
        group.addTask { await informer.run({ addresses.update($1, $2) }, onSync: addresses.markSynced) }
      }
    }
  }

  func writeMetrics(into text: inout MetricText) { caller.metrics.write(into: &text) }
}
