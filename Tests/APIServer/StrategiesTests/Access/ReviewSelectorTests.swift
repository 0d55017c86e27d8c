import KubeObject
import Testing

@Suite struct ReviewSelectorTests {
  @Test(arguments: [
    ("fieldSelector", "key: a, operator: Newer", []), ("labelSelector", "key: a, operator: Newer", []),
    ("fieldSelector", "operator: Exists", ["key Required"]),
    ("fieldSelector", "key: a, operator: In", ["values Required"]),
    ("labelSelector", "key: a, operator: In, values: ['!']", ["values[0] Invalid"]),
  ])
  func `an access review's selectors are validated`(field: String, requirement: String, expected: [String])
    throws
  {
    let outcome = try WriteFixture("SelfSubjectAccessReview", group: "authorization.k8s.io")
      .create("metadata: null, spec: {resourceAttributes: {\(field): {requirements: [{\(requirement)}]}}}")

    let path = "spec.resourceAttributes.\(field).requirements[0]."
    #expect(outcome.causes.filter { $0.hasPrefix("spec") } == expected.map { path + $0 })
  }
}
