import KubeObject
import Testing

@Suite struct StorageFeatureTests {
  private let driver = WriteFixture("CSIDriver", group: "storage.k8s.io")

  @Test(arguments: [
    ("serviceAccountTokenInSecrets: false", ["spec.serviceAccountTokenInSecrets Invalid"], 0),
    ("serviceAccountTokenInSecrets: true, tokenRequests: [{audience: a}]", [], 0),
    ("tokenRequests: [{audience: a}]", [], 1),
    ("nodeAllocatableUpdatePeriodSeconds: 9", ["spec.nodeAllocatableUpdatePeriodSeconds Invalid"], 0),
  ])
  func `a CSI driver is validated`(spec: String, causes: [String], warnings: Int) throws {
    let outcome = try driver.create("spec: {\(spec)}")

    #expect(outcome.causes == causes)
    #expect(outcome.warnings.count == warnings)
  }

  @Test(arguments: [
    ("phase: Pending", "b", ["spec Forbidden"]), ("phase: Bound", "b", []), ("phase: Bound", "null", []),
    (
      "phase: Bound, currentVolumeAttributesClassName: a", "null",
      ["spec.volumeAttributesClassName Forbidden"]
    ),
  ])
  func `only a bound claim changes its attributes class`(status: String, name: String, expected: [String])
    throws
  {
    let stored = """
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1}}, volumeAttributesClassName: a},
      status: {\(status)}
      """

    let outcome = try WriteFixture("PersistentVolumeClaim").update(
      stored, "spec: {volumeAttributesClassName: \(name)}")

    #expect(outcome.causes == expected)
  }
}
