package import ComponentConfig
internal import KubeAccess
internal import KubeObject

/// The content of `--authorization-config` (KEP-3221), validated and compiled.
package struct AuthorizationConfiguration: Sendable {
  enum Entry: Sendable {
    case builtIn(AuthorizationMode)
    case webhook(AuthorizationWebhook)
  }

  let authorizers: [Entry]

  init(authorizers: [Entry]) { self.authorizers = authorizers }

  package init(file bytes: [UInt8]) throws(ConfigurationFieldError) {
    let root = try ConfigurationField(
      file: bytes, kind: "AuthorizationConfiguration", fields: ["authorizers"])
    let list = root["authorizers"]
    authorizers = try list.mappings(["type", "name", "webhook"], Self.entry)
    guard !authorizers.isEmpty else { throw list.failure("needs at least one authorizer") }
    try list.requireDistinct("name")
  }

  var builtInModes: Set<AuthorizationMode> {
    Set(authorizers.compactMap { if case .builtIn(let mode) = $0 { mode } else { nil } })
  }

  private static func entry(_ field: ConfigurationField) throws(Failure) -> Entry {
    let type = try field["type"].oneOf(AuthorizationMode.allCases.map(\.rawValue))
    if let mode = AuthorizationMode(rawValue: type), mode != .webhook {
      _ = try field["name"].oneOf([type.lowercased()])
      guard !field["webhook"].isPresent else { throw field["webhook"].failure("needs the type Webhook") }
      return .builtIn(mode)
    }
    let name = try field["name"].requiredText()
    if let problem = NameRules.dnsSubdomain(name).first { throw field["name"].failure(problem) }
    guard field["webhook"].isPresent else { throw field["webhook"].failure("is required") }
    return .webhook(try AuthorizationWebhook(field["webhook"], name: name))
  }
}

/// The settings of an authorization webhook. The defaults are those of the `--authorization-webhook-*` flags.
package struct AuthorizationWebhook: Sendable {
  package var kubeconfigFile = ""
  /// The version of the SubjectAccessReviews that it gets.
  package var version = "v1beta1"
  /// How long responses are cached.
  package var authorizedTTL = Duration.seconds(300)
  package var unauthorizedTTL = Duration.seconds(30)
  var name = "default"
  /// The flag or field that names the kubeconfig file, for errors.
  var origin = "--authorization-webhook-config-file"
  var timeout = Duration.seconds(30)
  var deniesOnFailure = false
  var matchConditions: [AccessExpression] = []

  package init() {}

  fileprivate init(_ field: ConfigurationField, name: String) throws(Failure) {
    try field.allow([
      "timeout", "authorizedTTL", "cacheAuthorizedRequests", "unauthorizedTTL", "cacheUnauthorizedRequests",
      "subjectAccessReviewVersion", "matchConditionSubjectAccessReviewVersion", "failurePolicy",
      "connectionInfo",
      "matchConditions",
    ])
    self.name = name
    timeout = try field["timeout"].required(field["timeout"].duration())
    guard timeout <= .seconds(30) else { throw field["timeout"].failure("must be at most 30s") }
    authorizedTTL = try Self.ttl(field["authorizedTTL"], field["cacheAuthorizedRequests"]) ?? authorizedTTL
    unauthorizedTTL =
      try Self.ttl(field["unauthorizedTTL"], field["cacheUnauthorizedRequests"]) ?? unauthorizedTTL
    version = try field["subjectAccessReviewVersion"].oneOf(["v1", "v1beta1"])
    deniesOnFailure = try field["failurePolicy"].oneOf(["NoOpinion", "Deny"]) == "Deny"
    let connection = field["connectionInfo"]
    try connection.allow(["type", "kubeConfigFile"])
    _ = try connection["type"].oneOf(["KubeConfigFile"])
    let file = connection["kubeConfigFile"]
    (kubeconfigFile, origin) = (try file.requiredText(), file.path)
    guard kubeconfigFile.hasPrefix("/") else { throw file.failure("must be an absolute path") }
    matchConditions = try field["matchConditions"].mappings(["expression"], limit: 64) {
      item throws(Failure) in
      try AccessExpression(item["expression"], of: .request, isCondition: true)
    }
    try field["matchConditions"].requireDistinct("expression")
    let conditionVersion = field["matchConditionSubjectAccessReviewVersion"]
    if try conditionVersion.text() != nil || !matchConditions.isEmpty {
      _ = try conditionVersion.oneOf(["v1"])
    }
  }

  /// Returns nil for the default, which a TTL of zero also stands for.
  private static func ttl(_ ttl: ConfigurationField, _ isCached: ConfigurationField) throws(Failure)
    -> Duration?
  {
    let duration = ttl.value.string.flatMap(GoDuration.parse) == 0 ? nil : try ttl.duration()
    return try isCached.bool() == false ? .zero : duration
  }
}
