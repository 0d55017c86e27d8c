import ControllerRuntime
import InMemoryCluster
import KubeClient
import KubeHelpers
import KubeObject
import KubeSchema
import KubeTypes
import Testing

/// The class `gpu` stands for `x.io/gpu`, and `n1` has one device.
@Suite struct ExtendedResourceTests {
  private let cluster: InMemoryCluster
  private let refusal = APIStatus(code: 403, reason: "Forbidden", message: "no")

  init() throws {
    cluster = try .withDevices()
    try cluster.add("DeviceClass", "gpu", "extendedResourceName: x.io/gpu")
    try cluster.publish("{name: a}")
    try cluster.settle()
  }

  private func container(_ name: String, _ limits: String) -> String {
    "{name: \(name), image: app, resources: {limits: {\(limits)}}}"
  }

  private func schedule(_ name: String, _ limits: String = "x.io/gpu: 1", spec: String = "") throws -> String
  {
    try cluster.apply(
      "{apiVersion: v1, kind: Pod, metadata: {name: \(name)}, spec: {containers: [\(container("app", limits))], \(spec)}}"
    )
    return try cluster.outcome(name)
  }

  private func status(of pod: String) -> PodExtendedResourceClaimStatus? {
    cluster.get(Pod.self, pod)?.status.extendedResourceClaimStatus
  }

  private func devices(of pod: String) -> [String] {
    cluster.devices(of: status(of: pod)?.resourceClaimName ?? "none")
  }

  private func offerByPlugin(on node: String) throws {
    try cluster.patch(
      Node.self, node, subresource: "status",
      "status: {capacity: {x.io/gpu: '1'}, allocatable: {x.io/gpu: '1'}}")
  }

  @Test(arguments: ["x.io/gpu", "deviceclass.resource.kubernetes.io/any"])
  func `a pod has a device of the class until it ends`(resource: String) throws {
    #expect(try schedule("one", "\(resource): 1") == "n1")
    #expect(devices(of: "one") == ["container-0-request-0=a"])
    #expect(try schedule("two", "\(resource): 1").contains("2 cannot allocate all claims"))

    try cluster.patch(Pod.self, "one", subresource: "status", "status: {phase: Succeeded}")
    try cluster.advance(by: .seconds(10))

    #expect(try cluster.outcome("two") == "n1")
    #expect(cluster.list(ResourceClaim.self).map { $0.controller?.name } == ["two"])
  }

  @Test func `a node with a device plugin needs no claim, and gives no more than the plugin has`() throws {
    try offerByPlugin(on: "n1")

    #expect(try schedule("one") == "n1")

    #expect(status(of: "one") == nil && cluster.list(ResourceClaim.self).isEmpty)
    #expect(try schedule("two").contains("1 Insufficient x.io/gpu"))
  }

  @Test func `a waiting pod is scheduled when a class comes to stand for its resource`() throws {
    #expect(try schedule("one", "x.io/nic: 1").contains("2 Insufficient x.io/nic"))

    try cluster.add("DeviceClass", "nic", "extendedResourceName: x.io/nic")

    #expect(try cluster.outcome("one") == "n1")
  }

  @Test func `the newest class for a resource counts, and the other one once that is gone`() throws {
    try cluster.advance(by: .seconds(2))
    try cluster.add(
      "DeviceClass", "none", "extendedResourceName: x.io/gpu, selectors: [{cel: {expression: 'false'}}]")
    try cluster.settle()
    #expect(try schedule("one").contains("cannot allocate all claims"))

    try cluster.send(.delete(try #require(cluster.list(DeviceClass.self).first { $0.name == "none" })))

    #expect(try cluster.outcome("one") == "n1")
  }

  @Test func `init containers borrow the devices of later containers, and share the rest`() throws {
    try cluster.publish("{name: b}, {name: c}, {name: d}", on: "n2")
    let initializers = [container("small", "x.io/gpu: 2"), container("large", "x.io/gpu: 3")]

    #expect(try schedule("one", spec: "initContainers: [\(initializers.joined(separator: ", "))]") == "n2")

    let (extra, own) = ("container-1-request-0", "container-2-request-0")
    #expect(devices(of: "one") == ["\(extra)=b", "\(extra)=c", "\(own)=d"])
    #expect(
      status(of: "one")?.requestMappings.map { "\($0.containerName)=\($0.requestName)" }
        == ["app=\(own)", "small=\(own)", "small=\(extra)", "large=\(own)", "large=\(extra)"])
  }

  @Test func `a pod's own claim and its extended resource get different devices`() throws {
    try cluster.publish("{name: b}, {name: c}", on: "n2")
    try cluster.add("ResourceClaim", "own", "devices: {requests: [\(request("r"))]}")

    #expect(try schedule("one", spec: "resourceClaims: [{name: c, resourceClaimName: own}]") == "n2")

    #expect(cluster.devices(of: "own") == ["r=b"] && devices(of: "one") == ["container-0-request-0=c"])
  }

  @Test func `a failed attempt leaves no claim or status when the pod goes to a device plugin`() throws {
    cluster.intercept = { [refusal] in $0.subresource == "binding" ? refusal : nil }
    _ = try schedule("one")
    #expect(status(of: "one") != nil && devices(of: "one") == [])

    try cluster.patch(Node.self, "n1", "spec: {unschedulable: true}")
    try offerByPlugin(on: "n2")
    cluster.intercept = nil
    try cluster.advance(by: .seconds(20))

    #expect(try cluster.outcome("one") == "n2")
    #expect(status(of: "one") == nil && cluster.list(ResourceClaim.self).isEmpty)
  }

  @Test func `a pod is told when its claim is refused, and is tried again`() throws {
    cluster.intercept = { [refusal] in $0.description.hasPrefix("create resourceclaims") ? refusal : nil }
    #expect(try schedule("one").contains("for extended resources: no"))

    cluster.intercept = nil
    try cluster.advance(by: .seconds(20))

    #expect(try cluster.outcome("one") == "n1")
  }

  @Test func `a pod keeps its claim while its volume is provisioned`() throws {
    try cluster.apply(
      """
      {apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: late}, provisioner: x.io,
        volumeBindingMode: WaitForFirstConsumer}
      ---
      {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data},
        spec: {storageClassName: late, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}
      """)

    _ = try schedule("one", spec: "volumes: [{name: v, persistentVolumeClaim: {claimName: data}}]")

    let volume = try #require(cluster.get(PersistentVolumeClaim.self, "data"))
    #expect(volume.annotations["volume.kubernetes.io/selected-node"] == "n1")
    #expect(devices(of: "one") == ["container-0-request-0=a"])
  }
}
