package import KubeObject

/// Cluster roles that gather the rules of others, by the labels of these.
package enum RoleAggregation {
  /// The rules that a role is to have; nil for one that gathers none, or that has just these.
  ///
  /// A role may gather one that gathers others: after a change this is to be asked again until nothing
  /// changes.
  package static func rules(of role: JSONValue, among roles: [JSONValue]) -> [JSONValue]? {
    guard let rule = role["aggregationRule"], !rule.isNull else { return nil }
    let sorted = roles.filter { !exactly($0.name, role.name) }
      .sorted { ExactText($0.name) < ExactText($1.name) }
    var known: Set<PolicyRule> = []
    var rules: [PolicyRule] = []
    for item in rule.items("clusterRoleSelectors") {
      guard let selector = try? LabelSelector(item) else { continue }
      for other in sorted {
        let labels = other.labels
        guard selector.matches({ labels[$0]?.string }) else { continue }
        for rule in PolicyRule.all(of: other) where known.insert(rule).inserted { rules.append(rule) }
      }
    }
    return rules == PolicyRule.all(of: role) ? nil : rules.map(\.json)
  }
}
