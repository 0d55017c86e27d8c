import KubeObject
import Testing

@Suite struct QuantitySpellingTests {
  private static func pod(_ memory: String) -> String {
    "{restartPolicy: Always, containers: [{name: c, image: i, resources: {limits: {memory: '\(memory)'}}}]}"
  }

  private static func workload(_ memory: String) -> String {
    "selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}}, spec: \(pod(memory))}"
  }

  private static func claim(_ size: String) -> String {
    "spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: '\(size)'}}}"
  }

  private let objects: [(kind: WriteFixture, isImmutable: Bool, body: @Sendable (String) -> String)] = [
    (WriteFixture("PersistentVolumeClaim"), true, { claim($0) }),
    (WriteFixture("Pod"), true, { "spec: \(pod($0))" }),
    (WriteFixture("PodTemplate"), false, { "template: {spec: \(pod($0))}" }),
    (WriteFixture("Deployment", group: "apps"), false, { "spec: {\(workload($0))}" }),
    (WriteFixture("DaemonSet", group: "apps"), false, { "spec: {\(workload($0))}" }),
    (
      WriteFixture("StatefulSet", group: "apps"), true,
      { "spec: {\(workload("1")), volumeClaimTemplates: [{metadata: {name: v}, \(claim($0))}]}" }
    ),
    (
      WriteFixture("Job", group: "batch"), true,
      { "spec: {\(workload($0).replacing("Always", with: "Never"))}" }
    ),
    (
      WriteFixture("ResourceClaim", group: "resource.k8s.io"), true,
      {
        "spec: {devices: {requests: [{name: r, exactly: {deviceClassName: c, capacity: {requests: {m: '\($0)'}}}}]}}"
      }
    ),
  ]

  @Test(arguments: ["1073741824", "1073741824e0", "1024Mi"])
  func `the same amount in another spelling is no change`(spelling: String) throws {
    for (kind, _, body) in objects {
      let outcome = try kind.update(body("1Gi"), body(spelling))

      #expect(outcome.causes == [])
      #expect(outcome.generation == 1)
    }
  }

  @Test func `another amount is a change`() throws {
    for (kind, isImmutable, body) in objects {
      let outcome = try kind.update(body("1Gi"), body("1073741825"))

      #expect(isImmutable ? outcome.errors.count == 1 : outcome.generation == 2)
    }
  }

  @Test func `the new spelling is stored, but not through the status`() throws {
    let claim = WriteFixture("PersistentVolumeClaim")
    for (subresource, expected) in [("", "1073741824"), ("status", "1Gi")] {
      let outcome = try claim.update(Self.claim("1Gi"), Self.claim("1073741824"), subresource: subresource)

      #expect(outcome.object.string(at: "spec", "resources", "requests", "storage") == expected)
    }
  }

  @Test func `strings that look like quantities are compared as text`() throws {
    let outcome = try WriteFixture("ConfigMap").update(
      "immutable: true, data: {a: 1Gi}", "data: {a: '1073741824'}")

    #expect(outcome.causes == ["data Forbidden"])
  }
}
