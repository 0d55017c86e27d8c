internal import ComponentConfig
internal import KubeObject

/// The `--oidc-*` flags, which describe one issuer.
package struct OIDCOptions: Sendable {
  package var issuerURL = ""
  package var clientID = ""
  package var caFile = ""
  package var usernameClaim = "sub"
  /// If it is empty, the issuer's URL is the prefix, except for the claim `email`. "-" stands for none.
  package var usernamePrefix = ""
  package var groupsClaim = ""
  package var groupsPrefix = ""
  package var signingAlgorithms = ["RS256"]
  package var requiredClaims: [(name: String, value: String)] = []

  package init() {}

  /// - caBundle: the content of `caFile`, or nil without one.
  func issuer(caBundle: [UInt8]?, accountIssuers: [String]) throws(Failure) -> JWTIssuer {
    func flag(_ name: String, _ value: String) -> ConfigurationField {
      ConfigurationField(value: .string(value), path: "--oidc-" + name)
    }
    let ca = flag("ca-file", String(decoding: caBundle ?? [], as: UTF8.self))
    guard caBundle != [] else { throw ca.failure("\(caFile) is empty") }
    let location = try JWTIssuer.Location(
      url: flag("issuer-url", issuerURL), discoveryURL: ConfigurationField(value: .null), caBundle: ca,
      accountIssuers: accountIssuers)
    var prefix = usernamePrefix == "-" ? "" : usernamePrefix
    if usernamePrefix.isEmpty, usernameClaim != "email" { prefix = issuerURL + "#" }
    var mapping = ClaimMapping(
      username: .claim(try flag("username-claim", usernameClaim).requiredText(), prefix: prefix))
    if !groupsClaim.isEmpty { mapping.groups = .claim(groupsClaim, prefix: groupsPrefix) }
    mapping.requiredClaims = requiredClaims
    for algorithm in signingAlgorithms {
      _ = try flag("signing-algs", algorithm).oneOf(JWTIssuer.allAlgorithms)
    }
    return JWTIssuer(
      location: location, audiences: [try flag("client-id", clientID).requiredText()],
      algorithms: signingAlgorithms, mapping: mapping)
  }
}
