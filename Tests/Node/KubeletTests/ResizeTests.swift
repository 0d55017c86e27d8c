import ControllerRuntime
import InMemoryCluster
import KubeHelpers
import KubeObject
import KubeTypes
import Kubelet
import Testing

@Suite("Resizing a pod in place")
struct ResizeTests {
  private let node: RealNode

  init() throws { node = try RealNode() }

  private func add(_ name: String = "web", policy: String = "NotRequired") throws {
    let policy = "resizePolicy: [{resourceName: cpu, restartPolicy: \(policy)}]"
    try node.add(name, container: "resources: {requests: {cpu: 1}}, \(policy)")
    _ = node.takeCalls()
  }

  private func resize(to millicores: Int64) throws {
    let pod = try node.pod().with {
      $0.spec.containers[0].resources.requests["cpu"] = Quantity(milli: millicores)
    }
    _ = try node.cluster.send(.update(pod, subresource: "resize"))
    try node.advance(0)
  }

  /// The allocated millicores, those in force, and the conditions.
  private func state() throws -> String {
    let amounts = [try node.main().allocatedResources, try node.main().resources?.requests]
    let conditions = try node.pod().status.conditions.filter { $0.type.hasPrefix("PodResize") }
    return (amounts.map { "\($0?["cpu"]?.milliValue ?? 0)" } + conditions.map { "\($0.type):\($0.reason)" })
      .joined(separator: " ")
  }

  private func addWithPodLimit(policy: String = "NotRequired") throws {
    try node.add(
      container: "resizePolicy: [{resourceName: cpu, restartPolicy: \(policy)}]",
      spec: "resources: {requests: {cpu: 1}, limits: {cpu: 1}}")
  }

  /// Returns the instances that the runtime is told to resize.
  private func resizePod(to millicores: Int64) throws -> [String] {
    let amounts: FieldMap<Quantity> = ["cpu": Quantity(milli: millicores)]
    let pod = try node.pod().with {
      $0.spec.resources = .with { ($0.requests, $0.limits) = (amounts, amounts) }
    }
    _ = try node.cluster.send(.update(pod, subresource: "resize"))
    try node.advance(0)
    return takeResized()
  }

  private func takeResized() -> [String] {
    defer { node.machine.calls = [] }
    return node.machine.calls.flatMap { call -> [String] in
      guard case .resize(let instances) = call.operation else { return [] }
      return ["pod"] + instances.map(\.spec.name)
    }
  }

  /// The pod's allocated millicores, and its limit in force.
  private func podState() throws -> [Int64?] {
    let status = try node.pod().status
    return [status.allocatedResources["cpu"]?.milliValue, status.resources?.limits["cpu"]?.milliValue]
  }

  @Test(
    "given the pod's own resources, then a container that inherits its limit follows its resize policy",
    arguments: [("NotRequired", ["pod", "main"], 0), ("RestartContainer", ["pod"], 1)])
  func podLevel(policy: String, resized: [String], restarts: Int) throws {
    try addWithPodLimit(policy: policy)

    #expect(try resizePod(to: 1500) == resized)

    #expect(try podState() == [1500, 1500] && node.main().restartCount == restarts)
    #expect(try state() == "0 0")
  }

  @Test("given no room for the pod's own resources, then it keeps what it has, also across a restart")
  func podLevelDeferred() throws {
    try addWithPodLimit()
    try add("other")

    #expect(try resizePod(to: 1500) == [])
    try node.restart()

    #expect(
      try podState() == [1000, 1000] && state() == "0 0 PodResizePending:Deferred" && takeResized() == [])
  }

  @Test("given a restart amid a resize of the pod's own resources, then its containers are still resized")
  func podLevelFailure() throws {
    try addWithPodLimit()
    node.machine.runtime.errors["resize"] = ("busy", nil)

    _ = try resizePod(to: 500)
    #expect(try podState() == [500, 1000])

    try node.restart { node.machine.runtime.errors = [:] }
    #expect(try podState() == [500, 500] && takeResized() == ["pod", "main"])
  }

  @Test("given room, then the container is resized without a restart")
  func inPlace() throws {
    try add()

    try resize(to: 1500)

    #expect(try state() == "1500 1500" && node.pod().status.observedGeneration == 2)
    #expect(node.takeCalls() == ["setUpVolumes", "resize"])
  }

  @Test("given the policy RestartContainer, then the pod is resized between the two instances")
  func withRestart() throws {
    try add(policy: "RestartContainer")

    try resize(to: 500)

    #expect(try state() == "500 500" && node.main().restartCount == 1)
    #expect(
      node.takeCalls().dropFirst() == [
        "stopContainer", "resize", "findImage", "createContainer", "startContainer",
      ])
  }

  @Test("given no room, then it is deferred, also across a restart, until another pod goes")
  func deferred() throws {
    try add()
    try add("other")

    try resize(to: 1500)
    try node.restart()
    #expect(try state() == "1000 1000 PodResizePending:Deferred")

    _ = try node.cluster.send(.delete(node.pod("other")))
    try node.advance(0)
    #expect(try state() == "1500 1500")
  }

  @Test(
    "given room for one deferred resize, then the older one gets it", arguments: [["a", "b"], ["b", "a"]])
  func deferredOrder(names: [String]) throws {
    try add()
    for name in names.sorted() { try node.add(name, container: "resources: {requests: {cpu: 100m}}") }
    for name in names {
      let pod = try node.pod(name).with {
        $0.spec.containers[0].resources.requests["cpu"] = Quantity(milli: 1200)
      }
      _ = try node.cluster.send(.update(pod, subresource: "resize"))
      try node.advance(1)
    }

    _ = try node.cluster.send(.delete(node.pod()))
    try node.advance(0)

    #expect(try names.map { try node.main($0).allocatedResources["cpu"]?.milliValue } == [1200, 100])
  }

  @Test("given a resize in progress under a kubelet that wrote no pod resources, then nothing restarts")
  func upgrade() throws {
    try addWithPodLimit(policy: "RestartContainer")
    var pod = try node.pod()
    pod.status.resources = nil
    pod.status.conditions.append(
      .with { ($0.type, $0.status, $0.observedGeneration) = ("PodResizeInProgress", .true, 1) })

    try node.restart { _ = try node.cluster.send(.updateStatus(pod)) }

    #expect(try node.main().restartCount == 0 && node.pod().isReady)
  }

  @Test("given a runtime that refuses, then the condition says so, and it is retried after a restart")
  func failure() throws {
    try add()
    node.machine.runtime.errors["resize"] = ("busy", nil)

    try resize(to: 500)
    #expect(try state() == "500 1000 PodResizeInProgress:Error")

    try node.restart { node.machine.runtime.errors = [:] }
    #expect(try state() == "500 500" && node.takeCalls().contains("resize"))
  }
}
