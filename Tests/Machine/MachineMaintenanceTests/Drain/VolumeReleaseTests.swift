import KubeObject
import KubeTypes
import Testing

@testable import MachineMaintenance

@Suite struct VolumeReleaseTests {
  private func release(readiness: ConditionStatus) -> VolumeRelease {
    var node = Node()
    node.status.conditions = [NodeCondition.with { ($0.type, $0.status) = ("Ready", readiness) }]
    node.status.volumesInUse = ["kubernetes.io/csi/d^db", "kubernetes.io/csi/d^logs"]
    let logs: JSONValue = ["spec": ["csi": ["driver": "d", "volumeHandle": "logs"]]]
    return VolumeRelease(node, staying: [PersistentVolume(logs)])
  }

  @Test func `an unmount blocks the drain, and the volume of a pod that stays does not`() {
    let found = release(readiness: .true)

    #expect(found.obstacles == ["volume kubernetes.io/csi/d^db is still in use"])
    #expect(found.warnings == ["volume kubernetes.io/csi/d^logs is still in use by a pod that stays"])
  }

  @Test(arguments: [("avoided", false), ("lost", true)])
  func `a silent node that is still ready is waited for until it is lost`(label: String, isDown: Bool) {
    var node = Node()
    node.status.conditions = [NodeCondition.with { ($0.type, $0.status) = ("Ready", .true) }]
    node.status.volumesInUse = ["kubernetes.io/csi/d^db"]

    node.metadata.labels["tern.dev/silent"] = label

    #expect(node.isDown == isDown)
    #expect(VolumeRelease(node, staying: []).obstacles.isEmpty == isDown)
  }

  @Test func `an unreachable node is not waited for`() {
    let found = release(readiness: .unknown)

    #expect(found.obstacles.isEmpty && found.warnings.count == 2)
  }
}
