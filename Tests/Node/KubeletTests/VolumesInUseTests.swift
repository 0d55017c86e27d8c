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
}
