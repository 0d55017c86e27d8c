import ControllerRuntime
import KubeObject
import KubeTypes
import NFTables
import Testing

@testable import KubeProxy

@Suite struct LimitsTests {
  private static func list(_ count: Int, _ item: (Int) -> String) -> String {
    "[\((1...count).map(item).joined(separator: ", "))]"
  }

  private static func settings(node: String = "node", service: Int, namespace: Int = 250_000)
    -> ServiceProxySettings
  {
    var settings = ServiceProxySettings(nodeName: node)
    (settings.maxServiceEntries, settings.maxNamespaceEntries) = (service, namespace)
    return settings
  }

  /// The Service `busy/sNUMBER`, with the cluster IP 10.97.0.`number`.
  private static func large(_ number: Int = 1, ports: Int, _ more: String = "") throws -> PackedObject {
    try object(
      """
      metadata: {namespace: busy, name: s\(number)}
      spec: {clusterIP: 10.97.0.\(number), ports: \(list(ports) { "{name: p\($0), port: \($0)}" }), \(more)}
      """)
  }

  /// The last endpoint is on the node `node`.
  private static func endpoints(_ count: Int, name: String = "web") throws -> PackedObject {
    try object(
      """
      metadata: {namespace: default, name: \(name), labels: {kubernetes.io/service-name: web}}
      addressType: IPv4
      ports: [{port: 8080}]
      endpoints: \(list(count) { "{addresses: [10.244.0.\($0)], nodeName: \($0 == count ? "node" : "far")}" })
      """)
  }

  private func events(of harness: inout ProxyHarness) -> [String] {
    harness.proxy.handle(.timer, at: harness.time).compactMap {
      if case .event(let event) = $0 { event.message } else { nil }
    }
  }

  @Test func `a Service with too many external IPs keeps its ports, and is told once`() throws {
    var harness = try ProxyHarness(settings: Self.settings(service: 200))
    var messages: [String] = []

    for count in [100, 101] {
      harness.change(
        .put(try Self.large(ports: 10, "externalIPs: " + Self.list(count) { "198.18.0.\($0)" })), .services)
      messages += events(of: &harness)
    }

    #expect(harness.routes.count == 50 && harness.routes["10.97.0.1:10/tcp"] != nil)
    #expect(messages.count == 1 && messages.first?.contains("leaves out 96 of 100 external IPs.") == true)
  }

  @Test(arguments: [("None", 96), ("ClientIP", 8)])
  func `nodes keep different endpoints of too many, and their own first`(affinity: String, count: Int) throws
  {
    let subsets = try ["node", "other"].map { name -> [Int] in
      let harness = try ProxyHarness(
        services: [service("web", "sessionAffinity: \(affinity)")], slices: [Self.endpoints(200)],
        settings: Self.settings(node: name, service: 100))
      return harness.routes["10.96.0.1:80/tcp"]?.endpoints.numbers ?? []
    }

    #expect(subsets.map(\.count) == [count, count] && subsets[0].contains(200))
    #expect(Set(subsets[0]).subtracting(subsets[1]).count > 1)
  }

  @Test func `slices beyond the limit are not read`() throws {
    var harness = try ProxyHarness(
      services: [service()], slices: (1...5).map { try Self.endpoints(60, name: "web-\($0)") },
      settings: Self.settings(service: 100))

    let messages = events(of: &harness)

    #expect(messages.first?.contains(", 3 EndpointSlices.") == true)
  }

  @Test func `leaving out source ranges opens no address`() throws {
    let ranges = Self.list(100) { $0 < 100 ? "'fd00:\($0)::/64'" : "10.0.0.0/8" }
    let guarded = try service(
      "web", "loadBalancerSourceRanges: \(ranges)", status: "{loadBalancer: {ingress: [{ip: 1.1.1.1}]}}")

    let harness = try ProxyHarness(services: [guarded], settings: Self.settings(service: 100))

    #expect(harness.routes["1.1.1.1:80/tcp"]?.sourceRanges.map(\.text) == ["10.0.0.0/8"])
  }

  @Test func `the largest Services of a full namespace give way, in any order, until there is room`() throws {
    let settings = Self.settings(service: 400, namespace: 500)
    let services = try [
      Self.large(1, ports: 80), Self.large(2, ports: 5), Self.large(3, ports: 80), service(),
    ]
    var harness = try ProxyHarness(settings: settings)

    for service in services { harness.change(.put(service), .services) }
    let crowded = harness.routes
    harness.change(.remove(services[0]), .services)

    let fresh = try ProxyHarness(services: services.reversed(), settings: settings)
    #expect(crowded.count == 106 && crowded == fresh.routes)
    #expect(harness.routes.count == 86)
  }

  @Test func `a quiet namespace goes ahead of a busy one`() throws {
    var harness = try ProxyHarness()
    for number in 1...3 { harness.deliver(.put(try Self.large(number, ports: 1250)), to: .services) }
    harness.deliver(.put(try service()), to: .services)
    var sizes: [Int] = []

    while let update = harness.proxy.takeEffects().first {
      sizes.append(update.changes.count)
      harness.proxy.updateSucceeded(at: harness.time)
    }

    #expect(sizes == [1250, 1251, 1250])
  }

  @Test func `after a slow search for stale flows, changes go on and the next search waits`() throws {
    var harness = try ProxyHarness(services: [service()], slices: [slice("1")])
    harness.deliver(.put(try slice("2")), to: .slices)
    harness.settle(flowSearch: .seconds(1))

    let change = harness.change(.put(try slice("3")), .slices)
    harness.uptime = try #require(harness.proxy.deadline)
    _ = harness.proxy.handle(.timer, at: harness.time)
    let search = harness.settle()

    #expect(change?.changes.count == 1 && change?.staleFlows.isEmpty == true)
    #expect(harness.uptime == .seconds(4) && search?.staleFlows.families(of: .tcp) == [.v4])
    #expect(harness.proxy.deadline == nil)
  }

  @Test func `no namespace takes all sockets`() {
    var shares = SocketShares(capacity: 100)

    let taken = ["a", "b"].map { name in (0..<100).count { _ in shares.acquire(for: name) } }
    shares.release(for: "b")
    let isFreeAgain = shares.acquire(for: "b")

    #expect(taken == [80, 16] && isFreeAgain)
  }
}
