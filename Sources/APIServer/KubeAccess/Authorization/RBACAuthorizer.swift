package import KubeObject
package import KubeSchema
internal import Sharding

/// Allows what roles allow that are bound to the user or to one of its groups (rbac.authorization.k8s.io). It
/// knows the roles and bindings that `apply` told it of.
package final class RBACAuthorizer: Authorizer {
  package static let resources = ["clusterroles", "clusterrolebindings", "roles", "rolebindings"].map {
    GroupResource(group: "rbac.authorization.k8s.io", resource: $0)
  }

  private let index = Published(RBACIndex())

  package init() {}

  /// Takes in a role or binding as it is now; nil: it is deleted. Other resources are passed over.
  package func apply(_ resource: GroupResource, namespace: String, name: String, object: JSONValue?) {
    guard resource.group == "rbac.authorization.k8s.io" else { return }
    let key = RBACIndex.Key(namespace: ExactText(namespace), name: ExactText(name))
    switch resource.resource {
    case "clusterroles", "roles":
      let rules = object.map(PolicyRule.all)
      index.update { $0.setRole(key, rules) }
    case "clusterrolebindings", "rolebindings":
      let content = object.map { RBACIndex.BindingContent($0, namespace: namespace) }
      index.update { $0.setBinding(key, content) }
    default: return
    }
  }

  package func authorize(_ attributes: RequestAttributes) async throws(APIStatus) -> Decision {
    decide(attributes)
  }

  package func decide(_ attributes: RequestAttributes) -> Decision {
    let question = RuleQuestion(attributes)
    return index.read { $0.decide(question, attributes.user, attributes.namespace) }
  }

  /// All rules that a user has in a namespace, those of the whole cluster among them; an empty namespace:
  /// only those.
  func rules(of user: UserInfo, in namespace: String) -> (rules: [PolicyRule], missing: [String]) {
    index.read { $0.rules(of: user, in: namespace) }
  }
}
