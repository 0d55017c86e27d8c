package import KubeObject

/// What a start does with a role or binding of the bootstrap policy that is there already: what is missing is
/// added, and what an administrator added stays.
package enum PolicyReconciliation {
  package enum Result: Sendable, Equatable {
    case unchanged
    case update(JSONValue)
    /// The binding is of another role, which can't be changed: it is deleted and made anew.
    case recreate(JSONValue)
  }

  private static let autoUpdate = "rbac.authorization.kubernetes.io/autoupdate"

  /// - existing: as stored.
  /// - wanted: as `BootstrapPolicy` has it.
  package static func reconcile(_ existing: JSONValue, with wanted: JSONValue) -> Result {
    if existing.annotations[autoUpdate]?.string == "false" { return .unchanged }
    var merged = existing
    if wanted["roleRef"] != nil {
      guard sameRole(existing, wanted) else { return .recreate(wanted) }
      addSubjects(&merged, wanted)
    } else {
      addRules(&merged, wanted)
      addSelectors(&merged, wanted)
    }
    for (part, members) in [("annotations", wanted.annotations), ("labels", wanted.labels)] {
      for (key, value) in members where existing["metadata"]?[part]?[key] == nil {
        merged.set("metadata", part, key, to: value)
      }
    }
    return merged == existing ? .unchanged : .update(merged)
  }

  private static func sameRole(_ one: JSONValue, _ other: JSONValue) -> Bool {
    ["apiGroup", "kind", "name"].allSatisfy {
      exactly(one.string(at: "roleRef", $0), other.string(at: "roleRef", $0))
    }
  }

  private static func addSubjects(_ binding: inout JSONValue, _ wanted: JSONValue) {
    let fields = ["kind", "apiGroup", "namespace", "name"]
    let there = binding.array(at: "subjects")
    let missing = wanted.array(at: "subjects").filter { subject in
      !there.contains { known in fields.allSatisfy { exactly(known.string(at: $0), subject.string(at: $0)) } }
    }
    if !missing.isEmpty { binding["subjects"] = .array(there + missing) }
  }

  /// Not to a role that gathers its rules.
  private static func addRules(_ role: inout JSONValue, _ wanted: JSONValue) {
    guard wanted["aggregationRule"] == nil else { return }
    let coverage = RuleCoverage(held: PolicyRule.all(of: role), wanted: PolicyRule.all(of: wanted))
    guard !coverage.missing.isEmpty else { return }
    role["rules"] = .array(role.array(at: "rules") + coverage.missing.map(\.json))
  }

  private static func addSelectors(_ role: inout JSONValue, _ wanted: JSONValue) {
    let there = role.array(at: "aggregationRule", "clusterRoleSelectors")
    let missing = wanted.array(at: "aggregationRule", "clusterRoleSelectors").filter { !there.contains($0) }
    if !missing.isEmpty { role.set("aggregationRule", "clusterRoleSelectors", to: .array(there + missing)) }
  }
}
