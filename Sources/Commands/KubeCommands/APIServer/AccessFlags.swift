import APIServer
import ArgumentParser
import CommandSupport
import ExternalAccess
import KubeAccess

/// The flags of `tern apiserver` for authentication and authorization.
struct AccessFlags: ParsableArguments {
  enum ReviewVersion: String, ExpressibleByArgument, CaseIterable {
    case v1, v1beta1
  }

  @Option(
    help: ArgumentHelp(
      "Allow unauthenticated requests as system:anonymous. On by default; AlwaysAllow turns this flag off.",
      valueName: "true|false"))
  var anonymousAuth: Bool?

  @Option(
    help: ArgumentHelp(
      "AuthenticationConfiguration with JWT issuers and anonymous paths. It is reloaded when it changes.",
      valueName: "file"), completion: .file())
  var authenticationConfig: String?

  @OptionGroup var oidc: OIDCFlags

  @Option(
    help: ArgumentHelp("Kubeconfig of a webhook that authenticates bearer tokens.", valueName: "file"),
    completion: .file())
  var authenticationTokenWebhookConfigFile: String?

  @Option(help: ArgumentHelp("Version of the TokenReviews that the webhook gets.", valueName: "version"))
  var authenticationTokenWebhookVersion = ReviewVersion.v1beta1

  @Option(
    help: ArgumentHelp("Time for which the token webhook's responses are cached.", valueName: "duration"))
  var authenticationTokenWebhookCacheTtl: DurationArgument = 120

  @OptionGroup var requestHeader: RequestHeaderFlags

  @Option(
    help: ArgumentHelp(
      """
      Comma-separated authorizers, in their order: Node, RBAC, Webhook, AlwaysAllow, AlwaysDeny. \
      (default: Node,RBAC)
      """, valueName: "modes"))
  var authorizationMode: String?

  @Option(
    help: ArgumentHelp(
      """
      AuthorizationConfiguration, in place of the other --authorization-* options. It is reloaded when it changes.
      """, valueName: "file"), completion: .file())
  var authorizationConfig: String?

  @Option(
    help: ArgumentHelp("Kubeconfig of the webhook for the mode Webhook.", valueName: "file"),
    completion: .file())
  var authorizationWebhookConfigFile: String?

  @Option(
    help: ArgumentHelp(
      "Version of the SubjectAccessReviews that the webhook gets. (default: v1beta1)", valueName: "version"))
  var authorizationWebhookVersion: ReviewVersion?

  @Option(
    help: ArgumentHelp(
      "Time for which the webhook's permissions are cached. (default: 5m)", valueName: "duration"))
  var authorizationWebhookCacheAuthorizedTtl: DurationArgument?

  @Option(
    help: ArgumentHelp("Time for which its other responses are cached. (default: 30s)", valueName: "duration")
  )
  var authorizationWebhookCacheUnauthorizedTtl: DurationArgument?

  func apply(to options: inout APIServerOptions) throws {
    options.access.requestHeader = try requestHeader.options()
    options.access.authentication = try authentication()
    options.access.authorization = try authorization()
  }

  private func authentication() throws -> AuthenticationOptions {
    var options = AuthenticationOptions()
    options.allowsAnonymous = anonymousAuth
    options.configFile = authenticationConfig ?? ""
    options.oidc = try oidc.options()
    guard options.oidc == nil || options.configFile.isEmpty else {
      throw ValidationError("--authentication-config and the --oidc-* options cannot be combined")
    }
    options.webhookConfigFile = authenticationTokenWebhookConfigFile ?? ""
    options.webhookVersion = authenticationTokenWebhookVersion.rawValue
    options.webhookCacheTTL = authenticationTokenWebhookCacheTtl.duration
    return options
  }

  private func authorization() throws -> AuthorizationOptions {
    var options = AuthorizationOptions()
    options.configFile = authorizationConfig ?? ""
    options.webhook.kubeconfigFile = authorizationWebhookConfigFile ?? ""
    let (authorized, unauthorized) = (
      authorizationWebhookCacheAuthorizedTtl, authorizationWebhookCacheUnauthorizedTtl
    )
    if let version = authorizationWebhookVersion { options.webhook.version = version.rawValue }
    if let authorized { options.webhook.authorizedTTL = authorized.duration }
    if let unauthorized { options.webhook.unauthorizedTTL = unauthorized.duration }
    let others: [Any?] = [
      authorizationMode, authorizationWebhookConfigFile, authorizationWebhookVersion, authorized,
      unauthorized,
    ]
    guard options.configFile.isEmpty || others.allSatisfy({ $0 == nil }) else {
      throw ValidationError(
        "--authorization-config cannot be combined with --authorization-mode or --authorization-webhook-*")
    }
    if let authorizationMode { options.modes = try Self.modes(authorizationMode) }
    guard options.modes.contains(.webhook) != options.webhook.kubeconfigFile.isEmpty else {
      throw ValidationError("--authorization-webhook-config-file and the mode Webhook must be given together")
    }
    return options
  }

  private static func modes(_ names: String) throws -> [AuthorizationMode] {
    let items = names.split(separator: ",", omittingEmptySubsequences: false)
    let modes = items.compactMap { AuthorizationMode(rawValue: String($0)) }
    guard modes.count == items.count else {
      throw ValidationError(
        "--authorization-mode: '\(names)' is not supported; "
          + "valid modes are Node, RBAC, Webhook, AlwaysAllow and AlwaysDeny")
    }
    return modes.enumerated().filter { modes.firstIndex(of: $1) == $0 }.map(\.element)
  }
}
