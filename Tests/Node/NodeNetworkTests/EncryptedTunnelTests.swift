import Foundation
import HostNetworking
import KubeObject
import KubeTypes
import Testing
import WireGuard

@testable import NodeNetwork

@Suite struct EncryptedTunnelTests {
  private var view = ClusterView()
  private var host = HostNetwork(links: [
    .init(name: "eth0", index: 2, mtu: 1500, networks: [CIDR("192.0.2.1/24")!])
  ])

  private static func key(_ name: String) -> NodeKey {
    NodeKey(secret: [UInt8](repeating: 7, count: NodeKey.secretBytes), nodeName: name)!
  }

  init() {
    add("a", 1, keyOf: "a")
    add("b", 2, keyOf: "b")
    view.encryption["cluster-info"] = .on
  }

  /// Nodes with lower numbers are older.
  private mutating func add(
    _ name: String, _ number: Int, keyOf owner: String?, edit: (inout JSONValue) -> Void = { _ in }
  ) {
    var json: JSONValue = [
      "metadata": [
        "name": .string(name), "creationTimestamp": .string(Timestamp(seconds: Int64(number)).text),
        "annotations": ["tern.dev/network-mode": "auto", "tern.dev/link-networks": "192.0.2.0/24"],
      ],
      "spec": ["podCIDRs": [.string("10.244.\(number).0/24")]],
      "status": [
        "addresses": [
          ["type": "InternalIP", "address": .string("192.0.2.\(number)")],
          ["type": "ExternalIP", "address": .string("203.0.113.\(number)")],
        ]
      ],
    ]
    for (key, value) in EncryptionReport(.on, key: owner.map(Self.key)).annotations where value != .null {
      json.set("metadata", "annotations", key, to: value)
    }
    edit(&json)
    view.nodes[name] = ClusterView.Member(Node(json))
  }

  private func plan(mode: NetworkMode = .auto, cluster: [String] = ["10.244.0.0/16"]) -> NetworkPlan {
    let ranges = cluster.compactMap { CIDR($0) }
    return NetworkPlan(
      view.desiredNetwork(of: "a", own: view.nodes["a"], clusterRanges: ranges, mode: mode).0, on: host)
  }

  private func device(_ name: String, at endpoint: String, handshake: Int) -> DeviceStatus {
    let peer = "\(Self.key(name).publicKey)\t(none)\t\(endpoint)\t10.244.2.0/24\t\(handshake)\t0\t0\t25"
    return DeviceStatus(dump: "-\t-\t8473\toff\n" + peer)
  }

