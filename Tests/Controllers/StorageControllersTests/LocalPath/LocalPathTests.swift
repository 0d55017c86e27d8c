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

    #expect(LocalPathPod.job(of: helper) == .delete)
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

  private func addClaims(_ count: Int, in namespace: String) throws {
    try cluster.apply("{apiVersion: v1, kind: Namespace, metadata: {name: \(namespace)}}")
    for index in 0..<count {
      try cluster.apply(
        """
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata: {name: c\(index), namespace: \(namespace), annotations: {\(VolumeAnnotation.selectedNode): n1}}
        spec: {resources: {requests: {storage: 1Mi}}, accessModes: [ReadWriteOnce], storageClassName: local-path}
        """)
    }
    try cluster.settle()
  }

  private func reportNode(_ type: String, _ status: ConditionStatus, places: Int64 = 110) throws {
    var node = try #require(cluster.get(Node.self, "n1"))
    node.status.conditions = [NodeCondition.with { ($0.type, $0.status) = (type, status) }]
    node.status.allocatable = ["pods": Quantity(places)]
    try cluster.send(.updateStatus(node))
    try cluster.settle()
  }

  @Test func aNodeRunsFewHelpersAndNamespacesTakeTurns() throws {
    try addClaims(6, in: "a")
    try addClaims(6, in: "b")
    try addClaims(1, in: "c")

    var rounds: [[String]] = []
    while !helpers.isEmpty, rounds.count < 13 {
      rounds.append(helpers.compactMap { $0.labels["tern.dev/local-path-namespace"] }.sorted())
      #expect(helpers.count <= 4 && helpers.allSatisfy { $0.spec.priorityClassName.isEmpty })
      for pod in helpers { try cluster.send(.updateStatus(pod.with { $0.status.phase = .succeeded })) }
      try cluster.settle()
    }

    #expect(rounds.first == ["a", "a", "b", "b"])
    #expect(rounds.firstIndex { $0.contains("c") } == 1)
    #expect(volumes.count == 13)
  }

  @Test(arguments: [(false, 2, ""), (true, 1, ""), (true, 2, "system-node-critical")])
  func aDeletionIsCriticalOnlyUnderPressureAndWithAFreePlace(isShort: Bool, places: Int64, expected: String)
    throws
  {
    _ = try provision()
    try cluster.addPod("other", claim: "other", on: "n1")
    try reportNode("DiskPressure", isShort ? .true : .false, places: places)

    try release()

    #expect(helpers.filter { $0.name != "other" }.map(\.spec.priorityClassName) == [expected])
  }

  @Test func aVolumeThatIsRetainedWhileItWaitsKeepsItsData() throws {
    let name = try provision().name
    try addClaims(2, in: "a")
    try addClaims(2, in: "b")
    try release()

    let volume = try #require(cluster.volume(name))
    try cluster.send(.update(volume.with { $0.spec.persistentVolumeReclaimPolicy = "Retain" }))
    try cluster.settle()
    var created = 0
    cluster.intercept = { request in
      if case .create = request.verb, request.resource == Pod.resource { created += 1 }
      return nil
    }
    for pod in helpers { try cluster.send(.updateStatus(pod.with { $0.status.phase = .succeeded })) }
    try cluster.settle()

    #expect(created == 0 && volumes.count == 5)
  }

  @Test func theQueueOfADeadNodeEndsWithItsFirstTimeout() throws {
    try addClaims(6, in: "a")
    try reportNode("Ready", .unknown)

    try cluster.advance(by: .seconds(135))

    #expect(cluster.list(PersistentVolumeClaim.self).compactMap(\.selectedNode).isEmpty && helpers.isEmpty)
  }

  @Test func aHelperEndsWithItsClaim() throws {
    try schedule()
    #expect(helpers.count == 1)
    try release()
    #expect(helpers.isEmpty && volumes.isEmpty)
  }
}
