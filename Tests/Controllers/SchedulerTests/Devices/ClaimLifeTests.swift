import ControllerRuntime
import InMemoryCluster
import KubeClient
import KubeObject
import KubeSchema
import KubeTypes
import Testing

/// The scheduler and the claim controller together, with one device on `n1`.
@Suite struct ClaimLifeTests {
  private let cluster: InMemoryCluster
  private let usingOne = "resourceClaims: [{name: c, resourceClaimName: one}]"

  init() throws {
    cluster = try .withDevices()
    try cluster.publish("{name: a}")
  }

  @Test func `a shared claim keeps its device until its last pod is gone`() throws {
    #expect(try cluster.claim("one") == "n1" && cluster.schedule("peer", spec: usingOne) == "n1")
    try cluster.addPod("direct", spec: "nodeName: n1, " + usingOne)
    #expect(try cluster.claim("two").contains("cannot allocate all claims"))

    for name in ["one", "peer"] { try cluster.removePod(name) }
    try cluster.settle()
    #expect(cluster.get(ResourceClaim.self, "one")?.status.reservedFor.map(\.name) == ["direct"])
    try cluster.removePod("direct")

    #expect(try cluster.outcome("two") == "n1")
    #expect(
      cluster.devices(of: "one") == [] && cluster.get(ResourceClaim.self, "one")?.metadata.finalizers == [])
  }

  @Test(arguments: ["web", String(repeating: "a.", count: 100) + "a"])
  func `a generated claim lasts until its pod has ended`(name: String) throws {
    #expect(
      try cluster.schedule(name, spec: "resourceClaims: [{name: c, resourceClaimTemplateName: t}]") == "")
    #expect(cluster.takeEvents().map(\.reason) == ["FailedResourceClaimCreation"])

    try cluster.add("ResourceClaimTemplate", "t", "spec: {devices: {requests: [\(request("r"))]}}")
    #expect(try cluster.outcome(name) == "n1" && cluster.list(ResourceClaim.self).count == 1)
    let pod = try #require(cluster.get(Pod.self, name))
    try cluster.send(.updateStatus(pod.with { $0.status.phase = .succeeded }))
    try cluster.settle()

    #expect(cluster.list(ResourceClaim.self).isEmpty)
  }

  @Test func `an allocation has the time at which it was written, also after a second pod has joined`() throws
  {
    let start = cluster.now.seconds
    _ = try cluster.claim("one")
    let end = cluster.now.seconds

    try cluster.advance(by: .seconds(30))
    #expect(try cluster.schedule("peer", spec: usingOne) == "n1")

    let time = try #require(cluster.get(ResourceClaim.self, "one")?.status.allocation?.allocationTimestamp)
    #expect((start...end).contains(time.seconds))
  }

  @Test func `a controller that has not seen a pod yet leaves its reservation`() throws {
    try cluster.settle()
    cluster.process("controller-manager")?.delayWatches(of: Pod.resource, by: .seconds(60), for: .seconds(60))

    #expect(try cluster.claim("one") == "n1")

    #expect(cluster.devices(of: "one") == ["r=a"])
  }

  @Test func `a claim moves when its pod can no longer have the node`() throws {
    cluster.intercept = {
      $0.subresource == "binding" ? APIStatus(code: 400, reason: "BadRequest", message: "no") : nil
    }
    _ = try cluster.claim("one")
    #expect(cluster.devices(of: "one") == ["r=a"])

    try cluster.patch(Node.self, "n1", "spec: {unschedulable: true}")
    try cluster.publish("{name: b}", on: "n2")
    cluster.intercept = nil
    try cluster.advance(by: .seconds(10))

    #expect(try cluster.outcome("one") == "n2" && cluster.devices(of: "one") == ["r=b"])
  }

  @Test func `a pod that no longer fits any node gives up its reservation`() throws {
    cluster.intercept = {
      $0.subresource == "binding" ? APIStatus(code: 400, reason: "BadRequest", message: "no") : nil
    }
    _ = try cluster.claim("one")

    for node in ["n2", "n1"] { try cluster.patch(Node.self, node, "spec: {unschedulable: true}") }
    try cluster.advance(by: .seconds(20))

    #expect(cluster.get(ResourceClaim.self, "one")?.status.reservedFor.isEmpty == true)
  }

  @Test(arguments: [(400, true), (504, false)])
  func `a device is free after a refused write, but not while a write may take effect`(
    code: Int, isFree: Bool
  ) throws {
    let failure = APIStatus(code: code, reason: "", message: "no")
    cluster.intercept = { $0.description == "update resourceclaims/status default/one" ? failure : nil }
    _ = try cluster.claim("one")

    try cluster.removePod("one")
    #expect(try (cluster.claim("two") == "n1") == isFree)
    cluster.intercept = nil
    try cluster.advance(by: .seconds(10))

    #expect(try cluster.outcome("two") == "n1" && cluster.devices(of: "one") == [])
  }

  @Test func `a new leader waits to see the allocations of the former one, but not with other pods`() throws {
    let next = try cluster.startScheduler("next", leads: false)
    try cluster.add("ResourceClaim", "two", "devices: {requests: [\(request("r"))]}")
    try cluster.patch(
      ResourceClaim.self, "two", "metadata: {finalizers: [resource.kubernetes.io/delete-protection]}")
    try cluster.settle()
    next.delayWatches(of: ResourceClaim.resource, by: .seconds(60), for: .seconds(60))
    _ = try cluster.claim("one")

    cluster.process("scheduler")?.kill()
    next.becomeLeader()
    try cluster.addPod("two", spec: "resourceClaims: [{name: c, resourceClaimName: two}]")

    #expect(try cluster.schedule("plain").hasPrefix("n"))
    try cluster.advance(by: .seconds(130))
    #expect(try cluster.outcome("two").contains("cannot allocate all claims"))
  }

  @Test func `a volume is provisioned on the node of the devices`() throws {
    try cluster.apply(
      """
      {apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: late}, provisioner: x.io,
        volumeBindingMode: WaitForFirstConsumer}
      ---
      {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data},
        spec: {storageClassName: late, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}
      """)
    try cluster.add("ResourceClaim", "one", "devices: {requests: [\(request("r"))]}")

    _ = try cluster.schedule(
      "one", spec: usingOne + ", volumes: [{name: v, persistentVolumeClaim: {claimName: data}}]")

    #expect(
      cluster.get(PersistentVolumeClaim.self, "data")?.annotations["volume.kubernetes.io/selected-node"]
        == "n1")
    #expect(cluster.devices(of: "one") == ["r=a"])
  }
}
