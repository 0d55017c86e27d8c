import KubeObject
import KubeSchema
import Testing

@testable import Admission

@Suite("Classes that are used where none is named")
struct DefaultClassTests {
  private let storage = resource("storage.k8s.io", "storageclasses")

  private func marked(_ name: String, _ mark: String, made: String) -> JSONValue {
    [
      "metadata": [
        "name": .string(name), "annotations": [mark: "true"], "creationTimestamp": .string(made),
      ], "allowVolumeExpansion": true,
    ]
  }

  private func claim(_ spec: JSONValue, bound: Bool = true) -> JSONValue {
    [
      "metadata": ["name": "data", "namespace": "team"], "spec": spec,
      "status": ["phase": bound ? "Bound" : "Pending"],
    ]
  }

  @Test(
    "given several default classes, when a claim names none, then the newest is taken; an empty name stays")
  func storageClass() async throws {
    let mark = "storageclass.kubernetes.io/is-default-class"
    let cluster = Cluster([
      (storage, marked("old", mark, made: "2025-01-01T00:00:00Z")),
      (storage, marked("new", mark, made: "2026-01-01T00:00:00Z")),
      (storage, ["metadata": ["name": "plain", "creationTimestamp": "2027-01-01T00:00:00Z"]]),
    ])
    #expect(try await cluster.write(claim([:]), .claims).string(at: "spec", "storageClassName") == "new")
    let chosen = claim(["storageClassName": ""])
    #expect(try await cluster.write(chosen, .claims) == chosen)
  }

  @Test("given a default ingress class, when an ingress names none, then it is taken")
  func ingressClass() async throws {
    let mark = "ingressclass.kubernetes.io/is-default-class"
    let cluster = Cluster([
      (resource("networking.k8s.io", "ingressclasses"), marked("nginx", mark, made: "2025-01-01T00:00:00Z"))
    ])
    let ingresses = resource("networking.k8s.io", "ingresses")
    let ingress: JSONValue = ["metadata": ["name": "web", "namespace": "team"], "spec": [:]]
    #expect(try await cluster.write(ingress, ingresses).string(at: "spec", "ingressClassName") == "nginx")
  }

  @Test("given a bound claim, when it grows, then its storage class must allow that")
  func growth() async {
    let cluster = Cluster([(storage, marked("fast", "x", made: "2025-01-01T00:00:00Z"))])
    func sized(_ size: String, _ name: String, bound: Bool = true) -> JSONValue {
      claim(
        ["storageClassName": .string(name), "resources": ["requests": ["storage": .string(size)]]],
        bound: bound)
    }
    #expect(await cluster.refusal(sized("2Gi", "fast"), .claims, old: sized("1Gi", "fast")).isEmpty)
    #expect(
      await cluster.refusal(sized("2Gi", "slow"), .claims, old: sized("1Gi", "slow"))
        == "403 persistentvolumeclaims \"data\" is forbidden: only dynamically provisioned pvc can be "
        + "resized "
        + "and the storageclass that provisions the pvc must support resize")
    #expect(
      await cluster.refusal(sized("2Gi", "fast"), .claims, old: sized("1Gi", "fast", bound: false))
        == "403 persistentvolumeclaims \"data\" is forbidden: Only bound persistent volume claims can be "
        + "expanded"
    )
  }
}
