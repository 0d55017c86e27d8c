import ArgumentParser
import ExternalAccess

/// The flags of `tern apiserver` for one OpenID Connect issuer.
struct OIDCFlags: ParsableArguments {
  @Option(
    help: ArgumentHelp(
      "HTTPS URL of an OpenID Connect issuer whose ID tokens are accepted.", valueName: "url"))
  var oidcIssuerUrl: String?

  @Option(help: ArgumentHelp("Audience that ID tokens must have.", valueName: "id"))
  var oidcClientId: String?

  @Option(
    help: ArgumentHelp("CA bundle that verifies the issuer. By default the system's.", valueName: "file"),
    completion: .file())
  var oidcCaFile: String?

  @Option(help: ArgumentHelp("Claim with the user name. (default: sub)", valueName: "claim"))
  var oidcUsernameClaim: String?

  @Option(
    parsing: .unconditional,
    help: ArgumentHelp(
      "Prefix of user names, or - for none. By default the issuer's URL and #, except for the claim email.",
      valueName: "prefix"))
  var oidcUsernamePrefix: String?

  @Option(help: ArgumentHelp("Claim with the user's groups.", valueName: "claim"))
  var oidcGroupsClaim: String?

  @Option(help: ArgumentHelp("Prefix of the groups.", valueName: "prefix"))
  var oidcGroupsPrefix: String?

  @Option(
    help: ArgumentHelp(
      "Comma-separated algorithms of ID tokens: RS, PS or ES with 256, 384 or 512. (default: RS256)",
      valueName: "names"))
  var oidcSigningAlgs: [String] = []

  @Option(help: ArgumentHelp("Claim that ID tokens must have. May be repeated.", valueName: "claim=value"))
  var oidcRequiredClaim: [String] = []

  /// Returns nil if none of the flags is given.
  func options() throws -> OIDCOptions? {
    let given: [String?] = [
      oidcIssuerUrl, oidcClientId, oidcCaFile, oidcUsernameClaim, oidcUsernamePrefix, oidcGroupsClaim,
      oidcGroupsPrefix, oidcSigningAlgs.first, oidcRequiredClaim.first,
    ]
    guard given.contains(where: { $0 != nil }) else { return nil }
    guard let oidcIssuerUrl, let oidcClientId else {
      throw ValidationError("the --oidc-* options need both --oidc-issuer-url and --oidc-client-id")
    }
    var options = OIDCOptions()
    options.issuerURL = oidcIssuerUrl
    options.clientID = oidcClientId
    options.caFile = oidcCaFile ?? ""
    if let oidcUsernameClaim { options.usernameClaim = oidcUsernameClaim }
    options.usernamePrefix = oidcUsernamePrefix ?? ""
    options.groupsClaim = oidcGroupsClaim ?? ""
    options.groupsPrefix = oidcGroupsPrefix ?? ""
    let algorithms = try oidcSigningAlgs.commaSeparated("--oidc-signing-algs")
    if !algorithms.isEmpty { options.signingAlgorithms = algorithms }
    options.requiredClaims = try oidcRequiredClaim.map { pair in
      let parts = pair.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(
        \.withoutSpaces)
      guard parts.count == 2, !parts[0].isEmpty else {
        throw ValidationError("--oidc-required-claim: expected claim=value, not '\(pair)'")
      }
      return (parts[0], parts[1])
    }
    return options
  }
}
