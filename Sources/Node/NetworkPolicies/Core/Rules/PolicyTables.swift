internal import KubeObject
internal import NFTables

/// The fixed parts of the two tables. The one of the family inet sees connections after their destination has been
/// translated, but not the ports of the bridge. The one of the family bridge ties each address to its port, so that
/// the other can trust addresses.
struct PolicyTables: Equatable, Sendable {
  static let filter = TableName(.inet, "tern-policy")
  static let guardian = TableName(.bridge, "tern-policy")
  /// Each table has rules in a chain of this name for as long as it is in force.
  static let entryChain = "entry"
  /// How the bridge plugin names the node's end of a veth pair.
  static let portPrefix = "veth"
  static let ports = "ports"
  /// The ports of pods that no policy isolates for ingress.
  static let openPorts = "open-ports"
  static let bridgeName = "cni0"
  private static let bridge = "\"\(bridgeName)\""
  private static let neighborDiscovery = "icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert }"

  /// Cuts off all pods, after a boot and until the policies are known again.
  static var closureScript: String {
    let chains = [
      Chain(
        name: entryChain, hook: "filter hook forward priority 0",
        rules: ["iifname \(bridge) drop", "oifname \(bridge) drop"]),
      Chain(
        name: "input", hook: "filter hook input priority 0", rules: ["iifname \(bridge) ct state new drop"]),
    ]
    return filter.replacementScript(declarations: [], chains: chains, elements: [])
  }

  let podRanges: [CIDR]

  var families: [IPAddress.Family] { IPAddress.Family.all.filter { !ranges($0).isEmpty } }

  private func ranges(_ family: IPAddress.Family) -> [CIDR] {
    podRanges.filter { $0.address.family == family }
  }

  // MARK: Policies

  var filterDeclarations: [String] {
    IPAddress.Family.all.flatMap { family in
      let address = family.addressType
      return ["set \(family.hairpins) { type \(address) . \(address); }"]
        + Direction.allCases.flatMap { direction in
          [
            "map \(family.profiles(direction)) { type \(address) : verdict; }",
            "set \(family.drops(direction)) { type \(address) . \(address) . inet_proto . inet_service; "
              + "flags dynamic, timeout; timeout 10s; size 8192; }",
          ]
        }
    }
  }

  /// A profile's chain returns what it allows, and drops the rest. The node's own traffic passes no chain.
  var filterChains: [Chain] {
    // A router lowers the hop limit, so this lets nothing leave the bridge.
    let neighbors = "ip6 hoplimit 255 \(Self.neighborDiscovery) accept"
    // The other table cannot tell an unknown port of this bridge from one of another bridge.
    let foreignSources = IPAddress.Family.all.map { family in
      let outside = ranges(family).map { "\(family.header) saddr != \($0.text) " }.joined()
      return "meta nfproto \(family.suffix) iifname \(Self.bridge) \(outside)drop"
    }
    // The other table has not checked the source of such a packet.
    let strays = "iifname \(Self.bridge) \(Self.neighborDiscovery) drop"
    let known = "ct state established,related accept"
    // Most packets of pods leave at the first rule.
    var common = podRanges.map { "\($0.address.family.header) saddr \($0.text) \(known)" }
    common += [neighbors, strays] + foreignSources + [known]
    common += families.map { "\($0.header) saddr . \($0.header) daddr @\($0.hairpins) accept" }
    func dispatch(_ direction: Direction) -> [String] {
      families.map { "\($0.header) \(direction.podField) vmap @\($0.profiles(direction))" }
    }
    let egress = common + dispatch(.egress)
    return [
      Chain(
        name: Self.entryChain, hook: "filter hook forward priority 0", rules: egress + dispatch(.ingress)),
      Chain(name: "input", hook: "filter hook input priority -1", rules: egress),
    ]
  }

  // MARK: Addresses

  var guardianDeclarations: [String] {
    [Self.ports, Self.openPorts].map { "set \($0) { type ifname; }" }
      + IPAddress.Family.all.map { "set \($0.bindings) { type ifname . \($0.addressType); }" }
  }

  /// A port sends and gets only packets with its own addresses. So a false ARP response or MAC address wins a pod no
  /// packet of another. A port that is not known yet has no address. ARP and neighbor discovery always pass, or
  /// neighbors would keep the MAC address of an address's last holder.
  var guardianChains: [Chain] {
    let (arp, others) = ("ether type arp accept", "\"\(Self.portPrefix)*\"")
    func drops(_ field: String) -> [String] {
      podRanges.map { "\($0.address.family.header) \(field) \($0.text) drop" }
    }
    // `ether type` also keeps out a frame with a VLAN tag, which would not be shown to the other table.
    var sent = families.map { "ether type \($0.header) iifname . \($0.header) saddr @\($0.bindings) accept" }
    sent += ["iifname != \(others) accept", arp, "ether type ip6 \(Self.neighborDiscovery) accept"]
    sent +=
      ["iifname @\(Self.ports) drop", "ether type { 0x8100, 0x88a8 } @ll,116,12 0 drop"] + drops("saddr")

    let broadcasts = ranges(.v4).map { IPAddress(.v4, $0.numbers.upperBound).text } + ["255.255.255.255"]
    var delivered = families.map { "oifname . \($0.header) daddr @\($0.bindings) accept" }
    delivered += ["oifname != \(others) accept", arp, "ether type ip6 \(Self.neighborDiscovery) accept"]
    delivered += ["ip daddr { 224.0.0.0/4, \(broadcasts.joined(separator: ", ")) }", "ip6 daddr ff00::/8"].map
    {
      "oifname @\(Self.openPorts) \($0) accept"
    }
    delivered += ["oifname @\(Self.ports) drop"] + drops("saddr") + drops("daddr")
    return [
      Chain(name: Self.entryChain, hook: "filter hook prerouting priority -200", rules: sent),
      Chain(name: "delivery", hook: "filter hook postrouting priority -200", rules: delivered),
    ]
  }
}

/// Words of nft, and the names of sets.
extension IPAddress.Family {
  static let all: [Self] = [.v4, .v6]

  var header: String { self == .v4 ? "ip" : "ip6" }
  var suffix: String { self == .v4 ? "ipv4" : "ipv6" }
  var addressType: String { "\(suffix)_addr" }

  /// Pairs of a port and an address.
  var bindings: String { "addresses-\(suffix)" }
  /// A pod may always reach itself through a Service.
  var hairpins: String { "hairpins-\(suffix)" }

  /// From the address of an isolated pod to its chain.
  func profiles(_ direction: Direction) -> String { "\(direction.rawValue)-\(suffix)" }
  func drops(_ direction: Direction) -> String { "dropped-\(direction.rawValue)-\(suffix)" }
  func peers(_ group: PeerIndex.GroupID) -> String { "peers-\(group)-\(suffix)" }
}

extension Direction {
  var podField: String { self == .ingress ? "daddr" : "saddr" }
  var peerField: String { self == .ingress ? "saddr" : "daddr" }
}
