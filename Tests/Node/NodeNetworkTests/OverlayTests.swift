import HostNetworking
import KubeObject
import Testing

@testable import NodeNetwork

@Suite struct OverlayTests {
  private struct Machine {
    var address: String
    var range: String
    var mode = NetworkMode.auto
    var port = Overlay.port

    var network: CIDR { CIDR(address)! }
    var host: HostNetwork {
      HostNetwork(links: [.init(name: "eth0", index: 2, mtu: 1500, networks: [network])])
    }

    func desired(with others: Machine...) -> DesiredNetwork {
      var desired = DesiredNetwork(
        nodeAddresses: [network.address], podRanges: [CIDR(range)!],
        clusterRanges: [CIDR("10.244.0.0/16")!, CIDR("fd00::/16")!], mode: mode, nextHops: [network.address])
      desired.vxlanPort = port
      for other in others {
        desired.routes.append(PodRoute(destination: CIDR(other.range)!, nextHop: other.network.address))
        desired.reports[CIDR(other.range)!] = PathChoice(for: [], of: other.desired(), on: other.host).report
      }
      return desired
    }

    /// The host after the plan for these others was carried out.
    func host(for desired: DesiredNetwork) -> HostNetwork {
      var host = host
      let paths = PathChoice(for: desired.routes, of: desired, on: host)
      (host.routes, host.tunnels) = (paths.routes, paths.tunnels)
      return host
    }
  }

  private let own = Machine(address: "192.0.2.11/24", range: "10.244.1.0/24")
  private let near = Machine(address: "192.0.2.12/24", range: "10.244.2.0/24")
  private let far = Machine(address: "198.51.100.13/24", range: "10.244.3.0/24")

  private func podMTU(_ plan: NetworkPlan) throws -> Int? {
    try JSONValue.parse(try #require(plan.cniConfiguration))["plugins"]?[0]?["mtu"]?.int
  }

  @Test func `another port replaces the device and its guards, and a node that lacks it is named`() throws {
    let host = own.host(for: own.desired(with: far))
    var (own, far) = (own, far)

    own.port = 4789
    let halfway = NetworkPlan(own.desired(with: far), on: host)
    far.port = 4789
    let plan = NetworkPlan(own.desired(with: far), on: host)

    #expect(halfway.problems.count == 1 && halfway.problems[0].contains("--vxlan-port 8472"))
    #expect(halfway.ruleset?.script.contains("udp dport 8472 drop") == true)
    #expect(
      plan.tunnelCommands[0] == "link delete tern-vxlan4" && plan.tunnelCommands[1].contains("dstport 4789"))
    let script = try #require(plan.ruleset?.script)
    #expect(script.contains("udp dport 4789 drop") && !script.contains("8472") && plan.report?.port == 4789)
  }

  @Test(arguments: [(53, false), (1053, false), (4789, true), (65536, false)])
  func `the tunnel cannot take a port that is privileged or in use`(port: Int, isAllowed: Bool) {
    #expect((Overlay.objection(toPort: port) == nil) == isAllowed)
  }

  @Test func `the pods of a former range are named, and its gateway goes once another node has it`() {
    var host = own.host
    host.links.append(.init(name: "cni0", index: 3, mtu: 1500, networks: [CIDR("10.244.2.1/24")!]))
    host.reservedAddresses = AddressReservations.addresses(among: ["10.244.1.2", "10.244.2.5", "lock"])
    let removal = "address delete 10.244.2.1/24 dev cni0"

    let (alone, contested) = (
      NetworkPlan(own.desired(), on: host), NetworkPlan(own.desired(with: near), on: host)
    )

    #expect(alone.staleAddresses.map(\.text) == ["10.244.2.5"])
    #expect(!alone.commands.contains(removal) && contested.commands.contains(removal))
  }

  @Test func `nodes on one link get no tunnel and no rule for it`() throws {
    let plan = NetworkPlan(own.desired(with: near), on: own.host)

    #expect(plan.commands == ["route replace 10.244.2.0/24 via 192.0.2.12 protocol 116 metric 1116"])
    #expect(plan.tunnelCommands == [] && plan.ruleset?.script.contains("8472") == false)
    #expect(try podMTU(plan) == 1500)
  }

