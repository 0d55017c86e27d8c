package import ComponentConfig
package import KubeAccess
package import Logging
package import MetricTypes
internal import TLS
package import WebhookClient

/// The flags for authorization.
package struct AuthorizationOptions: Sendable {
  /// If it is set, it takes the place of the other options.
  package var configFile = ""
  package var modes: [AuthorizationMode] = [.node, .rbac]
  package var webhook = AuthorizationWebhook()

  package init() {}
}

/// Builds the chain of authorizers from the options, and again when their configuration file changes.
package final class AuthorizationController: Sendable {
  package let authorizer = ClusterAuthorizer(modes: [])
  private let builtInModes: Set<AuthorizationMode>
  private let file: ConfigurationFile<AuthorizationConfiguration>?
  private let clients: WebhookClients
  private let logger: Logger
  private let metrics = AuthorizerMetrics()
  private let failures: RejectionLog

  package init(_ options: AuthorizationOptions, clients: WebhookClients, logger: Logger)
    throws(ConfigurationFieldError)
  {
    self.clients = clients
    self.logger = logger
    failures = RejectionLog("an authorization webhook failed", logger: logger)
    let path = options.configFile
    file =
      path.isEmpty
      ? nil : try ConfigurationFile(path, of: "authorization", parse: AuthorizationConfiguration.init(file:))
    let configuration =
      file?.initial
      ?? AuthorizationConfiguration(
        authorizers: options.modes.map { $0 == .webhook ? .webhook(options.webhook) : .builtIn($0) })
    builtInModes = configuration.builtInModes
    do {
      try apply(configuration)
    } catch {
      throw path.isEmpty ? error : Failure(description: "--authorization-config: \(path): \(error)")
    }
  }

  package var hasAlwaysAllow: Bool { builtInModes.contains(.alwaysAllow) }

  package func run() async { await file?.run(logger: logger, apply: apply) }

  package func writeMetrics(into text: inout MetricText, serverID: String) {
    authorizer.writeMetrics(into: &text)
    metrics.write(into: &text)
    file?.writeMetrics(into: &text, serverID: serverID)
  }

  private func apply(_ configuration: AuthorizationConfiguration) throws(Failure) {
    // Whether anonymous requests are allowed depends on these, and removing one would lock the cluster out.
    guard configuration.builtInModes == builtInModes else {
      throw Failure(description: "authorizers: only webhooks can be added or removed without a restart")
    }
    authorizer.replace(steps: try configuration.authorizers.map(step))
  }

  private func step(_ entry: AuthorizationConfiguration.Entry) throws(Failure) -> AuthorizerStep {
    switch entry {
    case .builtIn(let mode): return AuthorizerStep(mode)
    case .webhook(let settings):
      let endpoint = try WebhookEndpoint(kubeconfig: settings.kubeconfigFile, origin: settings.origin)
      let webhook = WebhookAuthorizer(
        settings, at: endpoint, clients: clients, metrics: metrics, failures: failures)
      return AuthorizerStep(name: settings.name, webhook: webhook)
    }
  }
}

extension WebhookEndpoint {
  /// - origin: the flag or field that names the file.
  init(kubeconfig path: String, origin: String) throws(Failure) {
    do { try self.init(kubeconfig: path) } catch { throw Failure(description: "\(origin): \(error)") }
  }
}
