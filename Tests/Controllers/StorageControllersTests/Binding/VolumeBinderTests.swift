import ControllerRuntime
import InMemoryCluster
import KubeHelpers
import KubeObject
import KubeTypes
import StorageControllers
import Testing

struct VolumeBinderTests {
  let cluster: InMemoryCluster

  init() throws { cluster = try .withStorageControllers() }

  private func bindPair(volumeSpec: String = "", annotations: String = "") throws {
    try cluster.addVolume("v", annotations: annotations, spec: volumeSpec)
    try cluster.addClaim("c")
    try cluster.settle()
    try #require(cluster.claim("c")?.status.phase == "Bound")
    cluster.takeEvents()
  }

  @Test func aClaimGetsTheSmallestVolumeWithTheFewestModes() throws {
    try cluster.addVolume("small", size: "1Gi")
    try cluster.addVolume("shared", size: "2Gi", modes: "ReadWriteOnce, ReadWriteMany")
    try cluster.addVolume("right", size: "3Gi")
    try cluster.addVolume("large", size: "4Gi")
    try cluster.addVolume("other", size: "2Gi", spec: "storageClassName: other")
    try cluster.settle()

    try cluster.addClaim("c", size: "2Gi")
    try cluster.settle()

    let claim = try #require(cluster.claim("c"))
    #expect(claim.spec.volumeName == "right" && claim.isFullyBound)
    #expect(claim.status.phase == "Bound" && claim.status.capacity["storage"] == Quantity("3Gi"))
    #expect(cluster.volume("right")?.spec.claimRef?.uid == claim.uid)
    #expect(
      cluster.list(PersistentVolume.self).filter { $0.status.phase != "Available" }.map(\.name) == ["right"])

