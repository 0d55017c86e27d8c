/// The policies of one kind, and their bindings, by name.
struct PolicySet<Rules: PolicyRules>: Sendable {
  struct Bound: Sendable {
    let policy: AdmissionPolicy<Rules>
    let bindings: [PolicyBinding]
  }

  var policies: [String: AdmissionPolicy<Rules>] = [:]
  var bindings: [String: PolicyBinding] = [:]

  /// The policies that are in force, in the order of their names, and then of their bindings' names.
  var bound: [Bound] {
    let byPolicy = Dictionary(grouping: bindings.values.sorted { $0.name < $1.name }, by: \.policyName)
    return byPolicy.sorted { $0.key < $1.key }.compactMap { name, bindings in
      policies[name].map { Bound(policy: $0, bindings: bindings) }
    }
  }
}
