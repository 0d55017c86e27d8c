import ControllerRuntime
import InMemoryCluster
import KubeHelpers
import KubeObject
import KubeTypes
import StorageControllers
import Testing

struct LocalPathTests {
  private let cluster: InMemoryCluster

  init() throws {
    var settings = StorageControllerSet.Settings()
    settings.enableLocalPathProvisioner = true
    cluster = try InMemoryCluster(controllers: StorageControllerSet.all(settings), seed: 1)
    try cluster.apply(
      """
      apiVersion: scheduling.k8s.io/v1
      kind: PriorityClass
      metadata: {name: system-node-critical}
      value: 2000001000
      """)
    try cluster.apply(
      "{apiVersion: v1, kind: Node, metadata: {name: n1, labels: {kubernetes.io/hostname: h1}}}")
    try cluster.settle()
  }

  private var helpers: [Pod] { cluster.list(Pod.self).filter { !$0.isDeleting } }
  private var volumes: [PersistentVolume] { cluster.list(PersistentVolume.self) }

  /// Adds a claim, and does the scheduler's part.
  private func schedule(on node: String = "n1", modes: String = "ReadWriteOnce") throws {
    try cluster.addClaim("data", modes: modes, spec: "storageClassName: local-path")
    try cluster.settle()
    let claim = try #require(cluster.claim("data"))
    try cluster.send(.update(claim.with { $0.metadata.annotations[VolumeAnnotation.selectedNode] = node }))
    try cluster.settle()
  }

  @discardableResult
  private func finishHelper(_ phase: PodPhase = .succeeded) throws -> Pod {
    try #require(helpers.count == 1)
    let pod = helpers[0]
    try cluster.send(.updateStatus(pod.with { $0.status.phase = phase }))
    try cluster.settle()
    return pod
  }

  private func provision() throws -> PersistentVolume {
    try schedule()
    try finishHelper()
    return try #require(volumes.first)
  }

  private func release() throws {
    try cluster.delete(PersistentVolumeClaim.self, "data")
    try cluster.settle()
  }

  @Test func theClassIsTheDefaultUnlessThereIsOne() throws {
    #expect(cluster.get(StorageClass.self, "local-path")?.isDefault == true)

    try cluster.apply(
      """
      apiVersion: storage.k8s.io/v1
      kind: StorageClass
      metadata: {name: fast, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}
      provisioner: example.com/disk
      """)
    try cluster.delete(StorageClass.self, "local-path")
    try cluster.settle()
    #expect(cluster.get(StorageClass.self, "local-path")?.isDefault == false)
  }

  @Test func aClaimIsBoundOnceItsDirectoryExists() throws {
    try schedule()
    #expect(volumes.isEmpty && helpers.map(\.spec.nodeName) == ["n1"])

    try finishHelper()

    let volume = try #require(volumes.first)
    #expect(cluster.claim("data")?.status.phase == "Bound" && helpers.isEmpty)
    #expect(volume.spec.local?.path == "/var/lib/tern/volumes/\(volume.name)")
    #expect(
      volume.isReachable(from: try #require(cluster.get(Node.self, "n1")))
        && !volume.isReachable(from: Node()))
  }

  @Test(arguments: [false, true])
  func aVolumeGoesOnlyAfterItsData(isDeletedFirst: Bool) throws {
    let volume = try provision()
    if isDeletedFirst { try cluster.delete(PersistentVolume.self, volume.name) }
    try cluster.settle()
    #expect(helpers.isEmpty)

    try release()
    try finishHelper(.failed)
    #expect(volumes.count == 1)
    try cluster.advance(by: .seconds(11))
    let helper = try finishHelper()

    #expect(helper.spec.containers[0].command.last == "/volumes/\(volume.name)")
    #expect(volumes.isEmpty && helpers.isEmpty)
  }

  @Test func retainedDataIsNeverDeleted() throws {
    let volume = try provision()
    try cluster.send(.update(volume.with { $0.spec.persistentVolumeReclaimPolicy = "Retain" }))
    try release()
    #expect(volumes.map(\.status.phase) == ["Released"] && helpers.isEmpty)

    try cluster.delete(PersistentVolume.self, volume.name)
    try cluster.settle()
    #expect(volumes.isEmpty && helpers.isEmpty)
  }

  @Test func aVolumeWhoseNodeIsGoneIsDeleted() throws {
    _ = try provision()
    try release()
    try cluster.delete(Node.self, "n1")
    try cluster.settle()
    #expect(volumes.isEmpty && helpers.isEmpty)
  }

  @Test func afterAFailureTheSchedulerChoosesAgain() throws {
    try schedule()
    try finishHelper(.failed)
    try cluster.advance(by: .seconds(11))
    #expect(cluster.takeEvents().contains { $0.reason == "ProvisioningFailed" })
    #expect(cluster.claim("data")?.selectedNode == nil && helpers.isEmpty && volumes.isEmpty)
  }

  @Test func aNodeThatNeverRunsTheHelperLosesTheClaim() throws {
    try schedule()
    try cluster.advance(by: .seconds(100))
    #expect(cluster.claim("data")?.selectedNode == "n1")

    try cluster.advance(by: .seconds(21))

    #expect(cluster.takeEvents().contains { $0.message.hasSuffix("did not finish within 120 s on node n1") })
    #expect(cluster.claim("data")?.selectedNode == nil && cluster.list(Pod.self).isEmpty)
  }

  @Test func aClaimForManyNodesIsRefused() throws {
    try schedule(modes: "ReadWriteMany")
    #expect(cluster.takeEvents().contains { $0.message.contains("use the access mode ReadWriteOnce") })
    #expect(helpers.isEmpty)
  }

  @Test func aHelperEndsWithItsClaim() throws {
    try schedule()
    #expect(helpers.count == 1)
    try release()
    #expect(helpers.isEmpty && volumes.isEmpty)
  }
}
