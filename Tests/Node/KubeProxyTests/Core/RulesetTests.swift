import Bytes
import ControllerRuntime
import KubeObject
import KubeTypes
import NFTables
import Testing

@testable import KubeProxy

@Suite struct RulesetTests {
  @Test func `one endpoint among many Services is one element`() throws {
    var harness = try ProxyHarness(
      services: (1...30).map { try service("s\($0)", number: $0) },
      slices: (1...30).map { try slice("1", "2, nodeName: other", of: "s\($0)") })
    harness.change(.put(try slice("1", "3, nodeName: other", of: "s7")), .slices)
    #expect(harness.lastTransaction.removed.map(\.text) == ["10.96.0.7 . 80 . 1 : 10.244.0.2 . 8080"])
    #expect(harness.lastTransaction.added.map(\.text) == ["10.96.0.7 . 80 . 1 : 10.244.0.3 . 8080"])
    #expect(harness.chains.sorted() == ["cluster-tcp-ipv4-2", "refuse"])
  }

  @Test func `a hairpin address stays while any Service has the endpoint`() throws {
    var harness = try ProxyHarness(
      services: [service(), service("a", number: 2)], slices: [slice("1"), slice("1", of: "a")])
    harness.change(.remove(try service()), .services)
    #expect(harness.elements.contains { $0.set == "hairpins-ipv4" })
    harness.change(.remove(try service("a")), .services)
    #expect(harness.elements.isEmpty)
  }

  @Test func `the clients of an endpoint are forgotten when it leaves`() throws {
    var harness = try ProxyHarness(
      services: [service("web", "sessionAffinity: ClientIP")], slices: [slice("1", "2")])
    let route = try #require(harness.routes.values.first)
    harness.change(.put(try slice("2")), .slices)
    #expect(
      Array(harness.lastTransaction.unusedAffinityTags) == [route.affinity?.tag(of: route.endpoints[0])])
  }

  @Test func `clients that cannot be bound are spread over all endpoints`() throws {
    let harness = try ProxyHarness(
      services: [service("web", "sessionAffinity: ClientIP")], slices: [slice("1", "2")])
    let rules = try #require(harness.lastTransaction.newChains.first).rules
    #expect(
      rules.filter { !$0.contains("update") } == [
        "numgen random mod 2 0 meta l4proto tcp dnat ip to 10.244.0.1:8080",
        "numgen random mod 1 0 meta l4proto tcp dnat ip to 10.244.0.2:8080",
      ])
  }

  @Test(arguments: 1...4 as ClosedRange<UInt64>)
  func `any series of changes gives the table that a fresh start gives`(seed: UInt64) throws {
    var random = SplitMix64(seed: seed)
    func maybe(_ text: String) -> String { Bool.random(using: &random) ? text : "" }
    var harness = try ProxyHarness()
    var (services, slices): ([Int: PackedObject], [Int: PackedObject]) = ([:], [:])
    for step in 0..<60 {
      let number = Int.random(in: 1...3, using: &random)
      let spec =
        maybe("externalTrafficPolicy: Local, ") + maybe("internalTrafficPolicy: Local, ")
        + maybe("sessionAffinity: ClientIP, ") + maybe("externalIPs: [1.1.1.1, 10.96.0.2], ")
        + maybe("loadBalancerSourceRanges: [10.0.0.0/8], ")
      let status = "{loadBalancer: {ingress: [\(maybe("{ip: 1.1.1.1}"))]}}"
      let port = "port: 80" + maybe(", nodePort: 30000")
      let new = try service("s\(number)", number: number, port: port, spec, status: status)
      services[number] = step % 5 == 4 ? nil : new
      harness.deliver(step % 5 == 4 ? .remove(new) : .put(new), to: .services)
      let endpoints = try slice(
        "1" + maybe(", conditions: {ready: false}"), "\(step % 3 + 1), nodeName: no" + maybe("de"),
        of: "s\(number)")
      slices[number] = endpoints
      harness.deliver(.put(endpoints), to: .slices)
      if Bool.random(using: &random) { harness.settle() }
    }
    harness.settle()

    let fresh = try ProxyHarness(services: Array(services.values), slices: Array(slices.values))
    // The chains of one frontend are numbered in the order in which they were made.
    func content(_ harness: ProxyHarness) -> [String] {
      harness.elements.map { "\($0.set) \($0.text)".replacing(/(affinity|ranges)-\d+/, with: "own") }.sorted()
    }
    #expect(harness.routes == fresh.routes)
    #expect(content(harness) == content(fresh))
  }

  @Test(arguments: [
    (" 10.0.0.0/8", "10.0.0.0/8"), ("::ffff:10.0.0.0/104", "10.0.0.0/8"), ("010.0.0.0/8", "0.0.0.0/32"),
  ])
  func `one chain guards all ports of an address, whatever the form of its range`(text: String, range: String)
    throws
  {
    let guarded = try object(
      """
      metadata: {name: web, annotations: {service.beta.kubernetes.io/load-balancer-source-ranges: '\(text)'}}
      spec: {clusterIP: 10.96.0.1, ports: [{name: a, port: 80}, {name: b, port: 81}]}
      status: {loadBalancer: {ingress: [{ip: 1.1.1.1}]}}
      """)
    var harness = try ProxyHarness(services: [guarded])
    #expect(harness.lastTransaction.newChains.map(\.rules) == [["ip saddr \(range) return", "drop"]])
    harness.change(.remove(guarded), .services)
    #expect(harness.chains == ["refuse"])
  }
}
