import ControllerRuntime
import KubeObject
import KubeTypes
import NFTables
import Testing

@testable import KubeProxy

@Suite struct LostNodesTests {
  private static let web = Frontend(address: IPAddress("10.96.0.1")!, transport: .tcp, port: 80)

  private var harness: ProxyHarness

  init() throws {
    harness = try ProxyHarness(services: [service()], slices: [slice("1")])
    harness.change(.replace([], resourceVersion: "1"), .lostNodes)
  }

  /// It has the endpoints 4 to 7.
  private static func node(_ name: String = "other") throws -> PackedObject {
    try object(
      """
      metadata: {name: \(name), labels: {tern.dev/silent: lost}}
      spec: {podCIDRs: [10.244.0.4/30]}
      status: {addresses: [{type: InternalIP, address: 192.168.0.2}]}
      """)
  }

  private static func server(_ address: String) throws -> Destination {
    Destination(address: try ip(address), port: 8080)
  }

  @Test mutating func `only connections through a Service to the node and its pods are reset`()
    throws
  {
    let (pod, host, other) = try (
      Self.server("10.244.0.5"), Self.server("192.168.0.2"), Self.server("10.244.0.2")
    )

    let update = harness.change(.put(try Self.node()), .lostNodes)

    let lost = try #require(update?.lostServers)
    #expect([pod, host, other].filter { lost.contains($0, through: Self.web) } == [pod, host])
    #expect(!lost.contains(pod, through: Frontend(address: pod.address, transport: .tcp, port: pod.port)))
  }

  @Test mutating func `each loss resets connections once`() throws {
    let node = try Self.node()
    let updates: [WatchUpdate] = [
      .put(node), .put(node), .replace([node], resourceVersion: "2"), .remove(node), .put(node),
    ]

    let resets = updates.map { harness.change($0, .lostNodes)?.lostServers != nil }

    #expect(resets == [true, false, false, false, true])
  }

  @Test mutating func `nothing is reset for a loss before the start, or for the proxy's own node`() throws {
    harness = try ProxyHarness()

    let earlier = harness.change(.replace([try Self.node()], resourceVersion: "1"), .lostNodes)
    let own = harness.change(.put(try Self.node("node")), .lostNodes)

    #expect(earlier == nil && own == nil)
  }

  @Test mutating func `a node that returns before the next update keeps its connections`() throws {
    harness.deliver(.put(try Self.node()), to: .lostNodes)

    let update = harness.change(.remove(try Self.node()), .lostNodes)

    #expect(update == nil)
  }

  @Test(arguments: [false, true])
  mutating func `a last endpoint is reset only if it is replaced while its node is lost`(returns: Bool) throws
  {
    let last = try Self.server("10.244.0.5")
    harness.change(.put(try slice("5")), .slices)
    let atLoss = harness.change(.put(try Self.node()), .lostNodes)?.lostServers

    if returns { harness.change(.remove(try Self.node()), .lostNodes) }
    let later = harness.change(.put(try slice("1")), .slices)?.lostServers

    #expect(atLoss?.contains(last, through: Self.web) == false)
    #expect(later?.contains(last, through: Self.web) == (returns ? nil : true))
  }

  @Test(arguments: [false, true])
  mutating func `a Service that opts out or has no endpoint keeps its connections`(optsOut: Bool) throws {
    if optsOut {
      let kept = Service(try service()).with {
        $0.metadata.annotations["tern.dev/reset-connections"] = "false"
      }
      harness.change(.put(kept.packed), .services)
    } else {
      harness.change(.remove(try slice("1")), .slices)
    }

    let lost = harness.change(.put(try Self.node()), .lostNodes)?.lostServers

    #expect(try lost?.contains(Self.server("10.244.0.5"), through: Self.web) == false)
  }

  @Test mutating func `servers learn of the resets when their node responds again, and not before`() throws {
    let lost = try Self.node()
    let avoided = Node(lost).with { $0.metadata.labels["tern.dev/silent"] = "avoided" }.packed
    let updates: [WatchUpdate] = [
      .put(avoided), .remove(avoided), .put(lost), .put(avoided), .remove(avoided),
    ]

    let returned = updates.map { harness.change($0, .lostNodes)?.returnedRanges.map(\.text) }

    #expect(returned == [nil, nil, [], nil, ["10.244.0.4/30", "192.168.0.2/32"]])
  }

  @Test mutating func `a reset waits after a slow search of the flows`() throws {
    harness.deliver(.put(try Self.node("first")), to: .lostNodes)
    harness.settle(flowSearch: .seconds(1))

    let early = harness.change(.put(try Self.node()), .lostNodes)
    #expect(early == nil && harness.proxy.deadline == .seconds(4))

    harness.uptime = .seconds(4)
    let due = harness.change(.connected, .lostNodes)
    #expect(due?.lostServers != nil)
  }

  @Test mutating func `a UDP flow stays with an avoided endpoint until its node is lost`() throws {
    let udp = "port: 8080, protocol: UDP"
    harness.change(.put(try service(port: "port: 80, protocol: UDP")), .services)
    harness.change(.put(try slice("1", "4", port: udp)), .slices)
    var endpoints = EndpointSlice(try slice("1", "4, conditions: {ready: false, serving: false}", port: udp))
    endpoints.metadata.annotations["tern.dev/avoided-endpoints"] = "10.244.0.4"

    let avoidance = harness.change(.put(endpoints.packed), .slices)
    let loss = harness.change(.put(try Self.node()), .lostNodes)

    #expect(harness.routes["10.96.0.1:80/udp"]?.endpoints.numbers == [1])
    #expect(avoidance?.staleFlows.isEmpty == true)
    let server = try Self.server("10.244.0.4")
    let frontend = Frontend(address: Self.web.address, transport: .udp, port: 80)
    #expect(loss?.lostServers?.contains(server, through: frontend) == true)
  }

  @Test func `an avoided endpoint of a subset keeps its UDP flows, and another takes new ones`() throws {
    let endpoints = EndpointSlice(try slice("1", "2", "3", port: "port: 8080, protocol: UDP"))
    var info = SliceInfo(endpoints, nodeName: "node")
    func select(from info: SliceInfo) -> EndpointSelection? {
      let key = EndpointSelection.Key(name: "", transport: .udp, family: .v4)
      return EndpointSelection.all([key], from: [info], zone: "", subset: .init(count: 1, seed: 0))[key]
    }
    let before = try #require(select(from: info))

    for number in before.cluster.numbers { info.members[number - 1].state = .avoided }
    let after = try #require(select(from: info))

    #expect(after.avoided == before.cluster)
    #expect(after.cluster.count == 1 && after.cluster != before.cluster)
  }

  @Test mutating func `a node goes on using its own avoided endpoints for the policy Local`() throws {
    let unready = "conditions: {ready: false, serving: false}"
    var endpoints = EndpointSlice(
      try slice(
        "1, nodeName: third", "2, nodeName: node, \(unready)", "3, nodeName: node, \(unready)",
        "4, nodeName: other, \(unready)"))
    endpoints.metadata.annotations["tern.dev/avoided-endpoints"] = "10.244.0.2,10.244.0.4"

    harness.change(.put(try service("web", "internalTrafficPolicy: Local")), .services)
    harness.change(.put(endpoints.packed), .slices)

    let route = try #require(harness.routes["10.96.0.1:80/tcp"])
    #expect(route.endpoints.numbers == [2])
    #expect(route.servingEndpoints.numbers == [1, 2])
  }
}
