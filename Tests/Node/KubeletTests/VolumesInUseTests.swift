import KubeTypes
import Kubelet
import Testing

@Suite struct VolumesInUseTests {
  @Test func `a pod whose claim is missing keeps no other volume attached`() throws {
    let (node, volume) = (try RealNode(), "kubernetes.io/csi/driver^handle")
    try node.deliver(.heldVolumes([volume]))
    try node.add(spec: "volumes: [{name: v, persistentVolumeClaim: {claimName: missing}}]")
    #expect(try node.node().status.volumesInUse == [volume])

    try node.deliver(.heldVolumes([]))

    #expect(try node.node().status.volumesInUse == [])
  }

  @Test func `changes apply to the volumes that were held at the start`() throws {
    let node = try RealNode()
    try node.deliver(.heldVolumes(["a", "b"]))

    try node.deliver(.volumeHolds(["a": false, "c": true]))

    #expect(try node.node().status.volumesInUse == ["b", "c"])
  }
}
