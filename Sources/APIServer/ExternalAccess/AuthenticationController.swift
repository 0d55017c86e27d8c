package import ComponentConfig
internal import ConfigurationMetrics
internal import Host
package import KubeAccess
package import Logging
package import MetricTypes
internal import Synchronization
package import WebhookClient

/// The flags for anonymous requests and for tokens that other systems issue.
package struct AuthenticationOptions: Sendable {
  /// `--anonymous-auth`, or nil if it was not given.
  package var allowsAnonymous: Bool?
  package var configFile = ""
  /// It is not used if there is a configuration file.
  package var oidc: OIDCOptions?
  package var webhookConfigFile = ""
  package var webhookVersion = "v1beta1"
  package var webhookCacheTTL = Duration.seconds(120)

  package init() {}
}

/// Builds the external token authenticators from the options, and keeps them and their issuers' keys current.
package final class AuthenticationController: Sendable {
  private let file: ConfigurationFile<AuthenticationConfiguration>?
  private let webhook: WebhookAuthenticator?
  private let jwt: Mutex<JWTAuthenticator>
  private let clients: WebhookClients
  private let logger: Logger

  package init(
    _ options: AuthenticationOptions, accountIssuers: [String], clients: WebhookClients, logger: Logger
  ) throws(ConfigurationFieldError) {
    let file = try Self.file(options, accountIssuers)
    let issuers = if let file { file.initial.issuers } else { try Self.issuers(options.oidc, accountIssuers) }
    webhook = try Self.webhook(options, clients)
    self.file = file
    self.clients = clients
    self.logger = logger
    let latency = LabelledMetric(
      histogram: "apiserver_authentication_jwt_authenticator_latency_seconds",
      "Duration of verifying tokens that were not cached, by issuer and result.",
      milliseconds: [1, 5, 10, 25, 50, 100, 250, 500, 1000, 2500, 5000, 10000])
    jwt = Mutex(
      JWTAuthenticator(
        issuers: issuers.map { ($0, IssuerKeys($0.location, clients: clients, logger: logger)) },
        latency: latency))
  }

  /// What the configuration file says about anonymous requests, if anything.
  package var anonymous: (isEnabled: Bool, paths: [String])? {
    file?.initial.anonymous.map { ($0.isEnabled, $0.paths) }
  }

  package var authenticators: [any TokenAuthenticator] {
    let issuers: any TokenAuthenticator = jwt.withLock { $0 }
    return webhook.map { [issuers, $0] } ?? [issuers]
  }

  /// Runs until the task is cancelled, and gives `authenticator` each new configuration.
  package func run(updating authenticator: Authenticator) async {
    guard file != nil || !keys.isEmpty else { return }
    async let reloading: Void? = file?.run(logger: logger) { configuration throws(Failure) in
      try await apply(configuration)
      authenticator.reload(external: authenticators)
    }
    while !Task.isCancelled {
      for issuer in keys { issuer.refreshIfDue() }
      try? await Task.sleep(for: .seconds(1))
    }
    await reloading
    for issuer in keys { await issuer.stop() }
  }

  package func writeMetrics(into text: inout MetricText, serverID: String) {
    let server = serverLabel(serverID)
    jwt.withLock { $0 }.writeMetrics(into: &text, server: server)
    file?.writeMetrics(into: &text, serverID: serverID)
  }

  private var keys: [IssuerKeys] { jwt.withLock { $0.issuers.map(\.keys) } }

  /// New issuers must deliver their keys first, so that a wrong URL or CA does not replace one that works.
  private func apply(_ configuration: AuthenticationConfiguration) async throws(Failure) {
    guard configuration.anonymous == file?.initial.anonymous else {
      throw Failure(description: "anonymous: cannot be changed without a restart")
    }
    let known = keys
    let issuers = configuration.issuers.map { issuer in
      let keys = known.first { $0.location == issuer.location }
      return (settings: issuer, keys: keys ?? IssuerKeys(issuer.location, clients: clients, logger: logger))
    }
    let added = issuers.map(\.keys).enumerated().filter { _, keys in !known.contains { $0 === keys } }
    let fetches = added.compactMap { $1.refreshIfDue() }
    await withTaskCancellationHandler {
      for fetch in fetches { await fetch.value }
    } onCancel: {
      for fetch in fetches { fetch.cancel() }
    }
    for (index, keys) in added {
      if let failure = keys.status.failure { throw Failure(description: "jwt[\(index)].issuer: \(failure)") }
    }
    jwt.withLock { $0 = JWTAuthenticator(issuers: issuers, latency: $0.latency) }
  }

  private static func file(_ options: AuthenticationOptions, _ accountIssuers: [String]) throws(Failure)
    -> ConfigurationFile<AuthenticationConfiguration>?
  {
    guard !options.configFile.isEmpty else { return nil }
    return try ConfigurationFile(options.configFile, of: "authentication") { bytes throws(Failure) in
      let configuration = try AuthenticationConfiguration(file: bytes, accountIssuers: accountIssuers)
      guard configuration.anonymous == nil || options.allowsAnonymous == nil else {
        throw Failure(description: "anonymous: must not be set together with --anonymous-auth")
      }
      return configuration
    }
  }

  private static func issuers(_ options: OIDCOptions?, _ accountIssuers: [String]) throws(Failure)
    -> [JWTIssuer]
  {
    guard let options else { return [] }
    let caBundle: [UInt8]?
    do {
      caBundle = options.caFile.isEmpty ? nil : try SmallFile.read(options.caFile)
    } catch {
      throw Failure(description: "--oidc-ca-file: \(error)")
    }
    return [try options.issuer(caBundle: caBundle, accountIssuers: accountIssuers)]
  }

  private static func webhook(_ options: AuthenticationOptions, _ clients: WebhookClients) throws(Failure)
    -> WebhookAuthenticator?
  {
    guard !options.webhookConfigFile.isEmpty else { return nil }
    let endpoint = try WebhookEndpoint(
      kubeconfig: options.webhookConfigFile, origin: "--authentication-token-webhook-config-file")
    return WebhookAuthenticator(
      endpoint, version: options.webhookVersion, ttl: options.webhookCacheTTL, clients: clients)
  }
}
