import ControllerRuntime
import InMemoryCluster
import KubeHelpers
import KubeObject
import KubeTypes
import Testing

extension InMemoryCluster {
  fileprivate func addClass(provisioner: String = "example.com", _ more: String = "") throws {
    try apply(
      """
      {apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: late}, provisioner: \(provisioner),
       volumeBindingMode: WaitForFirstConsumer, \(more)}
      """)
  }

  fileprivate func addClaim(_ name: String, class className: String = "late", mode: String = "ReadWriteOnce")
    throws
  {
    try apply(
      """
      {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: \(name)},
       spec: {storageClassName: \(className), accessModes: [\(mode)], resources: {requests: {storage: 2Gi}}}}
      """)
  }

  fileprivate func addVolume(
    _ name: String, size: String = "2Gi", on node: String? = nil, labels: String = ""
  ) throws {
    let affinity = node.map {
      "nodeAffinity: {required: {nodeSelectorTerms: "
        + "[{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [\($0)]}]}]}}"
    }
    try apply(
      """
      {apiVersion: v1, kind: PersistentVolume, metadata: {name: \(name), labels: {\(labels)}}, status: {phase: Available},
       spec: {storageClassName: late, accessModes: [ReadWriteOnce], capacity: {storage: \(size)},
              csi: {driver: example.com, volumeHandle: \(name)}, \(affinity ?? "")}}
      """)
  }

  /// Does the volume binder's part.
  fileprivate func complete(_ claim: String, with volume: String) throws {
    try patch(
      PersistentVolumeClaim.self, claim,
      "{metadata: {annotations: {pv.kubernetes.io/bind-completed: 'yes'}}, spec: {volumeName: \(volume)}}")
  }

  fileprivate func schedule(_ name: String, claim: String) throws -> String {
    try schedule(name, spec: "volumes: [{name: data, persistentVolumeClaim: {claimName: \(claim)}}]")
  }

  fileprivate func selectedNode(of claim: String) -> String? {
    get(PersistentVolumeClaim.self, claim)?.selectedNode
  }
}

@Suite struct VolumeTests {
  @Test func aPodWaitsForItsClaimAndFollowsItsVolume() throws {
    let cluster = try InMemoryCluster.withScheduler(nodes: 3)
    #expect(try cluster.schedule("db", claim: "data").contains(": persistentvolumeclaim \"data\" not found."))
    try cluster.addClaim("data", class: "immediate")
    #expect(try cluster.outcome("db").contains(": pod has unbound immediate PersistentVolumeClaims."))

    try cluster.addVolume("disk", on: "n3")
    try cluster.complete("data", with: "disk")

    #expect(try cluster.outcome("db") == "n3")
  }

  @Test func eachPodReservesTheSmallestFreeVolumeOfItsNode() throws {
    let cluster = try InMemoryCluster.withScheduler(nodes: 2)
    try cluster.addClass(provisioner: "kubernetes.io/no-provisioner")
    try cluster.addVolume("tiny", size: "1Gi", on: "n1")
    try cluster.addVolume("large", size: "9Gi", on: "n2")
    try cluster.addVolume("small", size: "3Gi", on: "n2")
    for name in ["a", "b", "c"] { try cluster.addClaim(name) }
    for name in ["a", "b"] {
      try cluster.addPod(name, spec: "volumes: [{name: data, persistentVolumeClaim: {claimName: \(name)}}]")
    }

    #expect(
      try cluster.schedule("c", claim: "c").contains(
        "2 node(s) didn't find available persistent volumes to bind."))

