package import ComponentConfig
internal import KubeAccess
internal import KubeObject
internal import PKI
internal import WebhookClient

/// The content of `--authentication-config` (KEP-3331 and KEP-4633), validated and compiled.
package struct AuthenticationConfiguration: Sendable {
  struct Anonymous: Sendable, Equatable {
    var isEnabled: Bool
    /// If it is empty, all paths allow anonymous requests.
    var paths: [String] = []
  }

  var issuers: [JWTIssuer] = []
  var anonymous: Anonymous?

  /// - accountIssuers: the issuers of service account tokens, which no JWT authenticator may have.
  package init(file bytes: [UInt8], accountIssuers: [String]) throws(ConfigurationFieldError) {
    let root = try ConfigurationField(
      file: bytes, kind: "AuthenticationConfiguration", fields: ["jwt", "anonymous"])
    let fields = ["issuer", "claimValidationRules", "claimMappings", "userValidationRules"]
    issuers = try root["jwt"].mappings(fields, limit: 64) { field throws(Failure) in
      try JWTIssuer(field, accountIssuers: accountIssuers)
    }
    try root["jwt"].requireDistinct("issuer", "url")
    try root["jwt"].requireDistinct("issuer", "discoveryURL")
    if root["anonymous"].isPresent { anonymous = try Self.anonymous(root["anonymous"]) }
  }

  private static func anonymous(_ field: ConfigurationField) throws(Failure) -> Anonymous {
    try field.allow(["enabled", "conditions"])
    let paths = try field["conditions"].mappings(["path"]) { condition throws(Failure) in
      try condition["path"].requiredText()
    }
    let isEnabled = try field["enabled"].bool() ?? false
    guard isEnabled || paths.isEmpty else { throw field["conditions"].failure("needs enabled: true") }
    return Anonymous(isEnabled: isEnabled, paths: paths)
  }
}

/// An OpenID Connect issuer whose ID tokens are accepted.
struct JWTIssuer: Sendable {
  /// Where the issuer's keys come from.
  struct Location: Sendable, Hashable {
    var url: String
    var discoveryURL: String
    /// PEM. If it is empty, the system's CAs are used.
    var caBundle: [UInt8]
  }

  static let allAlgorithms = ["RS", "ES", "PS"].flatMap { [$0 + "256", $0 + "384", $0 + "512"] }

  var location: Location
  /// A token must have one of them.
  var audiences: [String]
  var algorithms = allAlgorithms
  var mapping: ClaimMapping
}

extension JWTIssuer {
  fileprivate init(_ field: ConfigurationField, accountIssuers: [String]) throws(Failure) {
    let issuer = field["issuer"]
    try issuer.allow([
      "url", "discoveryURL", "certificateAuthority", "audiences", "audienceMatchPolicy", "egressSelectorType",
    ])
    guard try issuer["egressSelectorType"].text() == nil else {
      throw issuer["egressSelectorType"].failure("egress selectors are not supported")
    }
    location = try Location(
      url: issuer["url"], discoveryURL: issuer["discoveryURL"], caBundle: issuer["certificateAuthority"],
      accountIssuers: accountIssuers)
    audiences = try issuer["audiences"].elements().map { audience throws(Failure) in
      try audience.requiredText()
    }
    guard !audiences.isEmpty else { throw issuer["audiences"].failure("needs at least one audience") }
    try issuer["audiences"].requireDistinct()
    let policy = issuer["audienceMatchPolicy"]
    if try policy.text() != nil {
      _ = try policy.oneOf(["MatchAny"])
    } else if audiences.count > 1 {
      throw policy.failure("must be MatchAny if there are several audiences")
    }
    mapping = try ClaimMapping(field)
  }
}

extension JWTIssuer.Location {
  init(
    url: ConfigurationField, discoveryURL: ConfigurationField, caBundle: ConfigurationField,
    accountIssuers: [String]
  ) throws(Failure) {
    self.url = try Self.httpsURL(url)
    guard !accountIssuers.has(self.url) else {
      throw url.failure("must differ from --service-account-issuer")
    }
    let base = self.url.hasSuffix("/") ? String(self.url.dropLast()) : self.url
    self.discoveryURL = base + "/.well-known/openid-configuration"
    if try discoveryURL.text() != nil {
      self.discoveryURL = try Self.httpsURL(discoveryURL)
      guard ![base, base + "/"].contains(self.discoveryURL) else {
        throw discoveryURL.failure("must differ from url")
      }
    }
    self.caBundle = Array(try (caBundle.text() ?? "").utf8)
    guard self.caBundle.isEmpty || (try? Certificate.all(pem: self.caBundle)) != nil else {
      throw caBundle.failure("must contain certificates in PEM")
    }
  }

  private static func httpsURL(_ field: ConfigurationField) throws(Failure) -> String {
    let url = try field.requiredText()
    let isPlain = url.utf8.allSatisfy { $0 > 0x20 && !"?#".utf8.contains($0) }
    guard url.hasPrefix("https://"), isPlain, (try? WebhookEndpoint(url: url)) != nil else {
      throw field.failure("must be an https URL without spaces, user, query or fragment")
    }
    return url
  }
}
