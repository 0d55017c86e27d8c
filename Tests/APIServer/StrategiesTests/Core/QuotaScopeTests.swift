import Testing

@Suite struct QuotaScopeTests {
  @Test(arguments: [
    ("limits.memory", true), ("requests.example.com/gpu", true), ("ephemeral-storage", false),
    ("limits.ephemeral-storage", false), ("hugepages-2Mi", false), ("requests.hugepages-2Mi", false),
  ])
  func `a scope of pods limits no standard resource but CPU and memory`(name: String, isValid: Bool) throws {
    let outcome = try WriteFixture("ResourceQuota").create(
      "spec: {hard: {\(name): '1'}, scopes: [PriorityClass]}")

    #expect(outcome.causes == (isValid ? [] : ["spec.scopes Invalid"]))
  }
}
