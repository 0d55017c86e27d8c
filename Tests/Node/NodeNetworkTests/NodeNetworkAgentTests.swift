import ControllerRuntime
import KubeObject
import KubeTypes
import Testing
import WireGuard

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

  private static let address = IPAddress("192.0.2.200")!
  private static let own = node("a", "10.244.1.0/24", at: "192.0.2.11")

  private mutating func deliver(nodes update: WatchUpdate) {
    _ = agent.handle(.watch(SubscriptionID(0), update), at: time)
  }

  private mutating func deliver(services update: WatchUpdate) {
    _ = agent.handle(.watch(SubscriptionID(1), update), at: time)
  }

  private mutating func deliver(pods update: WatchUpdate) {
    _ = agent.handle(.watch(SubscriptionID(2), update), at: time)
  }

  private mutating func holdAddress() {
    sync(Self.own)
    deliver(services: .put(Self.service("192.0.2.200", heldBy: "a")))
    _ = run(for: 3)
  }

  private mutating func sync(_ nodes: PackedObject...) {
    deliver(nodes: .replace(nodes, resourceVersion: "1"))
    deliver(services: .replace([], resourceVersion: "1"))
    deliver(pods: .replace([], resourceVersion: "1"))
    _ = agent.handle(.watch(SubscriptionID(3), .replace([], resourceVersion: "1")), at: time)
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

  private mutating func takeAddress(from former: PackedObject) {
    sync(Self.own, former)
    deliver(services: .put(Self.service("192.0.2.200", heldBy: "b")))
    _ = run(for: 1)
    deliver(services: .put(Self.service("192.0.2.200", heldBy: "a")))
  }

  @Test mutating func `open connections go on to the former holder from the announcement on, for a while`() {
    takeAddress(from: Self.node("b", "10.244.2.0/24", at: "192.0.2.12"))

    let (early, late) = (run(for: 9), run(for: 2))

    #expect(early.first?.announced == [Self.address])
    #expect(early.allSatisfy { $0.handovers.addresses == [IPAddress("192.0.2.12")!: [Self.address]] })
    #expect(late.last?.handovers == HandoverRules())
  }

  @Test(arguments: [0, 4], [false, true])
  mutating func `nothing goes on to a former holder that is silent`(after: Int, isUnreachable: Bool) {
    let former = Self.node("b", "10.244.2.0/24", at: "192.0.2.12")
    var silent = former.json
    if isUnreachable {
      silent.set("status", "conditions", to: [["type": "Ready", "status": "Unknown"]])
    } else {
      silent.set("metadata", "labels", "tern.dev/silent", to: "avoided")
    }
    takeAddress(from: former)
    if after > 0 { _ = run(for: after) }

    deliver(nodes: .put(PackedObject(silent)))

    #expect(run(for: 1).first?.handovers == HandoverRules())
  }

  @Test mutating func `addresses are only renewed before nodes and services are synced`() {
    deliver(nodes: .replace([Self.own], resourceVersion: "1"))
    _ = agent.hostChanged(at: time)

    let passes = run(for: 600)

    #expect(passes.count == 61 && passes.allSatisfy { $0.network == nil })
  }

  @Test mutating func `the ranges are reported once they are set up, and again after a failure`() {
    sync(Self.own)

    _ = run(for: 5)
    _ = agent.handle(.response(RequestID(0), .failure(.serviceUnavailable("away"))), at: time)
    _ = run(for: 5)

    let reported = requests.map { $0.body?.annotations["tern.dev/configured-pod-cidrs"]?.string }
    #expect(reported == ["10.244.1.0/24", "10.244.1.0/24"])
  }

  @Test
  mutating func `the setting comes from cluster-info, and a failure is reported although no pod can start`() {
    sync(Self.own)
    let info = Self.object("{metadata: {name: cluster-info}, data: {tern.dev.pod-encryption: 'on'}}")
    _ = agent.handle(.watch(SubscriptionID(3), .put(info)), at: time)
    var outcome = NodeNetworkAgent.Outcome(isPodNetworkReady: false)
    outcome.encryption = EncryptionReport(.on, problem: "no wg")

    _ = agent.handle(.timer, at: time)
    let passes = agent.takeEffects()
    outputs += agent.finished(outcome, at: time)

    #expect(passes.map { $0.network?.encryption } == [.on])
    #expect(requests.map { $0.body?.annotations["tern.dev/wireguard-problem"]?.string } == ["no wg"])
  }

  @Test mutating func `the ServiceCIDRs are watched only while encryption is not off`() {
    sync(Self.own)
    var changes: [String] = []

    for state in [PodEncryption.off, .preparing, .on, .on, .off] {
      time.uptime += .seconds(60)
      _ = agent.handle(.timer, at: time)
      var outcome = NodeNetworkAgent.Outcome(isPodNetworkReady: true)
      outcome.encryption = EncryptionReport(state)
      for output in agent.finished(outcome, at: time) {
        if case .subscribe = output { changes.append("start at \(state.rawValue)") }
        if case .unsubscribe = output { changes.append("stop at \(state.rawValue)") }
      }
    }

    #expect(changes == ["start at preparing", "stop at off"])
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

    #expect(passes.last?.network?.routes.map(\.destination.text) == ["10.244.2.0/24"])
    #expect(warnings.count == 3)
  }

  @Test(arguments: [("198.51.100.2", "198.51.100.2"), ("203.0.113.9", "192.0.2.12")])
  mutating func `the recorded next hop counts if it is an address of the node`(recorded: String, hop: String)
  {
    let own = Self.object("{metadata: {name: a}}")
    sync(own, Self.node("b", "10.244.2.0/24", at: "192.0.2.12", more: "tern.dev/route-via: \(recorded)"))

    let passes = run(for: 1)

    #expect(passes.last?.network?.routes.map(\.nextHop.text) == [hop])
  }

  @Test mutating func `a new address is announced three times, and released when it moves`() {
    sync(Self.own)
    deliver(services: .put(Self.service("192.0.2.200", heldBy: "a")))
    let holding = run(for: 5)

    deliver(services: .put(Self.service("192.0.2.200", heldBy: "b")))
    let releasing = run(for: 1)

    #expect(holding.map(\.announced.count) == [1, 1, 1])
    #expect(releasing.map(\.network?.heldAddresses) == [[]])
  }

  @Test mutating func `a node that is cut off keeps its address, but stops announcing it`() {
    sync(Self.own)
    deliver(services: .put(Self.service("192.0.2.200", heldBy: "a")))
    let connected = run(for: 70)

    deliver(services: .disconnected(.serviceUnavailable("away")))
    let cutOff = run(for: 60)

    #expect(connected.last?.announced.count == 1)
    #expect(
      cutOff.count == 6 && cutOff.allSatisfy { $0.announced.isEmpty && $0.network?.heldAddresses.count == 1 })
  }

  @Test mutating func `the pods of a deleted Node keep their network`() {
    sync(Self.own)

    deliver(nodes: .remove(Self.own))
    let passes = run(for: 1)

    #expect(passes.last?.network?.podRanges.map(\.text) == ["10.244.1.0/24"])
  }

  @Test mutating func `a failure is retried with back-off and logged once`() {
    sync(Self.own)

    let passes = run(for: 10, problems: ["no nft"])

    #expect(passes.count == 6)
    #expect(warnings == ["no nft"])
  }

  @Test(arguments: [true, false])
  mutating func `a node that is cut off yields to another holder until the API says otherwise`(knowsIt: Bool)
  {
    holdAddress()
    if knowsIt { deliver(services: .disconnected(.serviceUnavailable("away"))) }

    _ = agent.heardAnnouncements(of: [Self.address], at: time)
    let cutOff = run(for: knowsIt ? 0 : 2)
    deliver(services: .connected)
    let lagging = run(for: 100)
    deliver(services: .synchronized)
    let current = run(for: 1)

    #expect(cutOff.last?.network?.heldAddresses == [] && lagging.last?.network?.heldAddresses == [])
    #expect(current.first?.announced == [Self.address])
  }

  @Test mutating func `a holder that the API confirms keeps its address, and announces it again`() {
    holdAddress()

    let barriers = agent.heardAnnouncements(of: [Self.address], at: time)
    deliver(services: .synchronized)
    let passes = run(for: 5)

    #expect(barriers.count == 1 && passes.map(\.announced) == [[Self.address]])
  }

  @Test mutating func `a deleted Node holds no address`() {
    holdAddress()

    deliver(nodes: .remove(Self.own))
    let passes = run(for: 1)

    #expect(passes.last?.network?.heldAddresses == [])
  }

  @Test(arguments: ["10.244.2.7", "192.0.2.200", "192.0.2.12", "192.0.2.11"])
  mutating func `an address that a node lists takes nothing from others`(listed: String) {
    holdAddress()

    deliver(nodes: .put(Self.node("b", "10.244.2.0/24", at: "192.0.2.12")))
    deliver(nodes: .put(Self.node("c", "10.244.3.0/24", at: listed)))
    let network = run(for: 1).last?.network

    #expect(network?.routes.first?.destination.text == "10.244.2.0/24" && network?.heldAddresses.count == 1)
  }

  @Test(arguments: ["0.0.0.0/5", "127.0.0.0/24", "169.254.0.0/16", "203.0.113.0/24", "10.244.2.0/25"])
  mutating func `a range that cannot be a new node's gets no route`(range: String) {
    let withoutAddress = Self.object("{metadata: {name: b}, spec: {podCIDRs: [10.244.2.0/24]}}")
    sync(Self.own, withoutAddress, Self.node("c", range, at: "192.0.2.13"))

    let passes = run(for: 1)

    #expect(passes.last?.network?.routes == [] && warnings.count == 1)
  }

  @Test(arguments: [("Running", [80, 80, 81]), ("Succeeded", [])] as [(String, [UInt16])])
  mutating func `a pod has its host ports in each family while it runs`(phase: String, ports: [UInt16]) {
    sync(Self.own)
    let pod = Self.object(
      """
      metadata: {name: web}
      spec:
        initContainers: [{ports: [{containerPort: 1, hostPort: 79, protocol: TCP}]}]
        containers:
        - ports: [{containerPort: 1, hostPort: 80, protocol: TCP}, {containerPort: 2, protocol: TCP}]
        - ports: [{containerPort: 3, hostPort: 81, hostIP: 127.0.0.1, protocol: UDP}]
      status: {phase: \(phase), podIPs: [{ip: 10.244.1.2}, {ip: 'fd00:1::2'}]}
      """)

    deliver(pods: .put(pod))
    let passes = run(for: 1)

    #expect(passes.last?.network?.portMappings.map(\.frontend.port.number) == ports)
  }
}
