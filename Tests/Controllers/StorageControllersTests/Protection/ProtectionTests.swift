import ControllerRuntime
import InMemoryCluster
import KubeObject
import KubeTypes
import Testing

struct ProtectionTests {
  let cluster: InMemoryCluster

  init() throws {
    cluster = try .withStorageControllers()
    try cluster.addVolume("v")
    try cluster.addClaim("c")
    try cluster.settle()
  }

  @Test func aClaimOutlivesItsPodsAndAVolumeItsClaim() throws {
    try cluster.addPod("running", claim: "c", on: "n1")
    try cluster.addPod("unscheduled", claim: "c")
    try cluster.delete(PersistentVolume.self, "v")
    try cluster.delete(PersistentVolumeClaim.self, "c")
    try cluster.settle()
    #expect(cluster.claim("c")?.isDeleting == true)
    #expect(cluster.volume("v")?.isDeleting == true)

    try cluster.delete(Pod.self, "running", gracePeriodSeconds: 0)
    try cluster.settle()
    #expect(cluster.claim("c") == nil)
    #expect(cluster.volume("v") == nil)
  }

  @Test func aPodThatTheCacheLacksKeepsItsClaim() throws {
    cluster.manager.breakWatches(of: Pod.resource, for: .seconds(20), relists: true)
    try cluster.addPod("p", claim: "c", on: "n1")
    try cluster.delete(PersistentVolumeClaim.self, "c")
    try cluster.advance(by: .seconds(10))
    #expect(cluster.claim("c") != nil)

    try cluster.delete(Pod.self, "p", gracePeriodSeconds: 0)
    try cluster.advance(by: .seconds(20))
    #expect(cluster.claim("c") == nil)
  }

  @Test func anOrdinaryClaimNamedLikeAnEphemeralOneIsKeptButAForeignOneIsNot() throws {
    for name in ["p-0", "p-1"] { try cluster.addClaim(name) }
    try cluster.apply(
      """
      apiVersion: v1
      kind: Pod
      metadata: {name: p}
      spec:
        nodeName: n1
        containers: [{name: c, image: i}]
        volumes:
        - {name: data, persistentVolumeClaim: {claimName: p-0}}
        - name: "1"
          ephemeral:
            volumeClaimTemplate: {spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}
      """)
    try cluster.advance(by: .seconds(1))
    let foreign = try #require(cluster.claim("p-1")).uid

    for name in ["p-0", "p-1"] { try cluster.delete(PersistentVolumeClaim.self, name) }
    try cluster.advance(by: .seconds(1))

    #expect(cluster.claim("p-0")?.isDeleting == true)
    #expect(cluster.claim("p-1")?.uid != foreign)
  }

  @Test func anAttributesClassOutlivesItsUsers() throws {
    try cluster.apply(
      """
      apiVersion: storage.k8s.io/v1
      kind: VolumeAttributesClass
      metadata: {name: fast}
      driverName: example.com
      parameters: {iops: "1000"}
      """)
    try cluster.addClaim("user", spec: "volumeAttributesClassName: fast")
    try cluster.settle()
    try cluster.delete(VolumeAttributesClass.self, "fast")
    try cluster.settle()
    #expect(cluster.get(VolumeAttributesClass.self, "fast")?.isDeleting == true)

    try cluster.delete(PersistentVolumeClaim.self, "user")
    try cluster.settle()
    #expect(cluster.get(VolumeAttributesClass.self, "fast") == nil)
  }
}
