package import ComponentConfig
package import KubeAccess
package import KubeObject

/// How much of a request is recorded.
package enum AuditLevel: String, CaseIterable, Sendable {
  case none = "None"
  case metadata = "Metadata"
  case request = "Request"
  case requestResponse = "RequestResponse"
}

package enum AuditStage: String, CaseIterable, Sendable {
  case requestReceived = "RequestReceived"
  case responseStarted = "ResponseStarted"
  case responseComplete = "ResponseComplete"
  /// Policies may name it. It never occurs, because a bug ends the process.
  case panic = "Panic"
}

/// The file of `--audit-policy-file`: a Policy of `audit.k8s.io/v1`.
package struct AuditPolicy: Sendable {
  /// What is recorded of one request.
  package struct Verdict: Sendable, Equatable {
    package var level: AuditLevel
    package var omittedStages: [AuditStage]
    package var omitsManagedFields: Bool
  }

  private let rules: [Rule]

  package init(_ document: JSONValue) throws(ConfigurationFieldError) {
    let root = ConfigurationField(value: document)
    try root.allow(["apiVersion", "kind", "metadata", "rules", "omitStages", "omitManagedFields"])
    _ = try root["apiVersion"].required(root["apiVersion"].choice(["audit.k8s.io/v1"]))
    _ = try root["kind"].required(root["kind"].choice(["Policy"]))
    let defaults = try Verdict(level: .none, omittedStages: [], omitsManagedFields: false).overridden(
      by: root)
    rules = try root["rules"].elements().map { rule throws(ConfigurationFieldError) in
      try Rule(rule, defaults)
    }
    guard !rules.isEmpty else { throw root["rules"].failure("must have at least one rule") }
  }

  /// The first rule that matches decides. Returns nil if the request is not recorded.
  package func verdict(for request: RequestAttributes) -> Verdict? {
    let verdict = rules.first { $0.matches(request) }?.verdict
    return verdict?.level == AuditLevel.none ? nil : verdict
  }
}

extension AuditPolicy.Verdict {
  fileprivate func overridden(by field: ConfigurationField) throws(ConfigurationFieldError) -> Self {
    var verdict = self
    for stage in try field["omitStages"].elements() { verdict.omittedStages.append(try stage.value()) }
    verdict.omitsManagedFields = try field["omitManagedFields"].bool() ?? omitsManagedFields
    return verdict
  }
}

private struct Rule {
  let verdict: AuditPolicy.Verdict
  let users: [String]
  let groups: [String]
  let verbs: [String]
  let namespaces: [String]
  let resources: [GroupResources]
  let paths: [String]

  init(_ rule: ConfigurationField, _ defaults: AuditPolicy.Verdict) throws(ConfigurationFieldError) {
    try rule.allow([
      "level", "users", "userGroups", "verbs", "resources", "namespaces", "nonResourceURLs", "omitStages",
      "omitManagedFields",
    ])
    var verdict = try defaults.overridden(by: rule)
    verdict.level = try rule["level"].value()
    self.verdict = verdict
    users = try rule["users"].strings()
    groups = try rule["userGroups"].strings()
    verbs = try rule["verbs"].strings()
    namespaces = try rule["namespaces"].strings()
    resources = try rule["resources"].elements().map(GroupResources.init)
    let urls = rule["nonResourceURLs"]
    paths = try urls.strings()
    guard paths.isEmpty || (resources.isEmpty && namespaces.isEmpty) else {
      throw urls.failure("rules cannot apply to both regular resources and non-resource URLs")
    }
    for path in paths where path != "*" && (!path.hasPrefix("/") || path.dropLast().contains("*")) {
      throw urls.failure("\(goQuoted(path)) must begin with '/', and may have '*' only at its end")
    }
  }

  func matches(_ request: RequestAttributes) -> Bool {
    guard users.admit(request.user.name), verbs.admit(request.verb),
      groups.isEmpty || groups.contains(where: request.user.isMember)
    else { return false }
    if !namespaces.isEmpty || !resources.isEmpty {
      return request.isResource && namespaces.admit(request.namespace)
        && (resources.isEmpty || resources.contains { $0.matches(request) })
    }
    if paths.isEmpty { return true }
    return !request.isResource
      && paths.contains { path in
        path.hasSuffix("*")
          ? request.path.utf8.starts(with: path.utf8.dropLast()) : exactly(path, request.path)
      }
  }
}

private struct GroupResources {
  let group: String
  let resources: [String]
  let names: [String]

  init(_ field: ConfigurationField) throws(ConfigurationFieldError) {
    try field.allow(["group", "resources", "resourceNames"])
    group = try field["group"].string() ?? ""
    resources = try field["resources"].strings()
    names = try field["resourceNames"].strings()
    guard group.isEmpty || group == "*" || NameRules.dnsSubdomain(group).isEmpty else {
      throw field["group"].failure("must be the name of an API group, without a version")
    }
    guard names.isEmpty || !resources.isEmpty else {
      throw field["resourceNames"].failure("using resourceNames requires at least one resource")
    }
  }

  func matches(_ request: RequestAttributes) -> Bool {
    guard group == "*" || exactly(group, request.group), names.admit(request.name) else { return false }
    let (resource, subresource) = (request.resource, request.subresource)
    let forms = subresource.isEmpty ? [resource] : ["\(resource)/\(subresource)", "*/\(subresource)"]
    return (forms + ["*", "\(resource)/*"]).contains(where: resources.admit)
  }
}

extension [String] {
  /// An empty list in a rule restricts nothing.
  fileprivate func admit(_ name: String) -> Bool { isEmpty || contains { exactly($0, name) } }
}

extension ConfigurationField {
  fileprivate func value<Value: CaseIterable & RawRepresentable<String>>() throws(Failure) -> Value {
    try required(choice(Value.allCases.map(\.rawValue)).flatMap(Value.init))
  }
}