  @Test mutating func `routes in clear give way to the tunnel and a blackhole, and pings follow`() throws {
    host.routes = [PodRoute(destination: CIDR("10.244.2.0/24")!, nextHop: IPAddress("192.0.2.2")!)]

    let plan = plan()

    let tunnel = try #require(plan.encryptedTunnel)
    #expect(plan.commands == ["route delete 10.244.2.0/24 protocol 116 metric 1116"])
    #expect(
      EncryptedLink().commands(forBlackholes: tunnel.guardedRanges) + EncryptedLink().commands(for: tunnel)
        == [
          "route replace blackhole 10.244.0.0/16 protocol 116 metric 1117", "link set tern-wg mtu 1440 up",
          "address replace 10.244.1.0/32 dev tern-wg noprefixroute",
          "route replace 10.244.2.0/24 dev tern-wg protocol 116 metric 1115",
        ])
    #expect(plan.pingAddresses == ["b": [IPAddress("10.244.2.0")!]])
    #expect(EncryptedTunnel(tunnel.json) == tunnel)
  }

  @Test mutating func `while the cluster prepares, traffic keeps its route`() throws {
    view.encryption["cluster-info"] = .preparing

    let plan = plan()

    #expect(plan.commands == ["route replace 10.244.2.0/24 via 192.0.2.2 protocol 116 metric 1116"])
    #expect(plan.encryptedTunnel?.peers.map(\.name) == ["b"] && plan.encryptedTunnel?.routes == [])
  }

  @Test(arguments: [PodEncryption.preparing, .on])
  mutating func `a node with this node's address behind another NAT is a peer`(state: PodEncryption) throws {
    view.encryption["cluster-info"] = state
    add("b", 2, keyOf: "b") {
      let addresses: JSONValue = [
        ["type": "InternalIP", "address": "192.0.2.1"], ["type": "ExternalIP", "address": "203.0.113.2"],
      ]
      $0.set("status", "addresses", to: addresses)
    }

    let plan = plan()

    let peer = try #require(plan.encryptedTunnel?.peers.first)
    #expect(peer.endpoints.map(\.text) == ["203.0.113.2:8473"] && peer.ranges == [CIDR("10.244.2.0/24")!])
    #expect(plan.commands == [] && plan.tunnelCommands == [])
  }

  @Test mutating func `without a setting, the host's own state decides on a node with its address`() {
    add("b", 2, keyOf: "b") {
      $0.set("status", "addresses", to: [["type": "InternalIP", "address": "192.0.2.1"]])
    }
    let tunnel = plan().encryptedTunnel
    view.encryption = [:]
    for name in ["a", "b"] {
      view.nodes[name]?.encryption = EncryptionReport(.preparing, key: Self.key(name))
    }

    let plain = plan(cluster: [])
    host.savedTunnel = tunnel
    let encrypted = plan(cluster: [])

    #expect(encrypted.encryptedTunnel?.peers.map(\.name) == ["b"])
    #expect(plain.encryptedTunnel == nil && plain.commands == [])
    #expect(plain.ruleset?.script.contains("10.244.2.0") == false)
  }

  @Test mutating func `only the word off ends encryption`() {
    host.savedTunnel = plan().encryptedTunnel

    view.encryption = [:]
    let (unsaid, unsynced) = (plan(), NetworkPlan(renewing: host, except: []))
    view.encryption["cluster-info"] = .off

    #expect(unsaid.encryptedTunnel?.isEnforced == true && unsaid.commands == [])
    #expect(unsynced.encryptedTunnel == host.savedTunnel && plan().encryptedTunnel == nil)
  }

  @Test mutating func `without a setting, only a new node follows the others`() {
    view.encryption = [:]

    let new = plan()
    host.cniConfiguration = CNIConfiguration.json(podRanges: [], mtu: 1500, present: nil)

    #expect(new.encryptedTunnel?.isEnforced == true && plan().encryptedTunnel == nil)
  }

  @Test mutating func `a stale or corrupt record takes no guard down`() {
    view.encryption["cluster-info"] = .preparing
    host.savedTunnel = plan().encryptedTunnel
    host.cniConfiguration = CNIConfiguration.json(podRanges: [], mtu: 1500, present: nil)
    view.encryption = [:]

    host.encryptedLink.blackholes = [CIDR("10.244.0.0/16")!]
    let stale = [plan(), NetworkPlan(renewing: host, except: [])]
    (host.savedTunnel, host.hasCorruptTunnel, host.encryptedLink) = (nil, true, EncryptedLink())

    #expect((stale + [plan()]).allSatisfy { $0.encryptedTunnel?.isEnforced == true })
  }

  @Test mutating func `a record that cannot follow to on does not stay at preparing`() async throws {
    let directory = NSTemporaryDirectory() + "tern-wireguard-" + UUID().uuidString
    defer { try? FileManager.default.removeItem(atPath: directory) }
    let (node, enforced) = (
      EncryptionConfigurator(directory: directory), try #require(plan().encryptedTunnel)
    )
    view.encryption["cluster-info"] = .preparing
    try await node.save(try #require(plan().encryptedTunnel))
    // As on a full disk, the replacement cannot be written.
    let replacement = directory + "/tunnel.json.new"
    try FileManager.default.createDirectory(atPath: replacement, withIntermediateDirectories: false)

    await #expect(throws: (any Error).self) { try await node.save(enforced) }
    let booted = EncryptionConfigurator(directory: directory)
    (host.savedTunnel, host.hasCorruptTunnel) = await (booted.saved, booted.isCorrupt)
    try FileManager.default.removeItem(atPath: replacement)
    try await node.save(enforced)

    #expect(host.encryption == .on)
    #expect(await EncryptionConfigurator(directory: directory).saved == enforced)
  }

  @Test mutating func `the Services' ranges are guarded unless a node is in them, also while unknown`() throws
  {
    view.serviceRanges = ["kubernetes": [CIDR("10.96.0.0/12")!], "mistake": [CIDR("192.0.2.2/31")!]]

    let tunnel = try #require(plan().encryptedTunnel)
    (host.savedTunnel, view.serviceRanges) = (EncryptedTunnel(tunnel.json), [:])

    #expect(tunnel.serviceRanges.map(\.text) == ["10.96.0.0/12"] && plan().encryptedTunnel == tunnel)
  }

  @Test func `only the rules for Services that differ are changed`() {
    let listed = ["10.96.0.0/12", "10.1.0.0/16"].map {
      "1116:\tfrom all to \($0) iif cni0 [detached] blackhole\n"
    }

    let commands = ServiceGuard.commands(
      for: [CIDR("10.96.0.0/12")!, CIDR("10.2.0.0/16")!], listed: listed.joined())

    #expect(
      commands == [
        "rule add priority 1116 iif cni0 to 10.2.0.0/16 blackhole",
        "rule delete priority 1116 iif cni0 to 10.1.0.0/16 blackhole",
      ])
  }

  @Test(arguments: [nil, "c"])
  mutating func `a node without a key of its own gets no route, even if it is older than the owner`(
    copied: String?
  ) {
    add("b", 2, keyOf: copied)
    add("c", 3, keyOf: "c")

    let plan = plan()

    #expect(plan.encryptedTunnel?.routes.map(\.text) == ["10.244.3.0/24"] && plan.commands == [])
    #expect(plan.problems == ["node b has no WireGuard key of its own, so it gets no pod traffic"])
  }

  @Test mutating func `an arbiter is no peer, and is not missed`() {
    add("c", 3, keyOf: nil) { $0.set("metadata", "labels", "tern.dev/arbiter", to: "true") }

    #expect(
      plan().encryptedTunnel?.peers.map(\.name) == ["b"] && plan().keylessNodes == [] && plan().problems == []
    )
  }

  @Test(arguments: [[], ["0.0.0.0/0"]])
  func `without a cluster range that spares the node, the nodes' ranges are guarded`(cluster: [String]) {
    #expect(
      plan(cluster: cluster).encryptedTunnel?.guardedRanges.map(\.text) == ["10.244.1.0/24", "10.244.2.0/24"])
  }

  @Test func `another plugin's network is left alone`() {
    #expect(plan(mode: .external).encryptedTunnel == nil && plan(mode: .external).refusedEncryption == .on)
  }

  @Test mutating func `pods get the tunnel's MTU, unless the bridge has older ones`() throws {
    host.cniConfiguration = CNIConfiguration.json(
      podRanges: [CIDR("10.244.1.0/24")!], mtu: 1500, present: nil)
    let fitting = try JSONValue.parse(try #require(plan().cniConfiguration))
    host.links.append(.init(name: "cni0", index: 3, mtu: 1500, networks: [CIDR("10.244.1.1/24")!]))
    let withPods = plan()
    (host.cniConfiguration, view.encryption["cluster-info"]) = (fitting, .off)

    #expect(CNIConfiguration.mtu(in: fitting) == 1440)
    #expect(withPods.cniConfiguration == nil && plan().cniConfiguration == nil)
  }

  @Test func `a peer with a session keeps the endpoint that it has come from, also on a new device`() throws {
    let (tunnel, now) = (try #require(plan().encryptedTunnel), Timestamp(seconds: 1000))

    let running = PeerChanges(
      tunnel, after: tunnel, on: device("b", at: "198.51.100.9:4000", handshake: 990), at: now)
    let restarted = PeerChanges(tunnel, after: running.tunnel, on: DeviceStatus(), at: now)

    #expect(running.configuration == "" && running.unreached == [])
    #expect(restarted.configuration.contains("Endpoint = 198.51.100.9:4000") && restarted.unreached == ["b"])
  }

  @Test mutating func `a new key replaces the old one at the same endpoint`() throws {
    var former = try #require(plan().encryptedTunnel)
    former.peers[0].key = Self.key("old").publicKey
    let status = device("old", at: "198.51.100.9:4000", handshake: 990)

    let changes = PeerChanges(
      try #require(plan().encryptedTunnel), after: former, on: status, at: Timestamp(seconds: 1000))

    #expect(changes.removedKeys == [Self.key("old").publicKey])
    #expect(changes.configuration.contains("\(Self.key("b").publicKey)\nEndpoint = 198.51.100.9:4000"))
  }

  @Test func `a peer without a session is tried at each of its addresses`() throws {
    let (tunnel, status) = (
      try #require(plan().encryptedTunnel), device("b", at: "192.0.2.2:8473", handshake: 0)
    )

    let turns = [1200, 1206].map {
      PeerChanges(tunnel, after: tunnel, on: status, at: Timestamp(seconds: $0))
    }

    #expect(turns[0].configuration == "" && turns[1].configuration.contains("Endpoint = 203.0.113.2:8473"))
  }

  @Test(
    arguments: [
      ("198.51.100.9:4000", ["198.51.100.9:4000"], 0), ("10.244.7.1:4000", [], 0), ("127.0.0.1:53", [], 0),
      ("nonsense", [], 1),
    ] as [(String, [String], Int)])
  mutating func `an annotation adds the first endpoint, but none among pods or on loopback`(
    text: String, endpoints: [String], problems: Int
  ) {
    add("b", 2, keyOf: "b") {
      $0.set("metadata", "annotations", EncryptionReport.endpointAnnotation, to: .string(text))
    }

    #expect(
      plan().encryptedTunnel?.peers[0].endpoints.map(\.text) == endpoints + [
        "192.0.2.2:8473", "203.0.113.2:8473",
      ] && plan().problems.count == problems
    )
  }
}