  @Test func `only the node on another link is tunneled, and only it may send to the tunnel`() throws {
    let plan = NetworkPlan(own.desired(with: near, far), on: own.host)

    #expect(
      plan.endpointCommands == [
        "fdb replace 0e:0a:f4:03:00:00 dev tern-vxlan4 dst 198.51.100.13 self permanent"
      ])
    #expect(
      plan.commands == [
        "route replace 10.244.2.0/24 via 192.0.2.12 protocol 116 metric 1116",
        "route replace 10.244.3.0/24 via 10.244.3.0 dev tern-vxlan4 onlink protocol 116 metric 1116",
      ])
    #expect(plan.ruleset?.script.contains("ip daddr 192.0.2.11 ip saddr { 198.51.100.13 }") == true)
    #expect(try podMTU(plan) == 1450)
  }

  @Test(
    arguments: ["192.0.2.12/24", "192.0.2.12/32", "192.0.3.12/16", "192.0.2.200/25"],
    [NetworkMode.auto, .vxlan])
  func `two nodes choose the same path, whatever their masks and modes`(address: String, mode: NetworkMode) {
    let other = Machine(address: address, range: "10.244.2.0/24", mode: mode)

    let paths = [own.host(for: own.desired(with: other)), other.host(for: other.desired(with: own))]

    let isShared = address == "192.0.2.12/24" && mode == .auto
    #expect(paths.flatMap(\.routes).map(\.isTunneled) == [!isShared, !isShared])
  }

  @Test func `a node is pinged over the path to its pods, and not at all without one`() {
    let unrouted = Machine(address: "198.51.100.14/24", range: "10.244.4.0/24", port: 4789)
    var desired = own.desired(with: near, far, unrouted)
    desired.nodeNames = [
      CIDR(near.range)!: "near", CIDR(far.range)!: "far", CIDR(unrouted.range)!: "unrouted",
    ]

    let plan = NetworkPlan(desired, on: own.host)

    #expect(
      plan.pingAddresses?.mapValues { $0.map(\.text) } == ["near": ["192.0.2.12"], "far": ["10.244.3.0"]])
    #expect(NetworkPlan(renewing: own.host, except: []).pingAddresses == nil)
  }

  @Test func `over IPv6 the ping goes to the address of the other node's tunnel`() {
    let one = Machine(address: "2001:db8:1::1/64", range: "fd00:0:0:1::/64")
    let other = Machine(address: "2001:db8:2::1/64", range: "fd00:0:0:2::/64")
    var desired = one.desired(with: other)
    desired.nodeNames = [CIDR(other.range)!: "other"]

    let target = NetworkPlan(desired, on: one.host).pingAddresses?["other"]?.first

    #expect(target?.text == "fd00:0:0:2::")
    #expect(target == other.host(for: other.desired(with: one)).tunnels[.v6]?.addresses.first)
  }

  @Test func `an address without a network is on the link of its routes`() {
    var host = Machine(address: "192.0.2.11/32", range: own.range).host
    host.links[0].routedNetworks = [CIDR("192.0.2.0/24")!, CIDR("0.0.0.0/1")!, CIDR("fe80::/64")!]

    let plan = NetworkPlan(own.desired(with: near), on: host)

    #expect(plan.tunnelCommands == [] && plan.report?.networks == [CIDR("192.0.2.0/24")!])
  }

  @Test func `a node of an older release is reached directly or not at all`() {
    var desired = own.desired(with: near, far)
    (desired.mode, desired.reports, desired.directOnly) = (
      .vxlan, [:], Set(desired.routes.map(\.destination))
    )

    let plan = NetworkPlan(desired, on: own.host)

    #expect(plan.commands == ["route replace 10.244.2.0/24 via 192.0.2.12 protocol 116 metric 1116"])
    #expect(plan.problems.count == 1 && plan.problems[0].contains("needs an upgrade"))
  }

  @Test func `a tunnel that is as desired gets no command`() {
    let desired = own.desired(with: near, far)

    let plan = NetworkPlan(desired, on: own.host(for: desired))

    #expect(plan.commands + plan.tunnelCommands + plan.endpointCommands == [])
  }

  @Test func `a tunnel is closed and removed with its last peer`() {
    let host = own.host(for: own.desired(with: near, far))

    let plan = NetworkPlan(own.desired(with: near), on: host)

    #expect(
      plan.commands == ["route delete 10.244.3.0/24 protocol 116 metric 1116", "link delete tern-vxlan4"])
    #expect(plan.ruleset?.script.contains("udp dport 8472 drop") == true)
  }

  @Test func `a tunnel with another source is replaced, with its routes`() {
    let desired = own.desired(with: far)
    var host = own.host(for: desired)
    host.tunnels[.v4]?.identity.local = IPAddress("192.0.2.99")

    let plan = NetworkPlan(desired, on: host)

    #expect(plan.tunnelCommands.first == "link delete tern-vxlan4")
    #expect(plan.endpointCommands.count == 1 && plan.commands.count == 1)
  }

  @Test func `a younger node cannot take another's place in the overlay`() {
    let own = Machine(address: "2001:db8:1::1/64", range: "fd00:1::/64")
    let older = Machine(address: "2001:db8:2::1/64", range: "fd00:2::/64")
    // Its fourth and ninth bytes fold to those of the older one.
    let younger = Machine(address: "2001:db8:3::1/64", range: "fd00:3:0:0:100::/80")

    let plan = NetworkPlan(own.desired(with: older, younger), on: own.host)

    #expect(plan.endpointCommands.count == 1 && plan.endpointCommands[0].contains("dst 2001:db8:2::1 "))
    #expect(
      plan.problems == ["no route to fd00:3:0:0:100::/80: an older node has the same address in the overlay"])
  }

  @Test func `a pod's address is no peer of the tunnel`() {
    let plan = NetworkPlan(
      own.desired(with: Machine(address: "10.244.9.5/24", range: far.range)), on: own.host)

    #expect(plan.tunnelCommands == [] && plan.problems.count == 1)
  }

  @Test(arguments: [(1500, nil), (1450, nil), (9000, 1450)] as [(Int, Int?)])
  func `pods keep their MTU unless the link's has changed`(earlier: Int, new: Int?) throws {
    var host = own.host
    host.cniConfiguration = CNIConfiguration.json(podRanges: [CIDR(own.range)!], mtu: earlier, present: nil)

    let plan = NetworkPlan(own.desired(with: far), on: host)

    #expect(try (plan.cniConfiguration == nil ? nil : podMTU(plan)) == new)
  }

  @Test func `a chained plugin stays when the file is rewritten`() {
    let present: JSONValue = [
      "plugins": [["type": "bridge"], ["type": "portmap"], ["type": "mesh", "level": 3]]
    ]

    let json = CNIConfiguration.json(podRanges: [CIDR(own.range)!], mtu: 1500, present: present)

    #expect(json.array(at: "plugins").map { $0.string(at: "type") } == ["bridge", "portmap", "mesh"])
    #expect(json["plugins"]?[2] == present["plugins"]?[2] && json["plugins"]?[0]?["mtu"]?.int == 1500)
  }

  @Test func `with another plugin the pod network goes, and held addresses stay`() {
    let held = HeldAddress(address: IPAddress("192.0.2.200")!, ports: [])
    let desired = DesiredNetwork(nodeAddresses: [own.network.address], heldAddresses: [held], mode: .external)

    let plan = NetworkPlan(desired, on: own.host(for: own.desired(with: near)))

    #expect(
      plan.commands.map { $0.split(separator: " ").prefix(2).joined(separator: " ") } == [
        "address replace", "route delete",
      ])
    #expect(plan.removesCNIConfiguration && plan.ruleset?.script.contains("masquerade") == false)
  }
}
