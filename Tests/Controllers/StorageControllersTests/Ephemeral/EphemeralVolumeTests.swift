import ControllerRuntime
import InMemoryCluster
import KubeObject
import KubeTypes
import Testing

struct EphemeralVolumeTests {
  @Test func aPodGetsItsOwnClaimOnceAStrangersIsOutOfTheWay() throws {
    let cluster = try InMemoryCluster.withStorageControllers()
    try cluster.addClaim("p-scratch")
    try cluster.settle()
    cluster.takeEvents()
    try cluster.apply(
      """
      apiVersion: v1
      kind: Pod
      metadata: {name: p}
      spec:
        nodeName: n1
        containers: [{name: c, image: i}]
        volumes:
        - name: scratch
          ephemeral:
            volumeClaimTemplate:
              metadata: {labels: {a: b}}
              spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 5Gi}}}
      """)
    try cluster.settle()
    #expect(
      cluster.takeEvents().map(\.message) == [
        "ephemeral volume scratch: PVC default/p-scratch was not created for pod default/p (pod is not owner)"
      ])

    try cluster.delete(PersistentVolumeClaim.self, "p-scratch")
    try cluster.settle()
    let claim = try #require(cluster.claim("p-scratch"))
    #expect(claim.controller?.uid == cluster.get(Pod.self, "p")?.uid)
    #expect(claim.labels["a"] == "b" && claim.spec.resources.requests["storage"] == Quantity("5Gi"))
  }
}
