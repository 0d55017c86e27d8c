internal import ComponentConfig
internal import KubeObject

extension ClaimMapping {
  /// Reads the rules and mappings of one element of `jwt`.
  init(_ field: ConfigurationField) throws(Failure) {
    let mappings = field["claimMappings"]
    try mappings.allow(["username", "groups", "uid", "extra"])
    guard let username = try Self.source(mappings["username"], hasPrefix: true) else {
      throw mappings["username"].failure("needs a claim or an expression")
    }
    self.init(username: username)
    groups = try Self.source(mappings["groups"], hasPrefix: true)
    uid = try Self.source(mappings["uid"], hasPrefix: false)
    extra = try mappings["extra"].mappings(["key", "valueExpression"]) { mapping throws(Failure) in
      (try Self.extraKey(mapping["key"]), try AccessExpression(mapping["valueExpression"], of: .claims))
    }
    try mappings["extra"].requireDistinct("key")
    try readClaimRules(field["claimValidationRules"])
    userRules = try field["userValidationRules"].mappings(["expression", "message"]) { rule throws(Failure) in
      try Rule(rule, of: .user)
    }
    try field["userValidationRules"].requireDistinct("expression")
    // Many issuers let users set any address, and report in this claim whether they have proved it.
    if case .expression(let name) = username, name.selects(claim: "email") {
      let expressions: [AccessExpression] = [name] + extra.map(\.value) + claimRules.map(\.condition)
      guard expressions.contains(where: { $0.selects(claim: "email_verified") }) else {
        throw mappings["username"]["expression"].failure(
          "uses claims.email, so this expression, an extra mapping or a claim validation rule must use "
            + "claims.email_verified")
      }
    }
  }

  private mutating func readClaimRules(_ field: ConfigurationField) throws(Failure) {
    for rule in try field.elements() {
      try rule.allow(["claim", "requiredValue", "expression", "message"])
      if let claim = try rule["claim"].text() {
        try rule["expression"].requireAbsent(with: "claim")
        try rule["message"].requireAbsent(with: "claim")
        requiredClaims.append((claim, try rule["requiredValue"].string() ?? ""))
      } else {
        guard try rule["expression"].text() != nil else {
          throw rule.failure("needs a claim or an expression")
        }
        try rule["requiredValue"].requireAbsent(with: "expression")
        claimRules.append(try Rule(rule, of: .claims))
      }
    }
    try field.requireDistinct("claim")
    try field.requireDistinct("expression")
  }

  private static func source(_ field: ConfigurationField, hasPrefix: Bool) throws(Failure) -> Source? {
    try field.allow(["claim", "expression"] + (hasPrefix ? ["prefix"] : []))
    let prefix = try field["prefix"].string()
    if let claim = try field["claim"].text() {
      try field["expression"].requireAbsent(with: "claim")
      guard prefix != nil || !hasPrefix else {
        throw field["prefix"].failure("is required with a claim; set it to \"\" for no prefix")
      }
      return .claim(claim, prefix: prefix ?? "")
    }
    guard try field["expression"].text() != nil else { return nil }
    guard prefix == nil else { throw field["prefix"].failure("must not be set together with expression") }
    return .expression(try AccessExpression(field["expression"], of: .claims))
  }

  private static func extraKey(_ field: ConfigurationField) throws(Failure) -> String {
    let key = try field.requiredText()
    let domain = String(key.prefix { $0 != "/" })
    let path = key.utf8.dropFirst(domain.utf8.count + 1)
    let allowed = "abcdefghijklmnopqrstuvwxyz0123456789/-._~%!$&'()*+,;=:".utf8
    guard NameRules.dnsSubdomain(domain).isEmpty, !path.isEmpty, path.allSatisfy(allowed.contains) else {
      throw field.failure("must be a domain and a path in lower case, such as example.com/tenant")
    }
    guard ![".k8s.io", ".kubernetes.io"].contains(where: ("." + domain).hasSuffix) else {
      throw field.failure("k8s.io, kubernetes.io and their subdomains are reserved")
    }
    return key
  }
}

extension ClaimMapping.Rule {
  fileprivate init(_ field: ConfigurationField, of variable: AccessExpression.Variable) throws(Failure) {
    condition = try AccessExpression(field["expression"], of: variable, isCondition: true)
    message = try field["message"].string() ?? ""
  }
}
