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
    let decision = authorizer.decide(Self.attributes(spec, isSelf ? user : Self.subject(spec)))
    var status: JSONValue = ["allowed": false]
    let why: String
    switch decision {
    case .allow(let reason):
      status["allowed"] = true
      why = reason
    case .deny(let reason):
      status["denied"] = true
      why = reason
    case .noOpinion(let reason): why = reason
    }
    status.setUnlessEmpty("reason", why)
    var response = review
    response["status"] = status
    return response
  }

  private static func subject(_ spec: JSONValue) -> UserInfo {
    var user = UserInfo(
      name: spec.string(at: "user"), uid: spec.string(at: "uid"), groups: spec.strings(at: "groups"))
    for (key, values) in spec["extra"]?.object ?? JSONObject() {
      user.extra[key] = (values.array ?? []).compactMap(\.string)
    }
    return user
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
      name: resource.string(at: "name"), fieldSelector: fieldSelector(resource["fieldSelector"] ?? .null))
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
    let (rules, missing) =
      authorizer.modes.contains(.rbac) ? authorizer.roles.rules(of: user, in: namespace) : ([], [])
    var resources: [JSONValue] = []
    var paths: [JSONValue] = []
    if authorizer.modes.contains(.alwaysAllow) {
      resources.append(["verbs": ["*"], "apiGroups": ["*"], "resources": ["*"]])
      paths.append(["nonResourceURLs": ["*"], "verbs": ["*"]])
    }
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
    let isNode = user.nodeName != nil && authorizer.modes.contains(.node)
    var faults = isNode ? ["node authorizer does not support user rule resolution"] : []
    if !missing.isEmpty { faults.append(aggregated(missing)) }
    var status: JSONValue = [
      "resourceRules": .array(resources), "nonResourceRules": .array(paths), "incomplete": .bool(isNode),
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
