import KubeObject
import Testing

@testable import AdmissionPolicies

@Suite struct PolicySetTests {
  private var policies = PolicySet<Validations>()

  private var order: [[String]] { policies.bound.map { [$0.policy.name] + $0.bindings.map(\.name) } }

  private mutating func bind(_ name: String, to policy: String) {
    policies.setBinding(name, PolicyBinding(name: name, spec: ["policyName": .string(policy)]))
  }

  @Test mutating func `policies and bindings stay in the order of their names as they change`() {
    for (name, policy) in [("3", "b"), ("1", "b"), ("2", "a"), ("4", "missing")] { bind(name, to: policy) }
    for name in ["b", "a"] { policies.setPolicy(name, AdmissionPolicy(name: name, spec: [:])) }
    #expect(order == [["a", "2"], ["b", "1", "3"]])

    bind("2", to: "b")
    policies.setBinding("1", nil)
    #expect(order == [["b", "2", "3"]])

    policies.setPolicy("b", nil)
    #expect(order.isEmpty)
  }
}
