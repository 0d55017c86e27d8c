internal import HostNetworking
internal import KubeObject

/// The node network's nftables table. Replacing it affects no connection, because connection tracking keeps the
/// translations.
///
/// All its sets are part of their rules and cannot be changed, so the number of rules tells whether it was flushed.
struct Ruleset: Equatable, Sendable {
  static let tableName = "tern-network"

  let table: String
  private var chains = ""
  private(set) var ruleCount = 0

  /// Deleting a table that does not exist is an error, so it is added first.
  var removal: String { "add table inet \(table)\ndelete table inet \(table)\n" }
  /// The input for nft that replaces the table in one transaction.
  var script: String { "\(removal)table inet \(table) {\n\(chains)}\n" }

  /// One without rules.
  init(table: String = tableName) { self.table = table }

  init(
    podRanges: [CIDR], clusterRanges: [CIDR], held: [HeldAddress], portMappings: [PortMapping],
    overlay: [OverlayRules] = []
  ) {
    self.init()
    var (masquerading, guards, hostPorts): ([String], [String], [String]) = ([], [], [])
    for range in podRanges {
      let mappings = portMappings.filter { range.contains($0.podAddress) }
      masquerading += Self.masqueradeRules(for: range, clusterRanges: clusterRanges, mappings: mappings)
      hostPorts += Self.hostPortRules(for: mappings)
    }
    for family in [IPAddress.Family.v4, .v6] {
      guards += Self.guardRules(for: held.filter { $0.address.family == family })
    }
    masquerading += overlay.flatMap { $0.masquerading(clusterRanges: clusterRanges) }
    add(LoopbackGuard.name, hook: LoopbackGuard.hook, LoopbackGuard.rules)
    add("input", hook: "filter hook input priority 0", overlay.flatMap(\.input) + guards)
    if case let rules = overlay.flatMap(\.forward), !rules.isEmpty {
      add(OverlayRules.guardChain, hook: nil, OverlayRules.guardRules)
      add("forward", hook: "filter hook forward priority 0", rules)
      add(
        "overlay-in", hook: "filter hook prerouting priority -300", overlay.flatMap { $0.untracked("daddr") })
      add("overlay-out", hook: "filter hook output priority -300", overlay.flatMap { $0.untracked("saddr") })
    }
    // These come after the chains of the proxy and the portmap plugin, and see only what those have not translated.
    add("postrouting", hook: "nat hook postrouting priority 110", masquerading)
    guard !hostPorts.isEmpty else { return }
    add("host-ports", hook: nil, ["ip6 daddr ::1 return"] + hostPorts)
    for hook in ["prerouting", "output"] {
      add(hook, hook: "nat hook \(hook) priority -90", ["fib daddr type local jump host-ports"])
    }
  }

  mutating func add(_ name: String, hook: String?, _ rules: [String]) {
    guard !rules.isEmpty else { return }
    let lines = (hook.map { ["type \($0); policy accept;"] } ?? []) + rules
    chains += "  chain \(name) {\n\(lines.map { "    \($0)\n" }.joined())  }\n"
    ruleCount += rules.count
  }

  private static func masqueradeRules(for range: CIDR, clusterRanges: [CIDR], mappings: [PortMapping])
    -> [String]
  {
    let ip = keyword(range.address)
    let multicast = range.address.isIPv6 ? "ff00::/8" : "224.0.0.0/4"
    let exempt = clusterRanges.filter { $0.address.family == range.address.family }.map(\.text) + [multicast]
    var matches = ["\(ip) saddr \(range.text) \(ip) daddr != \(literal(exempt))"]
    if !mappings.isEmpty {
      // A pod's reply to itself, or to a loopback address, would never leave the pod.
      let hairpins = Set(mappings.map(\.podAddress)).sorted().map { "\($0.text) . \($0.text)" }
      matches.append("ct status dnat \(ip) saddr . \(ip) daddr \(literal(hairpins))")
      if !range.address.isIPv6 {
        matches.append("ct status dnat ip saddr 127.0.0.0/8 ip daddr \(range.text)")
      }
    }
    return matches.map { "\($0) masquerade fully-random" }
  }

  /// The mappings are of one family.
  private static func hostPortRules(for mappings: [PortMapping]) -> [String] {
    guard let address = mappings.first?.podAddress else { return [] }
    let ip = keyword(address)
    var maps: [String: [String]] = [:]
    for mapping in mappings {
      let (host, port) = (mapping.frontend.address, mapping.frontend.port)
      let (field, value) = host.isUnspecified ? ("", "") : ("\(ip) daddr . ", "\(host.text) . ")
      maps["\(field)\(port.transport.rawValue) dport", default: []]
        .append("\(value)\(port.number) : \(mapping.podAddress.text) . \(mapping.podPort)")
    }
    return maps.sorted { $0.key < $1.key }.map { key, elements in
      "meta nfproto \(address.isIPv6 ? "ipv6" : "ipv4") dnat \(ip) to \(key) map \(literal(elements))"
    }
  }

  /// A held address is an address of the host, which would otherwise offer its own ports there, such as SSH. The
  /// Service's ports stay open for a proxy in user space.
  private static func guardRules(for held: [HeldAddress]) -> [String] {
    guard let ip = held.first.map({ keyword($0.address) }) else { return [] }
    let open = held.flatMap { entry -> [String] in
      let address = entry.address.text
      return entry.ports.map { "\(address) . \($0.transport.rawValue) . \($0.number)" }
    }
    let accept = "\(ip) daddr . meta l4proto . th dport \(literal(open)) accept"
    let addresses = literal(held.map(\.address.text))
    let reject = "\(ip) daddr \(addresses) meta l4proto { tcp, udp, sctp } ct state new reject"
    return open.isEmpty ? [reject] : [accept, reject]
  }

  static func literal(_ elements: [String]) -> String { "{ \(elements.joined(separator: ", ")) }" }

  private static func keyword(_ address: IPAddress) -> String { address.isIPv6 ? "ip6" : "ip" }
}
