import Testing

@Suite struct QuotaWarningsTests {
  @Test func `a limit that nothing enforces gets a warning`() throws {
    let name = "gpu.deviceclass.resource.k8s.io/devices"

    let outcome = try WriteFixture("ResourceQuota").create("spec: {hard: {pods: '1', \(name): '1'}}")

    #expect(outcome.warnings == ["spec.hard[\(name)]: quotas on device classes are not enforced"])
  }
}
