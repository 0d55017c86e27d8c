package import KubeObject

/// Answers questions about access: the kinds of authorization.k8s.io, and `SelfSubjectReview`. Each takes the
/// object that was posted, checked by the rules of its kind, and gives it back with its status.
package struct AccessReviews: Sendable {
  private let authorizer: ClusterAuthorizer

  package init(authorizer: ClusterAuthorizer) { self.authorizer = authorizer }

  /// A SubjectAccessReview, LocalSubjectAccessReview or SelfSubjectAccessReview: may they do that?
  ///
  /// - user: who asks, and of whom the third kind is.
  package func access(_ review: JSONValue, by user: UserInfo) async -> JSONValue {
    let spec = review["spec"] ?? .null
    let isSelf = review.kind == "SelfSubjectAccessReview"
    let verdict = await authorizer.verdict(
      on: Self.attributes(spec, isSelf ? user : UserInfo(spec, nameKey: "user")))
    var status: JSONValue = ["allowed": false]
    let why: String
    switch verdict.decision {
    case .allow(let reason):
      status["allowed"] = true
      why = reason
    case .deny(let reason):
      status["denied"] = true
      why = reason
    case .noOpinion(let reason): why = reason
    }
    status.setUnlessEmpty("reason", why)
    status.setUnlessEmpty("evaluationError", verdict.error ?? "")
    var response = review
    response["status"] = status
    return response
  }

  private static func attributes(_ spec: JSONValue, _ user: UserInfo) -> RequestAttributes {
    guard let resource = spec["resourceAttributes"], !resource.isNull else {
      let other = spec["nonResourceAttributes"] ?? .null
      return RequestAttributes(
        user: user, verb: other.string(at: "verb"), isResource: false, path: other.string(at: "path"))
    }
    let version = resource.string(at: "version")
    return RequestAttributes(
      user: user, verb: resource.string(at: "verb"), group: resource.string(at: "group"),
      version: version.isEmpty ? "*" : version, resource: resource.string(at: "resource"),
      subresource: resource.string(at: "subresource"), namespace: resource.string(at: "namespace"),
      name: resource.string(at: "name"), fieldSelector: fieldSelector(resource["fieldSelector"] ?? .null),
      labelSelector: labelSelector(resource["labelSelector"] ?? .null))
  }

  /// A requirement that is invalid is left out, which can only widen the request.
  private static func labelSelector(_ selector: JSONValue) -> String {
    let raw = selector.string(at: "rawSelector")
    guard raw.isEmpty else { return raw }
    let valid: [String] = selector.array(at: "requirements").compactMap { json in
      // A key or value with punctuation in it would read as something else.
      guard let wanted = try? LabelSelector(["matchExpressions": [json]]),
        let parsed = try? LabelSelector.parse(wanted.text), parsed.requirements.count == 1,
        Set(parsed.requirements[0].values) == Set(wanted.requirements[0].values)
      else { return nil }
      return wanted.text
    }
    return valid.joined(separator: ",")
  }

  /// A selector that can't be read narrows nothing down, and so allows nothing more.
  private static func fieldSelector(_ selector: JSONValue) -> FieldSelector {
    let raw = selector.string(at: "rawSelector")
    if !raw.isEmpty { return (try? FieldSelector.parse(raw)) ?? .everything }
    return FieldSelector(
      requirements: selector.array(at: "requirements").compactMap { requirement in
        let values = requirement.strings(at: "values")
        let comparison = requirement.string(at: "operator")
        guard values.count == 1, ["In", "NotIn"].contains(comparison) else { return nil }
        return FieldSelector.Requirement(
          requirement.string(at: "key"), isNegated: comparison == "NotIn", values[0])
      })
  }

  /// A SelfSubjectRulesReview: all that the user may do in a namespace. Throws 400 without one.
  package func rules(_ review: JSONValue, of user: UserInfo) throws(APIStatus) -> JSONValue {
    let namespace = review.string(at: "spec", "namespace")
    guard !namespace.isEmpty else { throw .badRequest("no namespace on request") }
    var rules: [PolicyRule] = []
    var faults: [String] = []
    var isIncomplete = false
    for step in authorizer.steps {
      switch step.mode {
      case .alwaysAllow: rules += PolicyRule.everything
      case .rbac:
        let (granted, missing) = authorizer.roles.rules(of: user, in: namespace)
        rules += granted
        if !missing.isEmpty { faults.append(aggregated(missing)) }
      case .node where user.nodeName != nil, .webhook:
        isIncomplete = true
        faults.append("\(step.mode.rawValue.lowercased()) authorizer does not support user rule resolution")
      case .node, .alwaysDeny: break
      }
    }
    var resources: [JSONValue] = []
    var paths: [JSONValue] = []
    for rule in rules {
      if !rule.resources.isEmpty {
        var part = rule
        part.paths = []
        resources.append(part.json)
      }
      if !rule.paths.isEmpty {
        paths.append([
          "nonResourceURLs": .strings(rule.paths.map(\.text)), "verbs": .strings(rule.verbs.map(\.text)),
        ])
      }
    }
    var status: JSONValue = [
      "resourceRules": .array(resources), "nonResourceRules": .array(paths),
      "incomplete": .bool(isIncomplete),
    ]
    if !faults.isEmpty { status["evaluationError"] = .string(aggregated(faults)) }
    return [
      "kind": "SelfSubjectRulesReview", "apiVersion": .string(review.apiVersion), "metadata": [:],
      "spec": [:], "status": status,
    ]
  }

  /// A SelfSubjectReview: who the server takes the user for.
  package static func identity(_ review: JSONValue, of user: UserInfo, now: Timestamp) -> JSONValue {
    [
      "kind": "SelfSubjectReview", "apiVersion": .string(review.apiVersion),
      "metadata": ["creationTimestamp": .string(now.text)], "status": ["userInfo": user.json],
    ]
  }
}
