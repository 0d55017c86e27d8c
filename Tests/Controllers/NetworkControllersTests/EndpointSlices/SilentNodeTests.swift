import KubeObject
import KubeTypes
import Testing

@testable import NetworkControllers

@Suite struct SilentNodeTests {
  private var loop = Loop(EndpointSliceController(maxEndpointsPerSlice: 10))

  private var avoided: [String] { loop.slices.compactMap { $0.annotations["tern.dev/avoided-endpoints"] } }
  private var unready: [String] {
    loop.sliceEndpoints.filter { $0.conditions.ready == false }.compactMap { $0.targetRef?.name }.sorted()
  }

  private mutating func start(_ spec: String = "{}", pods: [Pod]) throws {
    loop.put(try service(spec))
    loop.put(all: pods)
    label(nil)
  }

  /// Labels node b, and returns the verbs of the writes.
  @discardableResult
  private mutating func label(_ value: String?) -> [String] {
    loop.put(node("b").with { $0.metadata.labels["tern.dev/silent"] = value })
    return loop.settle()
  }

  @Test(arguments: [2, 150])
  mutating func `an endpoint neither is ready nor serves until its node returns`(size: Int) throws {
    try start(pods: (0..<size).map { pod($0, node: $0 == 0 ? "b" : "a") })

    let writes = [label("avoided"), label("lost")]

    #expect(writes == [["update"], []])
    #expect(unready == ["web-0"] && avoided == ["10.1.0.1"])
    #expect(loop.sliceEndpoints.allSatisfy { $0.conditions.serving == $0.conditions.ready })

    label(nil)

    #expect(unready.isEmpty && avoided.isEmpty)
  }

  @Test(arguments: [2, 150])
  mutating func `endpoints are avoided only while another is ready, in whichever slice`(size: Int) throws {
    try start(pods: (0..<size).map { pod($0, node: $0 == 0 ? "a" : "b") })
    label("lost")
    #expect(unready.count == size - 1)

    loop.put(pod(0, isReady: false))
    loop.settle()
    #expect(unready == ["web-0"] && avoided.isEmpty)

    loop.put(pod(0))
    loop.settle()
    #expect(unready.count == size - 1 && !unready.contains("web-0"))
  }

  @Test mutating func `each family names its avoided address, until the pod itself is not ready`() throws {
    try start("ipFamilies: [IPv4, IPv6]", pods: [pod(0, node: "b"), pod(1)])
    label("lost")
    #expect(avoided.sorted() == ["10.1.0.1", "fd00::1"])

    loop.put(pod(0, isReady: false, node: "b"))
    loop.settle()

    #expect(avoided.isEmpty && unready == ["web-0", "web-0"])
  }

  @Test mutating func `a Service that publishes addresses that are not ready is left alone`() throws {
    try start("publishNotReadyAddresses: true", pods: [pod(0, node: "b"), pod(1)])

    let writes = label("lost")

    #expect(writes.isEmpty && unready.isEmpty)
  }
}
