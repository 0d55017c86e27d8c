import ControllerRuntime
import DeviceAllocation
import InMemoryCluster
import KubeHelpers
import KubeObject
import KubeTypes
import Kubelet
import Testing

@Suite("Exclusive CPUs, swap and the crash back-off")
struct NodePolicyTests {
  private let node: RealNode

  init() throws {
    let topology = MachineTopology(
      cpus: (0..<4).map { .init(id: $0, core: $0 % 2, cache: 0, socket: 0, node: 0) })
    node = try RealNode { _, machine in
      machine.settings.cpuPolicy = CPUPolicy(topology, reservedCount: 1, options: [.wholeCores])
      machine.settings.allowsSwap = true
      machine.settings.maxRestartDelay = .seconds(3)
    }
  }

  @Test(arguments: [
    ("limits: {cpu: 2", [0, 2]), ("limits: {cpu: 1500m", [0, 1, 2, 3]), ("requests: {cpu: 2", [0, 1, 2, 3]),
  ])
  func `only whole CPUs of a Guaranteed pod leave the shared pool`(resources: String, shared: [Int]) throws {
    try node.add(container: "resources: {\(resources), memory: 1Gi}}")

    try node.restart()

    #expect(try node.pod().isReady && node.machine.deviceCheckpoint.cpus?.shared == Set(shared))
  }

  @Test func `a rejected pod has upstream's reason`() throws {
    try node.add(container: "resources: {limits: {cpu: 1, memory: 1Gi}}")

    let status = try node.pod().status
    #expect(
      status.phase == .failed && status.reason == "SMTAlignmentError" && status.containerStatuses.isEmpty)
  }

  @Test(arguments: [
    ("limits", "cpu", true), ("limits", "memory", false), ("requests", "cpu", false),
    ("requests", "memory", true),
  ])
  func `exclusive CPUs and memory with swap are not resized`(kind: String, resource: String, isRefused: Bool)
    throws
  {
    try node.add(container: "resources: {\(kind): {cpu: 2, memory: 1Gi}}")
    let amount = Quantity(resource == "cpu" ? "1" : "2Gi")
    let pod = try node.pod().with {
      $0.spec.containers[0].resources.requests[resource] = amount
      if kind == "limits" { $0.spec.containers[0].resources.limits[resource] = amount }
    }

    _ = try node.cluster.send(.update(pod, subresource: "resize"))
    try node.advance(0)

    #expect(try node.pod().status.conditions.contains { $0.reason == "Infeasible" } == isRefused)
    #expect(try (node.main().allocatedResources[resource] != amount) == isRefused)
  }

  @Test func `the back-off ends at the node's limit`() throws {
    try node.add()
    try node.exit(code: 1)

    try node.exit(code: 1)
    #expect(try node.main().state.waiting?.message.hasPrefix("back-off 3s ") == true)
    try node.advance(3)

    #expect(try node.main().restartCount == 2)
  }
}
