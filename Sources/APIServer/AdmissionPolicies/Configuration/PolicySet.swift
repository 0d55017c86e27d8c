internal import Primitives

/// The policies of one kind, and their bindings, by name.
struct PolicySet<Rules: PolicyRules>: Sendable {
  struct Bound: Sendable {
    let policy: AdmissionPolicy<Rules>
    let bindings: [PolicyBinding]
  }

  private(set) var policies: [String: AdmissionPolicy<Rules>] = [:]
  /// The policies that are in force, in the order of their names, and then of their bindings' names.
  private(set) var bound: [Bound] = []
  /// By the name of their policy, which need not exist. Each list is sorted and not empty.
  private var bindings: [String: [PolicyBinding]] = [:]
  /// By the name of the binding.
  private(set) var policyNames: [String: String] = [:]

  mutating func setPolicy(_ name: String, _ policy: AdmissionPolicy<Rules>?) {
    policies[name] = policy
    rebind(name) { _ in }
  }

  mutating func setBinding(_ name: String, _ binding: PolicyBinding?) {
    if let former = exchange(&policyNames[name], with: binding?.policyName) {
      rebind(former) { list in list.remove(at: list.partitioningIndex { $0.name >= name }) }
    }
    guard let binding else { return }
    rebind(binding.policyName) { list in list.insert(binding, at: list.partitioningIndex { $0.name >= name })
    }
  }

  /// Both references to the policy's bindings are dropped first, so that they change in place.
  private mutating func rebind(_ name: String, _ change: (inout [PolicyBinding]) -> Void) {
    let index = bound.partitioningIndex { $0.policy.name >= name }
    if index < bound.count, bound[index].policy.name == name { bound.remove(at: index) }
    var list = bindings.removeValue(forKey: name) ?? []
    change(&list)
    guard !list.isEmpty else { return }
    bindings[name] = list
    if let policy = policies[name] { bound.insert(Bound(policy: policy, bindings: list), at: index) }
  }
}
