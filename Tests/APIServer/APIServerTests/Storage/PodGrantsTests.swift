import KubeObject
import KubeSchema
import KubeStorage
import Testing
import WatchCache

@testable import APIServer
@testable import KubeAccess

@Suite struct PodGrantsTests {
  private static let manifest = """
    metadata: {name: web, namespace: shop, labels: {app: web}}
    spec:
      nodeName: node-1
      serviceAccountName: account
      containers: [{name: main, envFrom: [{secretRef: {name: secret}}]}]
      volumes: [{name: scratch, ephemeral: {volumeClaimTemplate: {spec: {}}}}]
      resourceClaims: [{name: gpu, resourceClaimTemplateName: template}]
    status:
      phase: Pending
      resourceClaimStatuses: [{name: gpu, resourceClaimName: made}]
      extendedResourceClaimStatus: {resourceClaimName: extended}
    """

  private func pod(_ change: (inout JSONValue) -> Void = { _ in }) throws -> JSONValue {
    var pod = try YAML.parse(Array(Self.manifest.utf8))
    change(&pod)
    return pod
  }

  private func grants(_ pod: JSONValue) throws -> PodGrants {
    let kind = GroupVersionKind(group: "", version: "v1", kind: "Pod")
    let bytes = try Protobuf.envelope(pod, kind: kind, type: try #require(Schema.shared.type(of: kind)))
    let stored = StoredObject(key: [], value: bytes, modRevision: 1, createRevision: 1)
    let reader = AttributeReader(memory: DerivedMemory(), attributes: { _ in nil })
    return try #require(PodGrants(CachedObject(stored, reader)))
  }

  @Test func `they grant a node what the whole pod does`() throws {
    let whole = try pod()
    let mirror = try pod { $0.set("metadata", "annotations", "kubernetes.io/config.mirror", to: "hash") }

    let (part, mirrorPart) = (try #require(try grants(whole).pod), try #require(try grants(mirror).pod))

    #expect(NodeNeeds.needs(ofPod: whole).count == 5)
    #expect(NodeNeeds.needs(ofPod: part) == NodeNeeds.needs(ofPod: whole))
    #expect(part.string(at: "spec", "nodeName") == "node-1")
    #expect(NodeNeeds.needs(ofPod: mirrorPart).isEmpty)
  }

  @Test func `they change with the spec and the claims, and not with the rest of the status`() throws {
    let before = try grants(try pod())

    let running = try grants(try pod { $0.set("status", "phase", to: "Running") })
    let debugged = try grants(try pod { $0.set("spec", "ephemeralContainers", to: [["name": "debug"]]) })
    let claimed = try grants(try pod { $0.set("status", "resourceClaimStatuses", to: []) })

    #expect(running == before)
    #expect(debugged != before && claimed != before)
  }
}
