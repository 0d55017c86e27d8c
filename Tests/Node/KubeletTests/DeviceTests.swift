import ControllerRuntime
import DeviceAllocation
import InMemoryCluster
import KubeClient
import KubeHelpers
import KubeObject
import KubeTypes
import Kubelet
import Testing

@Suite("Pods with devices")
struct DeviceTests {
  private let gpu = "example.com/gpu"
  private let wanting = "resources: {limits: {example.com/gpu: 1}}"

  private func offer(_ health: [String: Bool], on node: RealNode) throws {
    let list = DeviceList(health.mapValues { .init(isHealthy: $0) })
    try node.deliver(.devices(.listed(resource: gpu, list, hasPreferences: false)))
  }

  private func amounts(on node: RealNode) throws -> [Int64?] {
    let status = try node.node().status
    return [status.capacity[gpu]?.value, status.allocatable[gpu]?.value]
  }

  /// Those of each container that was created since the kubelet started.
  private func createdDevices(on node: RealNode) -> [String] {
    node.machine.calls.flatMap(\.devices.assignments).flatMap(\.devices.keys)
  }

  @Test func `a pod gets a healthy device, and one too many is rejected`() throws {
    let node = try RealNode()
    try offer(["a": false, "b": true], on: node)

    try node.add(container: wanting)
    try node.add("late", container: wanting)

    #expect(try node.pod().isReady && createdDevices(on: node) == ["b"] && amounts(on: node) == [2, 1])
    #expect(try node.main().allocatedResourcesStatus.first?.resources.map(\.health) == ["Healthy"])
    let late = try node.pod("late").status
    #expect(
      late.phase == .failed && late.reason == "UnexpectedAdmissionError" && late.containerStatuses.isEmpty)
  }

  @Test func `the device of a pod that was deleted by force is free only when its container has stopped`()
    throws
  {
    let node = try RealNode()
    try offer(["a": true], on: node)
    try node.add(container: wanting)
    node.machine.hangs = ["stopContainer"]
    _ = try node.cluster.send(.delete(node.pod(), gracePeriodSeconds: 0))

    try node.add("next", container: wanting)
    #expect(try node.pod("next").status.phase == .pending && node.reasons.contains("WaitingForDevices"))
    let stop = try #require(node.machine.calls.first { $0.name == "stopContainer" })
    try node.deliver(.runtimeResult(node.machine.runtime.perform(stop, now: node.cluster.now)))

    #expect(try node.pod("next").isReady && createdDevices(on: node) == ["a", "a"])
  }

  @Test func `a restart leaves a running pod alone, and frees the device of one that has vanished`() throws {
    let node = try RealNode()
    try offer(["a": true, "b": true], on: node)
    try node.add(container: wanting)
    try node.add("lost", container: wanting)
    let (pod, lost) = (try node.pod(), try node.pod("lost"))

    try node.restart {
      _ = try node.cluster.send(.delete(lost, gracePeriodSeconds: 0))
      node.machine.runtime.pods[lost.uid] = nil
    }
    #expect(try amounts(on: node) == [0, 0])
    try node.add("next", container: wanting)
    try offer(["a": true, "b": true], on: node)

    #expect(try node.pod() == pod && node.pod("next").isReady && createdDevices(on: node) == ["b"])
  }

  @Test func `after a reboot a pod waits for its plugin, and gets the same device`() throws {
    let node = try RealNode()
    try offer(["a": false, "b": true], on: node)
    try node.add(container: wanting)

    try node.restart { node.machine.runtime.pods = [:] }
    #expect(node.machine.runtime.pods.isEmpty)
    try offer(["a": true, "b": true], on: node)

    #expect(try node.pod().isReady && createdDevices(on: node) == ["b"])
  }

  @Test func `after a reboot without the checkpoint a pod still waits for its plugin`() throws {
    let node = try RealNode()
    try offer(["a": true], on: node)
    try node.add(container: wanting)
    let licence = "example.com/licence"
    _ = try node.cluster.send(.updateStatus(node.node().with { $0.status.capacity[licence] = Quantity(5) }))

    try node.restart {
      node.machine.runtime.pods = [:]
      node.machine.deviceCheckpoint = .lost
    }
    #expect(try node.machine.runtime.pods.isEmpty && amounts(on: node) == [0, 0])
    try node.add("licensed", container: "resources: {limits: {example.com/licence: 1}}")
    #expect(try node.pod("licensed").isReady)
    try offer(["a": true], on: node)

    #expect(try node.pod().isReady && createdDevices(on: node) == ["a"])
  }

  @Test func `without the checkpoint no device is given while a pod runs that the API no longer has`() throws
  {
    let node = try RealNode()
    try offer(["a": true], on: node)
    try node.add(container: wanting)
    let pod = try node.pod()
    node.machine.hangs = ["stopContainer"]
    try node.restart {
      _ = try node.cluster.send(.delete(pod, gracePeriodSeconds: 0))
      node.machine.deviceCheckpoint = .lost
    }
    try offer(["a": true], on: node)

    try node.add("next", container: wanting)
    #expect(createdDevices(on: node).isEmpty && node.reasons.contains("WaitingForDevices"))
    let stop = try #require(node.machine.calls.first { $0.name == "stopContainer" })
    try node.deliver(.runtimeResult(node.machine.runtime.perform(stop, now: node.cluster.now)))

    #expect(try node.pod("next").isReady && createdDevices(on: node) == ["a"])
  }

  @Test func `a resource loses its capacity some time after its plugin, and is then left to others`() throws {
    let node = try RealNode()
    try offer(["a": true], on: node)

    try node.deliver(.devices(.disconnected(resource: gpu)))
    #expect(try amounts(on: node) == [1, 0])
    try node.advance(301)
    #expect(try amounts(on: node) == [0, 0])
    _ = try node.cluster.send(.updateStatus(node.node().with { $0.status.capacity[gpu] = Quantity(5) }))
    try node.advance(1)

    #expect(try amounts(on: node) == [5, 5])
    #expect(try node.node().annotations["tern.dev/device-plugin-resources"] == nil)
  }

  @Test func `a pod that asks for a device class waits, as one with a resource claim does`() throws {
    let node = try RealNode()

    try node.add(container: "resources: {limits: {deviceclass.resource.kubernetes.io/gpu: 1}}")

    #expect(try node.pod().status.phase == .pending && node.reasons == ["FailedPrepareDynamicResources"])
  }
}
