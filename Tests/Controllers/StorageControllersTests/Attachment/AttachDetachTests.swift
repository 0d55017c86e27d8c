import BatchControllers
import ControllerRuntime
import HostNetworking
import InMemoryCluster
import KubeHelpers
import KubeObject
import KubeTypes
import NodeControllers
import StorageControllers
import Testing

struct AttachDetachTests {
  private static let uniqueName = "kubernetes.io/csi/example.com^h"
  let cluster: InMemoryCluster

  init() throws { try self.init(.withStorageControllers()) }

  private init(_ cluster: InMemoryCluster) throws {
    self.cluster = cluster
    for name in ["n1", "n2"] {
      try cluster.addNode(name)
      try cluster.update(Node.self, name) {
        $0.metadata.annotations[VolumeAnnotation.controllerManagedAttach] = "true"
      }
    }
  }

  private var attachedNodes: [String] { cluster.list(VolumeAttachment.self).map(\.spec.nodeName).sorted() }

  private func listed(on node: String) -> [String] {
    cluster.get(Node.self, node)?.status.volumesAttached.map(\.name) ?? []
  }

  private func startPod(modes: String = "ReadWriteOnce") throws {
    try cluster.addVolume("v", modes: modes, source: "csi: {driver: example.com, volumeHandle: h}")
    try cluster.addClaim("c", modes: modes)
    try cluster.addPod("first", claim: "c", on: "n1")
    try cluster.settle()
    cluster.takeEvents()
  }

  /// Plays the external attacher and the kubelet.
  private func attachAndMount() throws {
    let name = try #require(cluster.list(VolumeAttachment.self).first).name
    try cluster.update(VolumeAttachment.self, name, subresource: "status") { $0.status.attached = true }
    try setInUse(true)
    try cluster.settle()
  }

  private func setInUse(_ isInUse: Bool) throws {
    try cluster.update(Node.self, "n1", subresource: "status") {
      $0.status.volumesInUse = isInUse ? [Self.uniqueName] : []
    }
  }

  private func movePod() throws {
    try cluster.delete(Pod.self, "first", gracePeriodSeconds: 0)
    try cluster.addPod("second", claim: "c", on: "n2")
  }

  @Test func aVolumeIsListedOnceItsDriverHasAttachedIt() throws {
    try startPod()
    let name = "csi-90a21650cea0708c0a9a42089ec20a438a9aaeb6ede96bc10b4c0052db66cae5"
    #expect(cluster.get(VolumeAttachment.self, name)?.spec.attacher == "example.com")
    #expect(listed(on: "n1") == [])

    try attachAndMount()
    #expect(listed(on: "n1") == [Self.uniqueName])
    #expect(cluster.takeEvents().map(\.reason) == ["SuccessfulAttachVolume"])

    cluster.takeWrites()
    cluster.manager.restart()
    try cluster.advance(by: .seconds(600))
    #expect(cluster.takeWrites() == [] && cluster.events.isEmpty)
  }

  @Test func aDriverThatNeedsNoAttachmentGetsNone() throws {
    try cluster.apply(
      "{apiVersion: storage.k8s.io/v1, kind: CSIDriver, metadata: {name: example.com}, spec: {attachRequired: false}}"
    )
    try startPod()
    #expect(attachedNodes == [])
  }

  @Test(arguments: ["ReadWriteOnce", "ReadWriteMany"])
  func onlyASharedVolumeIsAttachedTwice(modes: String) throws {
    try startPod(modes: modes)
    try cluster.addPod("second", claim: "c", on: "n2")
    try cluster.settle()
    let refusal = "Multi-Attach error for volume \"v\" Volume is already used by pod(s) first"
    #expect(attachedNodes == (modes == "ReadWriteMany" ? ["n1", "n2"] : ["n1"]))
    #expect(cluster.events.map(\.message) == (modes == "ReadWriteMany" ? [] : [refusal]))
  }

