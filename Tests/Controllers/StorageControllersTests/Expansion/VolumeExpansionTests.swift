import ControllerRuntime
import InMemoryCluster
import KubeHelpers
import KubeObject
import KubeTypes
import Testing

struct VolumeExpansionTests {
  @Test(arguments: [
    ("csi: {driver: example.com, volumeHandle: h}", nil),
    ("gcePersistentDisk: {pdName: d}", "pd.csi.storage.gke.io"),
  ])
  func aLargerRequestIsLeftToTheResizer(source: String, resizer: String?) throws {
    let cluster = try InMemoryCluster.withStorageControllers()
    try cluster.addClass("growing", more: "allowVolumeExpansion: true")
    try cluster.addVolume("v", source: source, spec: "storageClassName: growing")
    try cluster.settle()
    try cluster.addClaim("c", spec: "storageClassName: growing")
    try cluster.settle()

    try cluster.patch(PersistentVolumeClaim.self, "c", "spec: {resources: {requests: {storage: 2Gi}}}")
    try cluster.advance(by: .seconds(60))

    #expect(cluster.events.map(\.reason) == ["ExternalExpanding"])
    #expect(cluster.claim("c")?.annotations[VolumeAnnotation.storageResizer] == resizer)
    #expect(cluster.claim("c")?.status.capacity["storage"] == Quantity("1Gi"))
  }
}
