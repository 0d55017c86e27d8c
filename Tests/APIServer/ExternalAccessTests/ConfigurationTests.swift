import ComponentConfig
import Testing

@testable import ExternalAccess

@Suite("Configuration files of authentication and authorization")
struct ConfigurationTests {
  static let authentication = """
    apiVersion: apiserver.config.k8s.io/v1
    kind: AuthenticationConfiguration
    jwt:
    - issuer: {url: "https://a", audiences: [x]}
      claimValidationRules: [{claim: hd}]
      claimMappings: {username: {claim: sub, prefix: ""}, extra: [{key: a.io/b, valueExpression: claims.b}]}
      userValidationRules: [{expression: user.uid == ''}]
    anonymous: {enabled: true, conditions: [{path: /livez}]}
    """

  static let authorization = """
    apiVersion: apiserver.config.k8s.io/v1beta1
    kind: AuthorizationConfiguration
    authorizers:
    - {type: RBAC, name: rbac}
    - type: Webhook
      name: hook
      webhook:
        timeout: 3s
        authorizedTTL: 0s
        cacheUnauthorizedRequests: false
        failurePolicy: Deny
        subjectAccessReviewVersion: v1
        matchConditionSubjectAccessReviewVersion: v1
        matchConditions: [{expression: has(request.user)}]
        connectionInfo: {type: KubeConfigFile, kubeConfigFile: /hook}
    """

  /// Each line has a part of the valid file, its replacement, and how the error begins.
  private func check(_ table: String, of valid: String, _ parse: ([UInt8]) throws -> Void) throws {
    try parse(Array(valid.utf8))
    for line in table.split(separator: "\n") {
      let parts = line.split(separator: " | ")
      var message = "accepted"
      do { try parse(Array(valid.replacing(parts[0], with: parts[1]).utf8)) } catch { message = "\(error)" }
      #expect(message.hasPrefix(parts[2]), "\(line)")
    }
  }

  @Test("an error in the authentication file names its field")
  func authenticationErrors() throws {
    let table = """
      AuthenticationC | AuthorizationC | kind: must be AuthenticationConfiguration
      io/v1 | io/v2 | apiVersion: must be
      audiences: | audience: | jwt[0].issuer.audience: unknown field
      https://a | http://a | jwt[0].issuer.url: must be an https URL
      https://a | https://a/?b | jwt[0].issuer.url: must be an https URL
      https://a | https://u@a | jwt[0].issuer.url: must be an https URL
      https://a | https://own | jwt[0].issuer.url: must differ from --service-account-issuer
      [x] | [] | jwt[0].issuer.audiences: needs
      [x] | [x, x] | jwt[0].issuer.audiences[1]: "x" is a duplicate
      [x] | [x, z] | jwt[0].issuer.audienceMatchPolicy: must be MatchAny
      [x] | [x], discoveryURL: "https://a/" | jwt[0].issuer.discoveryURL: must differ
      [x] | [x], certificateAuthority: /ca.crt | jwt[0].issuer.certificateAuthority: must contain
      [x] | [x], egressSelectorType: cluster | jwt[0].issuer.egressSelectorType:
      {claim: hd} | {claim: hd, message: m} | jwt[0].claimValidationRules[0].message: must not
      {claim: hd} | {expression: claims.hd} | jwt[0].claimValidationRules[0].expression: must evaluate to bool
      {claim: hd} | {} | jwt[0].claimValidationRules[0]: needs
      sub, prefix: "" | sub | jwt[0].claimMappings.username.prefix: is required
      claim: sub | expression: claims.sub | jwt[0].claimMappings.username.prefix: must not
      claim: sub, prefix: "" | expression: claims.email | jwt[0].claimMappings.username.expression: uses claims.email
      claim: sub, prefix: "" | expression: "has(claims.email_verified) ? claims.email : ''" | accepted
      a.io/b | b | jwt[0].claimMappings.extra[0].key: must be a domain
      a.io/b | x.k8s.io/b | jwt[0].claimMappings.extra[0].key: k8s.io
      user.uid | user.id | jwt[0].userValidationRules[0].expression: compilation failed
      enabled: true | enabled: false | anonymous.conditions: needs
      enabled: true | enabled: false, enabled: true | line 8: key "enabled" already set
      """
    try check(table, of: Self.authentication) {
      _ = try AuthenticationConfiguration(file: $0, accountIssuers: ["https://own"])
    }
  }

  @Test("an error in the authorization file names its field")
  func authorizationErrors() throws {
    let table = """
      type: RBAC | type: ABAC | authorizers[0].type: must be Node or RBAC
      name: rbac | name: roles | authorizers[0].name: must be rbac
      name: hook | name: rbac | authorizers[1].name: "rbac" is a duplicate
      name: hook | name: A"B | authorizers[1].name: a lowercase RFC 1123
      3s | 31s | authorizers[1].webhook.timeout: must be at most 30s
      3s | 3 | authorizers[1].webhook.timeout: must be a positive duration
      0s | -1s | authorizers[1].webhook.authorizedTTL: must be
      Deny | Ignore | authorizers[1].webhook.failurePolicy: must be NoOpinion or Deny
      ConditionSubjectAccessReviewVersion: v1 | ConditionSubjectAccessReviewVersion: "" | authorizers[1].webhook.matchC
      request.user | request.name | authorizers[1].webhook.matchConditions[0].expression: compilation failed
      /hook | hook | authorizers[1].webhook.connectionInfo.kubeConfigFile: must be an absolute path
      """
    try check(table, of: Self.authorization) { _ = try AuthorizationConfiguration(file: $0) }
  }

  @Test("a TTL of zero is the default, and only the cache's switch turns it off")
  func ttls() throws {
    let configuration = try AuthorizationConfiguration(file: Array(Self.authorization.utf8))
    var ttls: [Duration] = []
    for case .webhook(let webhook) in configuration.authorizers {
      ttls += [webhook.authorizedTTL, webhook.unauthorizedTTL]
    }
    let expected: [Duration] = [.seconds(300), .zero]
    #expect(ttls == expected)
  }
}
