import ControllerRuntime
import KubeObject
import KubeTypes
import Testing

@testable import NodeNetwork

@Suite struct NodeNetworkAgentTests {
  private var agent = NodeNetworkAgent(nodeName: "a")
  private var time = ComponentTime(now: Timestamp(seconds: 0), uptime: .seconds(1))
  private var outputs: [ComponentOutput] = []

  private static func object(_ yaml: String) -> PackedObject {
    PackedObject((try? YAML.parse(Array(yaml.utf8))) ?? .null)
  }

  private static func node(_ name: String, _ range: String, at address: String, more: String = "")
    -> PackedObject
  {
    object(
      """
      metadata: {name: \(name), uid: \(name), annotations: {\(more)}}
      spec: {podCIDRs: [\(range)]}
      status: {addresses: [{type: InternalIP, address: \(address)}, {type: ExternalIP, address: 198.51.100.2}]}
      """)
  }

  private static func service(_ address: String, heldBy node: String) -> PackedObject {
    object(
      """
      metadata: {name: web, namespace: default}
      spec: {type: LoadBalancer, ports: [{port: 80, protocol: TCP}]}
      status:
        loadBalancer: {ingress: [{ip: \(address)}]}
        conditions: [{type: tern.dev/AddressHeld, status: "True", message: Held by node \(node)}]
      """)
  }

  private static let own = node("a", "10.244.1.0/24", at: "192.0.2.11")

  private mutating func deliver(nodes update: WatchUpdate) {
    _ = agent.handle(.watch(SubscriptionID(0), update), at: time)
  }

  private mutating func deliver(services update: WatchUpdate) {
    _ = agent.handle(.watch(SubscriptionID(1), update), at: time)
  }

  private mutating func sync(_ nodes: PackedObject...) {
    deliver(nodes: .replace(nodes, resourceVersion: "1"))
    deliver(services: .replace([], resourceVersion: "1"))
  }

  /// Returns the passes of the period, each of which ends at once.
  private mutating func run(for seconds: Int, problems: [String] = []) -> [NodeNetworkAgent.Pass] {
    let end = time.uptime + .seconds(seconds)
    var passes: [NodeNetworkAgent.Pass] = []
    while let deadline = agent.deadline, deadline <= end {
      time.uptime = max(time.uptime, deadline)
      outputs += agent.handle(.timer, at: time)
      for pass in agent.takeEffects() {
        passes.append(pass)
        outputs += agent.finished(.init(isPodNetworkReady: true, problems: problems), at: time)
      }
    }
    time.uptime = end
    return passes
  }

  private var warnings: [String] {
    outputs.compactMap { if case .log(.warning, let text) = $0 { text } else { nil } }
  }
  private var requests: [APIRequest] {
    outputs.compactMap { if case .send(_, let request, _) = $0 { request } else { nil } }
  }

  @Test mutating func `nothing is touched before nodes and services are synced`() {
    deliver(nodes: .replace([Self.own], resourceVersion: "1"))
    _ = agent.hostChanged(at: time)

    let passes = run(for: 600)

    #expect(passes.isEmpty)
  }

  @Test mutating func `the ranges are reported once they are set up, and again after a failure`() {
    sync(Self.own)

    _ = run(for: 5)
    _ = agent.handle(.response(RequestID(0), .failure(.serviceUnavailable("away"))), at: time)
    _ = run(for: 5)

    let reported = requests.map { $0.body?.annotations["tern.dev/configured-pod-cidrs"]?.string }
    #expect(reported == ["10.244.1.0/24", "10.244.1.0/24"])
  }

  @Test mutating func `an update that changes nothing of the network causes no pass`() {
    sync(Self.own)
    _ = run(for: 1)

    deliver(nodes: .put(Self.node("a", "10.244.1.0/24", at: "192.0.2.11", more: "other: change")))
    deliver(services: .put(Self.service("192.0.2.200", heldBy: "b")))
    let passes = run(for: 30)

    #expect(passes.isEmpty)
  }

  @Test mutating func `a range that would take traffic from others gets no route`() {
    sync(
      Self.own, Self.node("b", "10.244.2.0/24", at: "192.0.2.12"),
      Self.node("c", "10.244.2.128/25", at: "192.0.2.13"),
      Self.node("d", "192.0.2.0/25", at: "192.0.2.14"), Self.node("e", "10.0.0.0/8", at: "192.0.2.15"))

    let passes = run(for: 100)

    #expect(passes.last?.network.routes.map(\.destination.text) == ["10.244.2.0/24"])
    #expect(warnings.count == 3)
  }

  @Test(arguments: [("198.51.100.2", "198.51.100.2"), ("203.0.113.9", "192.0.2.12")])
  mutating func `the recorded next hop counts if it is an address of the node`(recorded: String, hop: String)
  {
    let own = Self.object("{metadata: {name: a}}")
    sync(own, Self.node("b", "10.244.2.0/24", at: "192.0.2.12", more: "tern.dev/route-via: \(recorded)"))

    let passes = run(for: 1)

    #expect(passes.last?.network.routes.map(\.nextHop.text) == [hop])
  }

  @Test mutating func `a new address is announced three times, and released when it moves`() {
    sync(Self.own)
    deliver(services: .put(Self.service("192.0.2.200", heldBy: "a")))
    let holding = run(for: 10)

    deliver(services: .put(Self.service("192.0.2.200", heldBy: "b")))
    let releasing = run(for: 10)

    #expect(holding.map(\.announced.count) == [1, 1, 1])
    #expect(releasing.map(\.network.heldAddresses) == [[]])
  }

  @Test mutating func `a node that is cut off keeps its address, but stops announcing it`() {
    sync(Self.own)
    deliver(services: .put(Self.service("192.0.2.200", heldBy: "a")))
    let connected = run(for: 70)

    deliver(services: .disconnected(.serviceUnavailable("away")))
    let cutOff = run(for: 60)

    #expect(connected.last?.announced.count == 1)
    #expect(cutOff.map(\.announced) == [[]] && cutOff.first?.network.heldAddresses.count == 1)
  }

  @Test mutating func `the pods of a deleted Node keep their network`() {
    sync(Self.own)

    deliver(nodes: .remove(Self.own))
    let passes = run(for: 1)

    #expect(passes.last?.network.podRanges.map(\.text) == ["10.244.1.0/24"])
  }

  @Test mutating func `a failure is retried with back-off and logged once`() {
    sync(Self.own)

    let passes = run(for: 10, problems: ["no nft"])

    #expect(passes.count == 6)
    #expect(warnings == ["no nft"])
  }
}