    cluster.takeWrites()
    cluster.manager.restart()
    try cluster.advance(by: .seconds(600))
    #expect(cluster.takeWrites() == [])
  }

  @Test func aClaimWithoutAVolumeSaysSoOnceAndTakesOneThatComesLater() throws {
    try cluster.addClaim("c")
    try cluster.advance(by: .seconds(600))
    #expect(cluster.takeEvents().map(\.reason) == ["FailedBinding"])
    try cluster.addVolume("v")
    try cluster.settle()
    #expect(cluster.claim("c")?.status.phase == "Bound")
  }

  @Test func aClaimWithALargeSelectorFindsItsVolumeOverSeveralTurns() throws {
    for name in ["a", "b", "c"] { try cluster.addVolume(name) }
    try cluster.patch(PersistentVolume.self, "c", "metadata: {labels: {k: v0}}")
    try cluster.settle()
    let values = (0..<2000).map { "v\($0)" }.joined(separator: ",")

    try cluster.addClaim(
      "c", spec: "selector: {matchExpressions: [{key: k, operator: In, values: [\(values)]}]}")
    try cluster.settle()

    #expect(cluster.claim("c")?.spec.volumeName == "c")
    #expect(cluster.takeEvents().isEmpty)
  }

  @Test func manyClaimsDoNotRaceForOneVolume() throws {
    for index in 0..<10 { try cluster.addVolume("v\(index)") }
    try cluster.settle()
    cluster.manager.network.maxDelay = .milliseconds(20)
    cluster.takeWrites()
    for index in 0..<10 { try cluster.addClaim("c\(index)") }
    try cluster.settle()
    #expect(cluster.takeWrites().count { $0.hasPrefix("update persistentvolumes ") } <= 15)
    #expect(cluster.list(PersistentVolumeClaim.self).allSatisfy { $0.status.phase == "Bound" })
  }

  @Test(arguments: 1...4 as ClosedRange<UInt64>)
  func twoLeadersOnABadNetworkNeverShareAVolume(seed: UInt64) throws {
    let cluster = try InMemoryCluster.withStorageControllers(seed: seed)
    for process in [cluster.manager, cluster.start(StorageControllerSet.all(), name: "second")] {
      process.network.maxDelay = .milliseconds(200)
      process.network.responseLoss = 0.2
    }
    for index in 0..<4 { try cluster.addVolume("v\(index)") }
    for index in 0..<6 { try cluster.addClaim("c\(index)") }
    try cluster.advance(by: .seconds(120))

    let claims = cluster.list(PersistentVolumeClaim.self).filter { $0.status.phase != "Pending" }
    #expect(claims.map(\.spec.volumeName).sorted() == ["v0", "v1", "v2", "v3"])
    #expect(claims.allSatisfy { cluster.volume($0.spec.volumeName)?.spec.claimRef?.uid == $0.uid })
  }

  @Test func aReservedVolumeGoesOnlyToItsClaim() throws {
    try cluster.addVolume("v", spec: "storageClassName: any, claimRef: {namespace: default, name: mine}")
    try cluster.addClaim("thief", spec: "storageClassName: any, volumeName: v")
    try cluster.settle()
    #expect(cluster.volume("v")?.status.phase == "Available")
    #expect(cluster.takeEvents().map(\.message) == ["volume \"v\" already bound to a different claim."])

    try cluster.addClaim("mine")
    try cluster.settle()
    #expect(cluster.list(PersistentVolumeClaim.self).map(\.status.phase) == ["Bound", "Pending"])
    #expect(cluster.volume("v")?.annotations[VolumeAnnotation.boundByController] == nil)
  }

  @Test func aRequestedVolumeMustFit() throws {
    try cluster.addVolume("v")
    try cluster.addClaim("c", size: "2Gi", spec: "volumeName: v")
    try cluster.settle()
    #expect(
      cluster.events.map(\.message) == ["Cannot bind to requested volume \"v\": requested PV is too small"])

    try cluster.addVolume("v", size: "2Gi")
    try cluster.settle()
    #expect(cluster.claim("c")?.status.phase == "Bound")
    #expect(cluster.claim("c")?.annotations[VolumeAnnotation.boundByController] == nil)
  }

  @Test func aDelayedClaimIsProvisionedOnceTheSchedulerHasChosen() throws {
    try cluster.addClass("late", more: "volumeBindingMode: WaitForFirstConsumer")
    try cluster.addVolume("v", spec: "storageClassName: late")
    try cluster.addClaim("c", spec: "storageClassName: late")
    try cluster.settle()
    try cluster.addPod("p", claim: "c")
    try cluster.settle()
    #expect(cluster.takeEvents().map(\.reason) == ["WaitForFirstConsumer", "WaitForPodScheduled"])
    #expect(cluster.claim("c")?.annotations.isEmpty == true)

    try cluster.update(PersistentVolumeClaim.self, "c") {
      $0.metadata.annotations[VolumeAnnotation.selectedNode] = "n1"
    }
    try cluster.settle()
    let claim = try #require(cluster.claim("c"))
    #expect(claim.annotations[VolumeAnnotation.storageProvisioner] == "example.com/disk")
    #expect(cluster.takeEvents().map(\.reason) == ["ExternalProvisioning"])

    try cluster.addVolume("new", spec: "claimRef: {namespace: default, name: c, uid: '\(claim.uid)'}")
    try cluster.settle()
    #expect(cluster.claim("c")?.spec.volumeName == "new")
  }

  @Test func aClassThatBecomesTheDefaultAppliesToWaitingClaims() throws {
    try cluster.addClaim("open")
    try cluster.addClaim("without", spec: "storageClassName: ''")
    try cluster.addClass("old", provisioner: "kubernetes.io/aws-ebs")
    try cluster.settle()
    try cluster.update(StorageClass.self, "old") {
      $0.metadata.annotations["storageclass.kubernetes.io/is-default-class"] = "true"
    }
    try cluster.settle()
    #expect(cluster.list(PersistentVolumeClaim.self).map(\.className) == ["old", ""])
    #expect(cluster.claim("open")?.annotations[VolumeAnnotation.storageProvisioner] == "ebs.csi.aws.com")
  }

  @Test(arguments: [
    ("Retain", "", "Released"), ("Delete", "pv.kubernetes.io/provisioned-by: example.com/disk", "Released"),
    ("Delete", "", "Failed"), ("Recycle", "", "Failed"),
  ])
  func theVolumeOfADeletedClaimIsReclaimed(policy: String, annotations: String, phase: String) throws {
    try bindPair(volumeSpec: "persistentVolumeReclaimPolicy: \(policy)", annotations: annotations)
    try cluster.delete(PersistentVolumeClaim.self, "c")
    try cluster.settle()
    try cluster.addClaim("c")
    try cluster.settle()
    #expect(cluster.volume("v")?.status.phase == phase)
    #expect(cluster.claim("c")?.status.phase == "Pending")
  }

  @Test func aClaimThatTheCacheLacksDoesNotReleaseItsVolume() throws {
    try cluster.settle()
    cluster.manager.delayWatches(of: PersistentVolumeClaim.resource, by: .seconds(20), for: .seconds(20))
    try cluster.addClaim("c")
    try cluster.addVolume(
      "v", spec: "claimRef: {namespace: default, name: c, uid: '\(cluster.claim("c")!.uid)'}")
    try cluster.advance(by: .seconds(10))
    #expect(cluster.volume("v")?.status.phase == "Pending")
    try cluster.advance(by: .seconds(60))
    #expect(cluster.volume("v")?.status.phase == "Bound")
  }

  @Test func aClaimIsLostWithItsVolumeAndFoundWithIt() throws {
    try bindPair()
    try cluster.delete(PersistentVolume.self, "v")
    try cluster.update(PersistentVolume.self, "v") { $0.metadata.finalizers = [] }
    try cluster.settle()
    #expect(cluster.claim("c")?.status.phase == "Lost")
    #expect(cluster.takeEvents().map(\.reason) == ["ClaimLost"])

    try cluster.addVolume("v")
    try cluster.settle()
    #expect(cluster.claim("c")?.status.phase == "Bound")
  }

  @Test func aSecondVolumeForOneClaimBecomesAvailableAgain() throws {
    try bindPair()
    try cluster.addVolume(
      "extra", annotations: "pv.kubernetes.io/bound-by-controller: 'yes'",
      spec: "claimRef: {namespace: default, name: c, uid: '\(cluster.claim("c")!.uid)'}")
    try cluster.settle()
    #expect(cluster.volume("extra")?.spec.claimRef == nil)
    #expect(cluster.volume("extra")?.status.phase == "Available")
  }
}
