import AddressAnnouncement
import KubeObject
import RawPackets
import Testing

@testable import NodeNetwork

@Suite struct NetworkPlanTests {
  private static let links = """
    [{"ifindex": 2, "ifname": "eth0", "mtu": 1450, "link_type": "ether", "address": "02:00:00:00:00:0a", "addr_info": [
        {"local": "192.0.2.11", "prefixlen": 24},
        {"local": "192.0.2.200", "prefixlen": 32, "metric": 1116, "valid_life_time": 65}, {}]},
     {"ifindex": 3, "ifname": "eth1", "mtu": 1500, "link_type": "ether", "address": "02:00:00:00:00:0b", "addr_info": [
        {"local": "198.51.100.11", "prefixlen": 24}]}]
    """
  private static let routes = """
    [{"dst": "10.244.2.0/24", "gateway": "192.0.2.12", "metric": 1116},
     {"dst": "10.244.3.1", "gateway": "192.0.2.13", "metric": 1116},
     {"dst": "10.1.0.0/24", "gateway": "192.0.2.13"},
     {"dst": "10.2.0.0/24", "gateway": "192.0.2.13", "metric": 1116, "table": "7"}]
    """

  private let host: HostNetwork
  private var desired = DesiredNetwork(
    nodeAddresses: [IPAddress("192.0.2.11")!], podRanges: [CIDR("10.244.1.0/24")!],
    clusterRanges: [CIDR("10.244.0.0/16")!])

  init() throws {
    host = HostNetwork(
      addresses: try JSONValue.parse(Array(Self.links.utf8)),
      routes: try JSONValue.parse(Array(Self.routes.utf8)))
    desired.routes = host.routes
    desired.heldAddresses = [Self.held("192.0.2.200")]
  }

  private static func held(_ address: String) -> HeldAddress {
    HeldAddress(address: IPAddress(address)!, ports: [TransportPort(transport: .tcp, number: 80)])
  }

  @Test func `a host that is as desired gets no command`() {
    let plan = NetworkPlan(desired, on: host)

    #expect(plan.commands == [] && plan.announcements == [] && plan.problems == [])
  }

  @Test func `only what has our marks is removed`() {
    let plan = NetworkPlan(DesiredNetwork(), on: host)

    #expect(
      plan.commands == [
        "address delete 192.0.2.200/32 dev eth0", "route delete 10.244.2.0/24 protocol 116 metric 1116",
        "route delete 10.244.3.1/32 protocol 116 metric 1116",
      ])
    #expect(plan.ruleset == nil && plan.cniConfiguration == nil)
  }

  @Test mutating func `a route with another next hop is replaced without a gap`() {
    desired.routes[0].nextHop = IPAddress("192.0.2.99")!

    let plan = NetworkPlan(desired, on: host)

    #expect(plan.commands == ["route replace 10.244.2.0/24 via 192.0.2.99 protocol 116 metric 1116"])
  }

  @Test mutating func `an address goes on the link of its network, or else on the node's`() {
    desired.heldAddresses += [
      Self.held("198.51.100.200"), Self.held("203.0.113.1"), Self.held("198.51.100.11"),
    ]

    let plan = NetworkPlan(desired, on: host)

    #expect(
      plan.commands == [
        "address replace 198.51.100.200/32 dev eth1 metric 1116 noprefixroute valid_lft 65 preferred_lft 65",
        "address replace 203.0.113.1/32 dev eth0 metric 1116 noprefixroute valid_lft 65 preferred_lft 65",
      ])
    #expect(plan.announcements.map(\.linkIndex) == [3, 2])
    #expect(plan.problems.count == 1 && plan.ruleset?.script.contains("198.51.100.11") == false)
  }

  @Test func `pods get the node's range and the MTU of its link`() throws {
    let json = try JSONValue.parse(try #require(NetworkPlan(desired, on: host).cniConfiguration))

    let bridge = try #require(json["plugins"]?[0])
    #expect(json["cniVersion"]?.string == "0.4.0")
    #expect(bridge["mtu"]?.int == 1450)
    #expect(bridge.at("ipam", "ranges")?.text == #"[[{"subnet":"10.244.1.0/24"}]]"#)
  }

  @Test func `the runtime is told not to check a pod's network`() throws {
    let json = try JSONValue.parse(try #require(NetworkPlan(desired, on: host).cniConfiguration))

    #expect(json["disableCheck"]?.bool == true)
  }

  @Test func `an ARP announcement asks for the sender's own address`() {
    let announcement = NetworkPlan(desired, on: host, announcing: [IPAddress("192.0.2.200")!]).announcements[
      0]

    let expected: [UInt8] = [
      0, 1, 8, 0, 6, 4, 0, 1, 2, 0, 0, 0, 0, 10, 192, 0, 2, 200, 0, 0, 0, 0, 0, 0, 192, 0, 2, 200,
    ]
    #expect(announcement.payload == expected)
  }

  @Test func `the checksum is that of RFC 1071's example`() {
    #expect(IPPacket.checksum(of: [0, 1, 0xf2, 3, 0xf4, 0xf5, 0xf6, 0xf7]) == ~0xddf2)
  }

  @Test(arguments: ["55", "4294967295"])
  func `without the API an address gets a new lifetime, unless it is yielded`(secondsLeft: String) throws {
    let links = Self.links.replacing(": 65", with: ": \(secondsLeft)")
    let host = HostNetwork(addresses: try JSONValue.parse(Array(links.utf8)), routes: .null)

    let renewal = NetworkPlan(renewing: host, except: [])
    let release = NetworkPlan(renewing: host, except: [IPAddress("192.0.2.200")!])

    #expect(
      renewal.commands == [
        "address replace 192.0.2.200/32 dev eth0 metric 1116 noprefixroute valid_lft 65 preferred_lft 65"
      ])
    #expect(renewal.announcements == [] && renewal.holdings.count == 1)
    #expect(release.commands == ["address delete 192.0.2.200/32 dev eth0"])
  }

  @Test mutating func `a part of the nodes' network is neither routed nor spared from masquerading`() {
    desired.clusterRanges = []
    desired.routes.append(PodRoute(destination: CIDR("192.0.2.128/25")!, nextHop: IPAddress("192.0.2.14")!))

    let plan = NetworkPlan(desired, on: host)

    #expect(plan.commands == [] && plan.problems.count == 1)
    #expect(
      plan.ruleset?.script.contains("!= { 10.244.2.0/24, 10.244.3.1/32, 10.244.1.0/24, 224.0.0.0/4 }") == true
    )
  }

  @Test(arguments: ["192.0.2.200", "2001:db8::200"])
  func `an announcement is recognized with padding, but not in part`(text: String) {
    let sent = Announcement(address: IPAddress(text)!, linkIndex: 2, hardwareAddress: [2, 0, 0, 0, 0, 1])
    func parse(_ bytes: [UInt8]) -> Announcement? {
      Announcement(payload: bytes, family: sent.address.family, linkIndex: 2)
    }

    #expect(parse(sent.payload + [0, 0]) == sent)
    #expect(sent.payload.indices.allSatisfy { parse(Array(sent.payload[..<$0])) == nil })
  }
}
