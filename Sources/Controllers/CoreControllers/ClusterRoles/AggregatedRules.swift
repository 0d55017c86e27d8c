internal import KubeObject

/// The rules of a ClusterRole that is made of others.
enum AggregatedRules {
  /// Those of all roles that one of its selectors picks, each once, in the order of the roles' names; nil for
  /// a role that isn't made of others, or has a selector that is none.
  static func rules(of role: JSONValue, among roles: [JSONValue]) -> [JSONValue]? {
    guard let selectors = role.at("aggregationRule", "clusterRoleSelectors")?.array else { return nil }
    let others = roles.filter { !exactly($0.name, role.name) }.sorted { $0.key < $1.key }
    var rules: [JSONValue] = []
    for value in selectors {
      guard let selector = try? LabelSelector(value) else { return nil }
      for other in others {
        let labels = other.labels
        guard selector.matches({ labels[$0]?.string }) else { continue }
        for rule in other["rules"]?.array ?? [] where !rules.contains(rule) { rules.append(rule) }
      }
    }
    return rules
  }
}
