import Testing

@Suite struct QuotaWarningsTests {
  @Test func `a limit on the devices of a class gets no warning`() throws {
    let name = "gpu.deviceclass.resource.k8s.io/devices"

    let outcome = try WriteFixture("ResourceQuota").create("spec: {hard: {pods: '1', \(name): '1'}}")

    #expect(outcome.errors.isEmpty && outcome.warnings.isEmpty)
  }
}
