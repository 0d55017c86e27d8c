internal import CEL
internal import KubeAccess
internal import KubeObject

/// Decides whether the claims of a verified token are acceptable, and which user they stand for.
struct ClaimMapping: Sendable {
  enum Source: Sendable {
    case claim(String, prefix: String)
    case expression(AccessExpression)
  }

  struct Rule: Sendable {
    let condition: AccessExpression
    let message: String
  }

  var username: Source
  var groups: Source?
  var uid: Source?
  var extra: [(key: String, value: AccessExpression)] = []
  var requiredClaims: [(name: String, value: String)] = []
  var claimRules: [Rule] = []
  var userRules: [Rule] = []

  func user(of claims: JSONValue) throws(CredentialError) -> UserInfo {
    var user = UserInfo(name: try name(claims), groups: try groups(claims))
    if let uid { user.uid = try Self.text(uid, "uid", claims) }
    if let id = claims["jti"]?.string, !id.isEmpty { user.extra[KnownExtra.credential] = ["JTI=" + id] }
    for (key, expression) in extra {
      let values = try Self.texts(expression, "extra", claims)
      if !values.isEmpty { user.extra[key] = values }
    }
    for (name, wanted) in requiredClaims {
      guard let value = claims[name] else { throw .oidc("required claim \(name) not present in ID token") }
      guard let text = value.string, exactly(text, wanted) else {
        throw .oidc("required claim \(name) value does not match")
      }
    }
    try Self.check(claimRules, "claim validation expression", claims)
    let defaults: JSONObject = ["uid": "", "groups": [], "extra": [:]]
    var variable = user.json
    for (key, value) in defaults where variable[key] == nil { variable[key] = value }
    try Self.check(userRules, "user info validation rule", variable)
    return user
  }

  private func name(_ claims: JSONValue) throws(CredentialError) -> String {
    let name = try Self.text(username, "username", claims)
    // All users without the claim's value would be one user, whose name is the prefix.
    guard !name.isEmpty else { throw .oidc("the username is empty") }
    guard case .claim(let claim, let prefix) = username else { return name }
    if claim == "email", let verified = claims["email_verified"], verified.bool != true {
      throw .oidc("email not verified")
    }
    return prefix + name
  }

  private func groups(_ claims: JSONValue) throws(CredentialError) -> [String] {
    switch groups {
    case nil: return []
    case .expression(let expression): return try Self.texts(expression, "group", claims)
    case .claim(let claim, let prefix):
      guard let value = claims[claim] else {
        // Leaving the groups out could evade an authorizer that denies one of them.
        guard let source = claims["_claim_names"]?[claim]?.string,
          claims["_claim_sources"]?[source]?["endpoint"] != nil
        else { return [] }
        throw .oidc("the groups claim \(goQuoted(claim)) is a distributed claim, which is not supported")
      }
      guard let names = value.stringOrStrings else {
        throw .oidc("parse groups claim \(goQuoted(claim)): it is neither a string nor a list of strings")
      }
      return names.map { prefix + $0 }
    }
  }

  private static func text(_ source: Source, _ what: String, _ claims: JSONValue) throws(CredentialError)
    -> String
  {
    switch source {
    case .claim(let claim, _):
      guard let text = claims[claim]?.string else {
        throw .oidc("the \(what) claim \(goQuoted(claim)) is missing or is not a string")
      }
      return text
    case .expression(let expression):
      guard let text = try evaluate(expression, "\(what) claim expression", claims).string else {
        throw .oidc("the \(what) claim expression must return a string")
      }
      return text
    }
  }

  /// Empty strings and null stand for no value.
  private static func texts(
    _ expression: AccessExpression, _ what: String, _ claims: JSONValue
  ) throws(CredentialError) -> [String] {
    let value = try evaluate(expression, "\(what) claim expression", claims)
    if value.isNull { return [] }
    let elements = value.list.flatMap { try? $0.elements() } ?? [value]
    let texts = elements.compactMap(\.string)
    guard texts.count == elements.count else {
      throw .oidc("the \(what) claim expression must return a string or a list of strings")
    }
    return texts.filter { !$0.isEmpty }
  }

  private static func check(_ rules: [Rule], _ what: String, _ variable: JSONValue) throws(CredentialError) {
    for rule in rules where try evaluate(rule.condition, what, variable).bool != true {
      throw .oidc(
        "error evaluating \(what): validation expression '\(rule.condition.source)' failed: \(rule.message)")
    }
  }

  private static func evaluate(
    _ expression: AccessExpression, _ what: String, _ variable: JSONValue
  ) throws(CredentialError) -> CELValue {
    do {
      return try expression.evaluate(json: variable)
    } catch {
      throw .oidc("error evaluating \(what): expression '\(expression.source)' resulted in error: \(error)")
    }
  }
}

extension CredentialError {
  static func oidc(_ reason: String) -> CredentialError { .refused("oidc: " + reason) }
}

extension JSONValue {
  /// The strings of a claim that is one string, a list of strings, or null.
  var stringOrStrings: [String]? {
    let elements = isNull ? [] : array ?? [self]
    let texts = elements.compactMap(\.string)
    return texts.count == elements.count ? texts : nil
  }
}
