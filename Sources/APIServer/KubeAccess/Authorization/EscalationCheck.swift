package import KubeObject
internal import KubeSchema

/// Lets nobody give away by roles and bindings what they don't have themselves.
package struct EscalationCheck: Sendable {
  private static let group = "rbac.authorization.k8s.io"

  private let authorizer: ClusterAuthorizer
  private let reader: any ObjectReader

  package init(authorizer: ClusterAuthorizer, reader: any ObjectReader) {
    self.authorizer = authorizer
    self.reader = reader
  }

  /// Looks at a role or binding that is to be stored; objects of other resources pass. Throws 403, or 404 for
  /// a binding to a role that isn't there, unless the user may bind it anyway.
  ///
  /// - old: nil for a creation.
  /// - request: the attributes of the request that writes it.
  package func check(
    _ object: JSONValue, old: JSONValue?, _ request: RequestAttributes
  ) async throws(APIStatus) {
    guard request.group == Self.group, request.subresource.isEmpty,
      !request.user.isMember(of: KnownGroup.masters)
    else { return }
    if let old, Self.sameButForCollection(object, old) { return }
    switch request.resource {
    case "roles", "clusterroles": try await checkRole(object, old, request)
    case "rolebindings", "clusterrolebindings": try await checkBinding(object, request)
    default: return
    }
  }

  /// What the garbage collector changes may always be changed.
  package static func sameButForCollection(_ new: JSONValue, _ old: JSONValue) -> Bool {
    var new = new
    for part in ["ownerReferences", "finalizers", "managedFields"] {
      new["metadata"]?[part] = old["metadata"]?[part]
    }
    return new == old
  }

  private func checkRole(
    _ role: JSONValue, _ old: JSONValue?, _ request: RequestAttributes
  ) async throws(APIStatus) {
    var escalation = request
    (escalation.verb, escalation.version) = ("escalate", "*")
    if case .allow = await authorizer.verdict(on: escalation).decision { return }
    let resource = GroupResource(group: request.group, resource: request.resource)
    try checkRules(PolicyRule.all(of: role), resource, role.name, request)
    let gathers = [role, old ?? .null].contains {
      !$0.array(at: "aggregationRule", "clusterRoleSelectors").isEmpty
    }
    guard gathers, request.resource == "clusterroles" else { return }
    let held = authorizer.roles.rules(of: request.user, in: "").rules
    let coverage = RuleCoverage(held: held, wanted: PolicyRule.everything)
    guard !coverage.isCut, coverage.missing.isEmpty else {
      throw .forbidden(resource, role.name, "must have cluster-admin privileges to use the aggregationRule")
    }
  }

  private func checkBinding(_ binding: JSONValue, _ request: RequestAttributes) async throws(APIStatus) {
    let name = binding.string(at: "roleRef", "name")
    let isOfCluster = binding.string(at: "roleRef", "kind") == "ClusterRole"
    let role = GroupResource(group: Self.group, resource: isOfCluster ? "clusterroles" : "roles")
    let question = RequestAttributes(
      user: request.user, verb: "bind", group: role.group, version: "*", resource: role.resource,
      namespace: request.namespace, name: name)
    if case .allow = await authorizer.verdict(on: question).decision { return }
    let namespace = isOfCluster ? "" : request.namespace
    // The role may have been made a moment ago, by the same manifest.
    guard let object = try await reader.object(role, namespace: namespace, name: name, isNewest: true) else {
      throw .notFound(role, name)
    }
    let resource = GroupResource(group: request.group, resource: request.resource)
    try checkRules(PolicyRule.all(of: object), resource, binding.name, request)
  }

  private func checkRules(
    _ rules: [PolicyRule], _ resource: GroupResource, _ name: String, _ request: RequestAttributes
  ) throws(APIStatus) {
    let held = authorizer.roles.rules(of: request.user, in: request.namespace)
    let coverage = RuleCoverage(held: held.rules, wanted: rules)
    if coverage.isCut, coverage.missing.isEmpty {
      throw .forbidden(resource, name, "its rules expand to too many permissions to check for escalation")
    }
    guard !coverage.missing.isEmpty else { return }
    let lines = Set(coverage.missing.map { ExactText($0.compact) }).sorted().map(\.text)
    var why =
      "user \(goQuoted(request.user.name)) (groups=\(request.user.groups.goList)) is attempting to grant "
    why += "RBAC permissions not currently held:\n" + lines.joined(separator: "\n")
    if !held.missing.isEmpty { why += "; resolution errors: [\(aggregated(held.missing))]" }
    throw .forbidden(resource, name, why)
  }
}
