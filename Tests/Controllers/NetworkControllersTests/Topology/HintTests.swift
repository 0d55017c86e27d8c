import KubeTypes
import Testing

@testable import NetworkControllers

@Suite struct HintTests {
  private func loop(_ service: Service, nodes: [Node], podsOn places: String) -> Loop<EndpointSliceController>
  {
    var loop = Loop(EndpointSliceController(maxEndpointsPerSlice: 3))
    loop.put(all: nodes)
    loop.put(service)
    loop.put(all: places.enumerated().map { pod($0, node: String($1)) })
    loop.settle()
    return loop
  }

  private func proportional() throws -> Service {
    try service("trafficDistribution: PreferSameNode", annotations: [NetworkAnnotation.topologyMode: "Auto"])
  }

  /// Returns one letter for each endpoint: the zone that it is hinted for, or a dash.
  private func zones(_ loop: Loop<EndpointSliceController>) -> String {
    loop.sliceEndpoints.map { $0.hints?.forZones.first?.name ?? "-" }.joined()
  }

  @Test(arguments: ["PreferClose", "PreferSameZone", "PreferSameNode"])
  func `a traffic distribution hints ready endpoints for where they are`(distribution: String) throws {
    var loop = loop(try service("trafficDistribution: \(distribution)"), nodes: [node("b")], podsOn: "abb")
    loop.put(pod(2, isReady: false, node: "b"))
    loop.settle()

    #expect(zones(loop) == "ab-")
    let nodes = loop.sliceEndpoints.flatMap { $0.hints?.forNodes.map(\.name) ?? [] }
    #expect(nodes == (distribution == "PreferSameNode" ? ["a", "b"] : []))

    loop.put(try service())
    loop.settle()
    #expect(zones(loop) == "---")
  }

  @Test func `proportional hints follow the zones' CPUs, and end with the annotation`() throws {
    var loop = loop(try proportional(), nodes: [node("b")], podsOn: "aaaaaabb")
    #expect(zones(loop) == "bbaaaabb")

    loop.put(node("a", cpu: 12))
    loop.settle()
    #expect(zones(loop) == "aaaaaabb")

    loop.put(try service())
    loop.settle()
    #expect(zones(loop) == "--------")
    #expect(
      loop.events == [
        "TopologyAwareHintsEnabled: Topology Aware Hints has been enabled, addressType: IPv4",
        "TopologyAwareHintsDisabled: Topology Aware Hints has been disabled, addressType: IPv4",
      ])
  }

  @Test func `an arbiter, which has no zone and no CPU, does not end proportional hints`() throws {
    let arbiter = node("c", cpu: 0).with { $0.metadata.labels = ["tern.dev/arbiter": "true"] }

    let loop = loop(try proportional(), nodes: [node("b"), arbiter], podsOn: "aaaaaabb")

    #expect(zones(loop) == "bbaaaabb")
  }

  @Test(arguments: [
    ("a", 4, "Insufficient number of endpoints (1 endpoints, 2 zones)"),
    ("aab", 4, "without exceeding overload threshold (3 endpoints, 2 zones)"),
    ("aabb", 0, "Insufficient Node information"),
  ])
  func `proportional hints are refused, with one event, where they could overload a zone`(
    places: String, cpu: Int, reason: String
  ) throws {
    let loop = loop(try proportional(), nodes: [node("b", cpu: Int64(cpu))], podsOn: places)

    #expect(zones(loop) == String(repeating: "-", count: places.count))
    #expect(loop.events.count == 1 && loop.events[0].contains(reason))
  }

  @Test func `nodes of the control plane and unready nodes do not count`() {
    let master = node("c").with { $0.metadata.labels["node-role.kubernetes.io/control-plane"] = "" }
    let failed = node("d").with { $0.status.conditions[0].status = .false }

    let shares = ZoneShares([node("a", cpu: 3), node("b", cpu: 1), master, failed]).shares

    #expect(shares.map(\.zone) == ["a", "b"] && shares.map(\.share) == [0.75, 0.25])
  }
}
