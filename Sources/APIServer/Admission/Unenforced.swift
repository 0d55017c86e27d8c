package import KubeObject
package import KubeSchema

/// Objects that are kept though nothing acts on them yet. Charts bring them along, so refusing them would fail
/// whole installations; but who writes one must not think that it is in force.
package enum Unenforced {
  package static func warnings(_ object: JSONValue, of kind: GroupVersionKind) -> [String] {
    let feature: String? =
      switch kind.kind {
      case "APIService" where object.hasValue(at: "spec", "service"): "aggregated API servers"
      case "Namespace"
      where object.labels["pod-security.kubernetes.io/enforce"] ?? "privileged" != "privileged":
        "Pod Security levels"
      default: nil
      }
    return feature.map { ["\($0) are not supported yet: the object is stored but has no effect"] } ?? []
  }
}