  @Test func aMultiAttachErrorNamesTenPodsAtMost() throws {
    try startPod()
    for index in 10..<22 { try cluster.addPod("p\(index)", claim: "c", on: "n1") }
    try cluster.addPod("second", claim: "c", on: "n2")
    try cluster.settle()
    #expect(
      cluster.events.last?.message.hasSuffix("first, p10, p11, p12, p13, p14, p15, p16, p17, p18, ...")
        == true)
  }

  @Test func aVolumeMovesOnlyAfterItIsUnmounted() throws {
    try startPod()
    try attachAndMount()
    try movePod()
    try cluster.advance(by: .seconds(3600))
    #expect(attachedNodes == ["n1"])

    cluster.takeWrites()
    try setInUse(false)
    try cluster.settle()
    #expect(attachedNodes == ["n2"])
    #expect(cluster.writes.map(\.request.verbName) == ["update", "delete", "create"])
  }

  @Test func aMountThatTheCacheLacksPreventsTheDetach() throws {
    try startPod()
    cluster.manager.delayWatches(of: Node.resource, by: .seconds(10), for: .seconds(10))
    try setInUse(true)
    try movePod()
    try cluster.advance(by: .seconds(30))
    #expect(attachedNodes == ["n1"])
  }

  @Test func anUnhealthyNodeLosesTheVolumeAfterSixMinutes() throws {
    try startPod()
    try attachAndMount()
    try cluster.update(Node.self, "n1", subresource: "status") { $0.status.conditions[0].status = .unknown }
    try movePod()
    try cluster.advance(by: .seconds(359))
    #expect(attachedNodes == ["n1"])
    try cluster.advance(by: .seconds(2))
    #expect(attachedNodes == ["n2"] && listed(on: "n1") == [])
  }

  @Test(arguments: [true, false])
  func aNodeThatIsDeletedOrOutOfServiceLosesTheVolumeAtOnce(isDeleted: Bool) throws {
    try startPod()
    try attachAndMount()
    try movePod()
    try cluster.settle()
    if isDeleted {
      try cluster.delete(Node.self, "n1")
    } else {
      try cluster.patch(
        Node.self, "n1", "spec: {taints: [{key: node.kubernetes.io/out-of-service, effect: NoExecute}]}")
    }
    try cluster.settle()
    #expect(attachedNodes == ["n2"])
  }

  @Test func aVolumeLeavesASelfFencingNodeOnceAllWitnessesHaveAttestedItsSilence() throws {
    let names = ["node-fencing-controller", "taint-eviction-controller", "pod-garbage-collector-controller"]
    let others = (NodeControllerSet.all() + BatchControllerSet.all()).filter { names.contains($0.name) }
    let test = try Self(InMemoryCluster(controllers: StorageControllerSet.all() + others))
    let cluster = test.cluster
    try cluster.addNode("n3")
    try test.startPod()
    try test.attachAndMount()
    try cluster.addPod("second", claim: "c", on: "n2")
    try cluster.update(Node.self, "n1") {
      $0.metadata.annotations[FencingKey.promise] = "7 boot 5 n2=192.0.2.2 n3=192.0.2.3"
    }
    try cluster.update(Node.self, "n1", subresource: "status") {
      $0.status.nodeInfo.bootID = "boot"
      $0.status.conditions[0].status = .unknown
    }
    try cluster.settle()
    let request = try #require(cluster.get(Node.self, "n1")?.annotations[FencingKey.request])

    for window in 2...3 {
      #expect(test.attachedNodes == ["n1"])
      try cluster.update(Node.self, "n\(window)") {
        $0.metadata.annotations[FencingKey.report] = "\(request):\(window):2+3"
      }
      try cluster.advance(by: .seconds(20))
    }

    #expect(cluster.get(Pod.self, "first") == nil)
    #expect(test.attachedNodes == ["n2"] && test.listed(on: "n1") == [])
  }

  @Test func attachmentsOfOthersAreLeftAlone() throws {
    try cluster.addVolume("v", source: "csi: {driver: example.com, volumeHandle: h}")
    try cluster.apply(
      """
      apiVersion: storage.k8s.io/v1
      kind: VolumeAttachment
      metadata: {name: manual}
      spec: {attacher: example.com, nodeName: n1, source: {persistentVolumeName: v}}
      """)
    try cluster.advance(by: .seconds(600))
    #expect(attachedNodes == ["n1"])
  }

  @Test(arguments: [true, false])
  func anAttachmentEndsTwoMinutesAfterItsDriverDeclaresThatItNeedsNone(isMounted: Bool) throws {
    try startPod()
    if isMounted { try attachAndMount() }

    try cluster.apply(
      "{apiVersion: storage.k8s.io/v1, kind: CSIDriver, metadata: {name: example.com}, spec: {attachRequired: false}}"
    )
    try cluster.advance(by: .seconds(119))
    #expect(attachedNodes == ["n1"])

    try cluster.advance(by: .seconds(2))
    #expect(attachedNodes == [] && listed(on: "n1") == [])
  }

  @Test func aSilentAttacherIsReportedOnceAfterTwoMinutes() throws {
    try startPod()
    try cluster.advance(by: .seconds(118))
    #expect(cluster.events.isEmpty)

    try cluster.advance(by: .seconds(4))
    #expect(cluster.takeEvents().map(\.reason) == ["FailedAttachVolume"])
    try cluster.advance(by: .seconds(600))
    #expect(cluster.events.isEmpty)
  }
}
