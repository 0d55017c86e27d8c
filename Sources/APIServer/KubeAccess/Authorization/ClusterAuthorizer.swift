package import KubeObject
package import KubeSchema

/// A cluster's authorizers in their order: members of `system:masters` may do everything; then nodes, then
/// roles decide. It decides by what `apply` told it, and asks nobody.
package final class ClusterAuthorizer: Authorizer {
  /// By the names of kube-apiserver's `--authorization-mode`. None of them denies, so their order is of no
  /// consequence.
  package enum Mode: String, Sendable {
    case node = "Node"
    case rbac = "RBAC"
    case alwaysAllow = "AlwaysAllow"
  }

  /// What `apply` is to be told of: each object at start, then each change.
  package static let resources = RBACAuthorizer.resources + NodeAuthorizer.resources

  /// Probes must get their answers before any role is known.
  private static let openPaths: Set<String> = ["/healthz", "/livez", "/readyz"]

  package let nodes = NodeAuthorizer()
  package let roles = RBACAuthorizer()
  let modes: [Mode]

  package init(modes: [Mode] = [.node, .rbac]) { self.modes = modes }

  /// Takes in an object as it is now; nil: it is deleted.
  package func apply(_ resource: GroupResource, namespace: String, name: String, object: JSONValue?) {
    if resource.group == "rbac.authorization.k8s.io" {
      roles.apply(resource, namespace: namespace, name: name, object: object)
    } else {
      nodes.apply(resource, namespace: namespace, name: name, object: object)
    }
  }

  package func authorize(_ attributes: RequestAttributes) async throws(APIStatus) -> Decision {
    decide(attributes)
  }

  package func decide(_ attributes: RequestAttributes) -> Decision {
    if modes.contains(.alwaysAllow) || attributes.user.isMember(of: KnownGroup.masters) { return .allow("") }
    if !attributes.isResource, Self.openPaths.contains(attributes.path) { return .allow("") }
    let asNode = modes.contains(.node) ? nodes.decide(attributes) : .noOpinion("")
    guard case .noOpinion(let reason) = asNode else { return .allow("") }
    guard modes.contains(.rbac) else { return asNode }
    let decision = roles.decide(attributes)
    guard case .noOpinion(let other) = decision else { return decision }
    return .noOpinion(reason.isEmpty || other.isEmpty ? reason + other : reason + "\n" + other)
  }
}
