import InMemoryCluster
import KubeHelpers
import KubeObject
import KubeTypes
import Kubelet
import Testing

@Suite("Admission")
struct PodAdmissionTests {
  /// Adds a pod with the marks of a local-path helper, and returns the reason of its rejection.
  private func addHelper(
    _ job: LocalPathPod.Job, in namespace: String = "kube-system", to node: RealNode
  ) throws -> String? {
    let name = job.namePrefix + "pvc-1"
    try node.add("\(name), namespace: \(namespace), labels: {\(LocalPathPod.label): pvc-1}")
    return node.cluster.list(Pod.self).first { $0.name == name && $0.namespace == namespace }?.status.reason
  }

  @Test("given a node at its limit of pods, then local-path helpers take no place, and a tenant's copy does")
  func helpersOnFullNode() throws {
    let node = try RealNode { description, _ in description.capacity["pods"] = Quantity(1) }

    #expect(try addHelper(.create, to: node) == "")
    try node.add()
    #expect(try addHelper(.delete, to: node) == "")
    #expect(try addHelper(.delete, in: "default", to: node) == "OutOfpods")

    #expect(try node.pod().status.phase == .running && node.machine.runtime.pods.count == 3)
  }

  @Test("given disk pressure, then a helper may delete a volume but not create one")
  func helpersUnderPressure() throws {
    let node = try RealNode()
    var usage = ResourceUsage(time: node.cluster.now)
    usage.nodeFileSystem = .init(
      capacityBytes: 100, availableBytes: 1, usedBytes: 0, inodes: 0, inodesFree: 0)
    try node.deliver(.usage(usage))

    #expect(try addHelper(.delete, to: node) == "")
    #expect(try addHelper(.create, to: node) == "Evicted")
  }

  @Test(
    "given a host port in use, then a pod is rejected only if their addresses overlap",
    arguments: [
      ("10.0.0.1", ["10.0.0.1", "10.0.0.2"], "NodePorts"),
      ("10.0.0.1", ["0.0.0.0", "10.0.0.2"], "NodePorts"),
      ("10.0.0.1", ["10.0.0.2", "0.0.0.0"], "NodePorts"), ("0.0.0.0", ["10.0.0.2"], "NodePorts"),
      ("10.0.0.1", ["10.0.0.2", "10.0.0.3"], ""),
    ])
  func hostPorts(held: String, wanted: [String], reason: String) throws {
    func ports(_ addresses: [String]) -> String {
      let entries = addresses.enumerated().map { "{containerPort: \($0 + 1), hostPort: 80, hostIP: \($1)}" }
      return "ports: [\(entries.joined(separator: ", "))]"
    }
    let node = try RealNode()
    try node.add("first", container: ports([held]))

    try node.add(container: ports(wanted))

    #expect(try node.pod().status.reason == reason)
  }
}