    #expect(cluster.list(PersistentVolume.self).map(\.spec.claimRef?.name) == ["b", "a", nil])
    #expect(try cluster.outcome("a") == "")
    #expect(cluster.get(Pod.self, "a")?.status.nominatedNodeName == "n2")
    try cluster.complete("a", with: "small")
    #expect(try cluster.outcome("a") == "n2")
  }

  @Test func aProvisionerGetsANodeAndCanAskForAnother() throws {
    let cluster = try InMemoryCluster.withScheduler(nodes: 3)
    try cluster.addClass(
      "allowedTopologies: [{matchLabelExpressions: [{key: topology.kubernetes.io/zone, values: [b]}]}]")
    try cluster.addClaim("data")
    _ = try cluster.schedule("db", claim: "data")
    #expect(cluster.selectedNode(of: "data") == "n2")

    try cluster.update(PersistentVolumeClaim.self, "data") {
      $0.metadata.annotations[VolumeAnnotation.selectedNode] = nil
    }
    #expect(try cluster.outcome("db").hasSuffix("provisioning failed for PVC \"data\""))
    try cluster.advance(by: .seconds(2))
    #expect(cluster.selectedNode(of: "data") == "n2")

    try cluster.complete("data", with: "disk")
    try cluster.addVolume("disk", on: "n2")
    try cluster.patch(PersistentVolume.self, "disk", "spec: {claimRef: {namespace: default, name: data}}")
    #expect(try cluster.outcome("db") == "n2")
  }

  @Test func aFailedWriteAndATimeoutEndTheAttempt() throws {
    let cluster = try InMemoryCluster.withScheduler(nodes: 1)
    try cluster.addClass()
    try cluster.addClaim("data")
    cluster.intercept = { $0.verbName == "update" ? .badRequest("not today") : nil }
    #expect(
      try cluster.schedule("db", claim: "data") == "running PreBind plugin \"VolumeBinding\": not today")

    cluster.intercept = nil
    try cluster.advance(by: .seconds(602))

    #expect(cluster.selectedNode(of: "data") == "n1")
    #expect(try cluster.outcome("db").hasSuffix("binding volumes: context deadline exceeded"))
  }

  @Test func provisioningNeedsCapacity() throws {
    let cluster = try InMemoryCluster.withScheduler(nodes: 3)
    try cluster.addClass()
    try cluster.apply(
      "{apiVersion: storage.k8s.io/v1, kind: CSIDriver, metadata: {name: example.com}, spec: {storageCapacity: true}}"
    )
    try cluster.addClaim("data")
    #expect(try cluster.schedule("db", claim: "data").contains("3 node(s) did not have enough free storage."))

    for (node, size) in [("n1", "1Gi"), ("n3", "5Gi")] {
      try cluster.apply(
        """
        {apiVersion: storage.k8s.io/v1, kind: CSIStorageCapacity, metadata: {name: \(node)}, storageClassName: late,
         capacity: \(size), nodeTopology: {matchLabels: {kubernetes.io/hostname: \(node)}}}
        """)
    }
    try cluster.settle()

    #expect(cluster.selectedNode(of: "data") == "n3")
  }

  @Test func attachedVolumesCountAgainstTheLimitOfTheNode() throws {
    let cluster = try InMemoryCluster.withScheduler(nodes: 1)
    try cluster.apply(
      """
      {apiVersion: storage.k8s.io/v1, kind: CSINode, metadata: {name: n1},
       spec: {drivers: [{name: example.com, nodeID: n1, allocatable: {count: 2}}]}}
      ---
      {apiVersion: storage.k8s.io/v1, kind: VolumeAttachment, metadata: {name: old},
       spec: {attacher: example.com, nodeName: n1, source: {persistentVolumeName: old}}}
      """)
    for name in ["a", "b", "old"] {
      try cluster.addVolume(name)
      try cluster.addClaim(name)
      try cluster.complete(name, with: name)
    }

    #expect(try cluster.schedule("first", claim: "a") == "n1")
    #expect(try cluster.schedule("sharing", claim: "a") == "n1")
    #expect(try cluster.schedule("second", claim: "b").contains("1 node(s) exceed max volume count."))
    try cluster.delete(VolumeAttachment.self, "old")
    #expect(try cluster.outcome("second") == "n1")
  }

  @Test func aClaimForOnePodIsNotSharedAndKeepsToItsZone() throws {
    let cluster = try InMemoryCluster.withScheduler(nodes: 3)
    try cluster.addVolume("disk", labels: "failure-domain.beta.kubernetes.io/zone: b__c")
    try cluster.addClaim("data", mode: "ReadWriteOncePod")
    try cluster.complete("data", with: "disk")

    #expect(try cluster.schedule("first", claim: "data") == "n2")
    #expect(
      try cluster.schedule("second", claim: "data").contains("ReadWriteOncePod access mode already in-use"))
    try cluster.removePod("first")
    #expect(try cluster.outcome("second") == "n2")
  }

  @Test func anInlineDiskIsSharedOnlyAmongReaders() throws {
    let cluster = try InMemoryCluster.withScheduler(nodes: 1)
    func disk(readOnly: Bool) -> String {
      "volumes: [{name: d, gcePersistentDisk: {pdName: d, readOnly: \(readOnly)}}]"
    }

    #expect(try cluster.schedule("one", spec: disk(readOnly: true)) == "n1")
    #expect(try cluster.schedule("two", spec: disk(readOnly: true)) == "n1")
    #expect(
      try cluster.schedule("writer", spec: disk(readOnly: false)).contains("1 node(s) had no available disk.")
    )
  }

  @Test func anEphemeralVolumeNeedsAClaimOfItsOwnPod() throws {
    let cluster = try InMemoryCluster.withScheduler(nodes: 1)
    let template = "{spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}"
    let outcome = try cluster.schedule(
      "db", spec: "volumes: [{name: tmp, ephemeral: {volumeClaimTemplate: \(template)}}]")
    #expect(
      outcome.contains(
        "waiting for ephemeral volume controller to create the persistentvolumeclaim \"db-tmp\"."))

    try cluster.addClaim("db-tmp")

    #expect(try cluster.outcome("db").contains("(pod is not owner)"))
  }
}
