import Bytes
import ControllerRuntime
import KubeHelpers
import KubeObject
import KubeTypes
import Testing

@testable import NetworkControllers

@Suite struct EndpointSliceControllerTests {
  private func loop(_ spec: String = "{}", capacity: Int = 10, pods: [Pod]) throws -> Loop<
    EndpointSliceController
  > {
    var loop = Loop(EndpointSliceController(maxEndpointsPerSlice: capacity))
    loop.put(try service(spec))
    loop.put(all: pods)
    loop.settle()
    return loop
  }

  @Test func `a Service without pods has a placeholder, which is reused for its first pod and back`() throws {
    var loop = try loop(pods: [])
    let placeholder = try #require(loop.slices.first)
    #expect(
      placeholder.ports.isEmpty && placeholder.endpoints.isEmpty && placeholder.controller?.uid == "web-uid")
    #expect(
      placeholder.labels == [
        NetworkLabel.serviceName: "web", NetworkLabel.sliceManagedBy: SliceIndex.manager,
      ])

    loop.put(pod(0))
    #expect(loop.settle() == ["update"])
    #expect(loop.slices.first?.ports.map(\.port) == [8080])

    loop.remove(pod(0))
    #expect(loop.settle() == ["update"])
    #expect(loop.slices.first?.ports.isEmpty == true)
  }

  @Test(arguments: [false, true])
  func `conditions tell ready, serving and terminating apart`(publishesNotReady: Bool) throws {
    let terminating = pod(2).with { $0.metadata.deletionTimestamp = Timestamp(seconds: 1) }
    let pods = [pod(0), pod(1, isReady: false), terminating, pod(3).with { $0.status.phase = .failed }]

    let endpoints = try loop("publishNotReadyAddresses: \(publishesNotReady)", pods: pods).sliceEndpoints

    #expect(endpoints.map(\.conditions.ready) == [true, publishesNotReady, publishesNotReady])
    #expect(endpoints.map(\.conditions.serving) == [true, false, true])
    #expect(endpoints.map(\.conditions.terminating) == [false, false, true])
  }

  @Test func `each family and each number of a named port has its own slice`() throws {
    let ports = "ports: [{port: 80, targetPort: http, protocol: TCP}]"
    var loop = try loop(
      "{ipFamilies: [IPv4, IPv6], \(ports)}", pods: [pod(0, namedPort: 81), pod(1, namedPort: 82)])
    #expect(
      loop.slices.map { "\($0.addressType) \($0.ports[0].port ?? 0) \($0.endpoints[0].addresses[0])" } == [
        "IPv4 81 10.1.0.1", "IPv4 82 10.1.0.2", "IPv6 81 fd00::1", "IPv6 82 fd00::2",
      ])

    loop.put(try service(ports))

    #expect(loop.settle() == ["delete", "delete"])
    #expect(loop.slices.map(\.addressType) == ["IPv4", "IPv4"])
  }

  @Test func `new endpoints fill a slice that changes anyway, else one that fits them all, else a new one`()
    throws
  {
    var loop = try loop(pods: (10..<37).map { pod($0) })
    func sizes() -> [Int] { loop.slices.map(\.endpoints.count) }
    #expect(sizes() == [10, 10, 7])

    loop.remove(pod(10))
    loop.put(pod(40))
    #expect(loop.settle() == ["update"] && sizes() == [10, 10, 7])

    loop.put(all: [pod(41), pod(42)])
    #expect(loop.settle() == ["update"] && sizes() == [10, 10, 9])

    loop.put(all: [pod(43), pod(44)])
    #expect(loop.settle() == ["create"] && sizes() == [10, 10, 9, 2])
  }

  @Test func `labels follow the Service, and a headless one is marked`() throws {
    var loop = try loop("clusterIP: None", pods: [pod(0)])

    loop.put(
      try service("clusterIP: None").with {
        $0.metadata.labels = ["team": "x", NetworkLabel.serviceName: "y"]
      })

    #expect(loop.settle() == ["update"])
    let labels = try #require(loop.slices.first).labels
    #expect(
      labels["team"] == "x" && labels[NetworkLabel.serviceName] == "web"
        && labels[NetworkLabel.headless] == "")
  }

  @Test func `slices of an earlier Service are replaced, and those of another manager are left alone`() throws
  {
    var loop = try loop(pods: [pod(0)])
    let custom = try #require(loop.slices.first).with {
      $0.metadata.name = "custom"
      $0.metadata.labels[NetworkLabel.sliceManagedBy] = "example.com"
    }
    loop.put(custom)

    loop.put(try service().with { $0.metadata.uid = "second" })

    #expect(loop.settle() == ["create", "delete"])
    #expect(loop.slices.map(\.controller?.uid) == ["web-uid", "second"])
  }

  @Test func `a Service that is being deleted gets no new slice`() throws {
    var loop = try loop(pods: [pod(0)])

    loop.put(try service().with { $0.metadata.deletionTimestamp = Timestamp(seconds: 1) })
    loop.remove(loop.slices[0])

    #expect(loop.settle() == [])
  }

  @Test func `a pod is listed once its node is known, and follows the node's zone`() throws {
    var loop = try loop(pods: [pod(0, node: "b")])
    #expect(loop.sliceEndpoints.isEmpty && loop.events.count == 1)

    loop.put(node("b"))
    loop.settle()
    #expect(loop.sliceEndpoints.map(\.zone) == ["b"])

    loop.put(node("b").with { $0.metadata.labels = [:] })
    loop.settle()
    #expect(loop.sliceEndpoints.map(\.zone) == [nil])
  }

  @Test func `one failed pod of a large Service costs one write, and no look at the other pods`() throws {
    var loop = try loop(pods: (0..<300).map { pod($0) })
    var tracked = ServiceTracker.Changes()
    tracked.pods = ["web-7"]

    loop.put(pod(7, isReady: false))
    let scope = SliceScope(
      try #require(SelectingService(service())), changes: tracked, slices: loop.slices,
      index: SliceIndex(capacity: 10), cache: loop.cache)

    #expect(scope.slices.count == 1 && scope.desired.values.map(\.count) == [10])
    #expect(loop.settle() == ["update"])
    #expect(loop.sliceEndpoints.filter { $0.conditions.ready == false }.map(\.targetRef?.name) == ["web-7"])
  }

  @Test(arguments: 1...3 as ClosedRange<UInt64>)
  func `after any changes, edits by others and failed writes, a large Service has each pod exactly once`(
    seed: UInt64
  ) throws {
    var random = SplitMix64(seed: seed)
    func randomPod(_ number: Int) -> Pod {
      pod(number, isReady: .random(using: &random), namedPort: .random(in: 81...82, using: &random))
        .with { $0.metadata.uid = "\(random.next())" }
    }
    let spec = "{ipFamilies: [IPv4, IPv6], ports: [{port: 80, targetPort: http, protocol: TCP}]}"
    var loop = try loop(spec, capacity: 5, pods: (0..<70).map(randomPod))

    for _ in 0..<30 {
      for _ in 0..<Int.random(in: 1...4, using: &random) {
        let number = Int.random(in: 0..<80, using: &random)
        let (one, other) = (loop.slices[number % 9], loop.slices[number % 13])
        switch Int.random(in: 0..<8, using: &random) {
        case 0: loop.remove(one)
        case 1: loop.put(one.with { $0.endpoints = other.endpoints })
        case 2, 3: loop.remove(pod(number))
        default: loop.put(randomPod(number))
        }
      }
      loop.settle { Int.random(in: 0..<4, using: &random) == 0 }
      loop.wait()
    }
    loop.settle()

    let listed = loop.slices.flatMap { slice in
      slice.endpoints.map { "\($0.addresses[0]) \(slice.ports[0].port ?? 0) \($0.conditions.ready == true)" }
    }
    let expected = loop.cache.list(Pod.self).flatMap { pod in
      pod.status.podIPs.map { "\($0.ip) \(pod.spec.containers[0].ports[0].containerPort) \(pod.isReady)" }
    }
    #expect(listed.sorted() == expected.sorted())
    #expect(loop.slices.allSatisfy { (1...5).contains($0.endpoints.count) })
  }
}
