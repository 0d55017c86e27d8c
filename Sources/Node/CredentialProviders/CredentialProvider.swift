internal import ComponentConfig
internal import KubeObject
internal import PodEnvironment

/// One entry of a `CredentialProviderConfig`: a program that returns logins for registries (KEP-2133).
struct CredentialProvider: Sendable {
  typealias Failure = ConfigurationFieldError

  /// The program is given a token of the pod's service account (KEP-4412).
  struct TokenAttributes: Sendable {
    let audience: String
    /// Logins are cached for one token, and not for all pods of the account.
    let cachesByToken: Bool
    let requiresAccount: Bool
    let requiredAnnotations: [String]
    let optionalAnnotations: [String]
  }

  static let versions = ["v1", "v1beta1", "v1alpha1"]

  let name: String
  let apiVersion: String
  let arguments: [String]
  let environment: [String: String]
  let defaultCacheDuration: Duration
  let token: TokenAttributes?
  /// An empty login for each pattern of `matchImages`, which are matched like the addresses of logins.
  private let patterns: JSONValue

  init(_ field: ConfigurationField) throws(Failure) {
    try field.allow([
      "name", "apiVersion", "matchImages", "defaultCacheDuration", "args", "env", "tokenAttributes",
    ])
    name = try field["name"].required(field["name"].string())
    guard !["", ".", ".."].contains(name), !name.contains("/"), !name.contains(" ") else {
      throw field["name"].failure("must be the name of a file in --image-credential-provider-bin-dir")
    }
    let apiVersions = Self.versions.map { "credentialprovider.kubelet.k8s.io/" + $0 }
    apiVersion = try field["apiVersion"].required(field["apiVersion"].choice(apiVersions))
    var logins: JSONValue = [:]
    for pattern in try field["matchImages"].strings() { logins[pattern] = [:] }
    guard logins != [:] else { throw field["matchImages"].failure("needs at least one pattern") }
    patterns = logins
    let duration = field["defaultCacheDuration"]
    guard let nanoseconds = GoDuration.parse(try duration.required(duration.string())), nanoseconds >= 0
    else {
      throw duration.failure("must be a duration such as 10m or 0s")
    }
    defaultCacheDuration = .nanoseconds(nanoseconds)
    arguments = try field["args"].strings()
    var variables: [String: String] = [:]
    for variable in try field["env"].elements() {
      try variable.allow(["name", "value"])
      variables[try variable["name"].required(variable["name"].string())] =
        try variable["value"].string() ?? ""
    }
    environment = variables
    let attributes = field["tokenAttributes"]
    token = attributes.isPresent ? try TokenAttributes(attributes) : nil
    guard token == nil || apiVersion == apiVersions[0] else {
      throw attributes.failure("needs the apiVersion \(apiVersions[0])")
    }
  }

  func covers(_ image: String) -> Bool { !RegistryKeyring(logins: patterns).credentials(for: image).isEmpty }
}

extension CredentialProvider.TokenAttributes {
  fileprivate init(_ field: ConfigurationField) throws(ConfigurationFieldError) {
    let (required, optional) = (
      "requiredServiceAccountAnnotationKeys", "optionalServiceAccountAnnotationKeys"
    )
    try field.allow(["serviceAccountTokenAudience", "cacheType", "requireServiceAccount", required, optional])
    let name = field["serviceAccountTokenAudience"]
    audience = try name.required(name.string().flatMap { $0.isEmpty ? nil : $0 })
    cachesByToken =
      try field["cacheType"].required(field["cacheType"].choice(["Token", "ServiceAccount"])) == "Token"
    requiresAccount = try field["requireServiceAccount"].required(field["requireServiceAccount"].bool())
    requiredAnnotations = try field[required].strings()
    optionalAnnotations = try field[optional].strings()
    guard requiresAccount || requiredAnnotations.isEmpty else {
      throw field[required].failure("needs requireServiceAccount: true")
    }
    let keys = requiredAnnotations + optionalAnnotations
    guard Set(keys).count == keys.count else { throw field.failure("names an annotation twice") }
  }
}
