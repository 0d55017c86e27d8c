package import Admission
internal import Catalog
package import KubeAccess
package import KubeObject
package import KubeSchema

/// A policy can show its parameters in messages, so whoever names them must be allowed to read them.
package struct ParameterAccess: AdmissionPlugin {
  private let source: any ParameterSource
  private let reader: any ObjectReader
  private let authorizer: any Authorizer

  package init(source: any ParameterSource, reader: any ObjectReader, authorizer: any Authorizer) {
    self.source = source
    self.reader = reader
    self.authorizer = authorizer
  }

  package var resources: [GroupResource]? { PolicyResource.allCases.map(\.name) }

  package func validate(_ object: JSONValue?, _ request: AdmissionRequest) async throws(APIStatus) {
    guard let spec = object?["spec"] else { return }
    let policies = PolicyResource(rawValue: request.scope.resource.resource)?.boundPolicies
    let field = policies == nil ? "paramKind" : "paramRef"
    let isUnchanged = [field, "policyName"].allSatisfy { spec[$0] == request.old?.at("spec", $0) }
    guard spec.hasValue(at: field), !isUnchanged else { return }
    let refusal: String?
    if let policies {
      refusal = try await refusalOfBinding(spec, to: policies, request.user)
    } else {
      refusal = try await refusalOfPolicy(spec, request.user)
    }
    guard let refusal else { return }
    throw .invalid(
      kind: request.scope.served.kind.groupKind, name: request.scope.name,
      errors: [.forbidden(FieldPath("spec").child(field), refusal)])
  }

  private func refusalOfPolicy(_ spec: JSONValue, _ user: UserInfo) async throws(APIStatus) -> String? {
    guard let kind = GroupVersionKind(paramKindOf: spec),
      try await !mayRead(kind, RequestAttributes(user: user, verb: "get", namespace: "*", name: "*"))
    else { return nil }
    return
      "user \(goQuoted(user.name)) must have \"get\" permission on all objects of the referenced paramKind "
      + "(kind=\(kind.kind), apiVersion=\(kind.apiVersion))"
  }

  private func refusalOfBinding(
    _ spec: JSONValue, to policies: PolicyResource, _ user: UserInfo
  ) async throws(APIStatus) -> String? {
    let (reference, name) = (ParameterReference(spec.value(at: "paramRef")), spec.string(at: "policyName"))
    let policy = try await reader.object(policies.name, namespace: "", name: name, isNewest: true)
    let kind = policy.flatMap { GroupVersionKind(paramKindOf: $0.value(at: "spec")) }
    let verb = reference.name.isEmpty ? "list" : "get"
    let read = RequestAttributes(user: user, verb: verb, namespace: reference.namespace, name: reference.name)
    guard try await !mayRead(kind, read) else { return nil }
    let lack = "user \(goQuoted(user.name)) does not have \"\(verb)\" permission"
    let rest = "to determine minimum required permissions and \(lack) for all groups, versions and resources"
    if policy == nil { return "unable to get policy \(name) \(rest)" }
    if let kind, source.resource(of: kind) == nil { return "unable to resolve paramKind \(kind) \(rest)" }
    return "\(lack) on the object referenced by paramRef"
  }

  /// What is not known of the resource yet takes the permission for everything that it may turn out to be.
  private func mayRead(_ kind: GroupVersionKind?, _ read: RequestAttributes) async throws(APIStatus) -> Bool {
    var read = read
    read.group = kind?.group ?? "*"
    read.version = kind?.version ?? "*"
    read.resource = kind.flatMap(source.resource)?.name.resource ?? "*"
    guard case .allow = try await authorizer.authorize(read) else { return false }
    return true
  }
}
