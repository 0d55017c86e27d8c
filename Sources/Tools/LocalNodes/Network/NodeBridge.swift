import Glibc
import Host
import KubeObject

/// The bridge that joins a cluster's nodes to this machine, and the nftables table of the same name.
///
/// Invariant: all else that `create` makes, such as addresses and routes, goes away with the bridge. The one
/// exception is IP forwarding. A bridge's alias says if it was off before, so that the last cluster turns it off.
struct NodeBridge {
  let name: String
  /// The cluster's data directory.
  let directory: String

  private static let forwardingFile = "/proc/sys/net/ipv4/ip_forward"
  private static let forwardingAlias = "tern-turned-forwarding-on"

  var table: HostTable { HostTable(family: .ip, identifier: name, file: directory + "/tern.bridge.nft") }

  var exists: Bool { Self.linkExists(name) }

  static func linkExists(_ name: String) -> Bool { if_nametoindex(name) != 0 }

  /// A hardware address that follows from an IP address, so that ARP caches are right after a restart.
  static func hardwareAddress(for address: IPAddress) -> String {
    ([0x02, 0x74] + address.bytes).map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined(separator: ":")
  }

  /// Also completes a bridge that exists.
  func create(_ plan: AddressPlan, apiServers: Int, masquerades: Bool) throws(CommandFailure) {
    var commands =
      exists ? [] : ["link add \(name) address \(Self.hardwareAddress(for: plan.gateway)) type bridge"]
    commands.append("link set \(name) up")
    for stack in [plan, plan.ipv6].compactMap(\.self) {
      commands += ([stack.gateway] + (0..<apiServers).map(stack.apiServer)).map {
        "address replace \($0.text)/\(stack.nodes.prefix) dev \(name)" + ($0.isIPv6 ? " nodad" : "")
      }
      // The nodes add better routes. These reserve the ranges, and keep their packets off the default route.
      commands += [stack.loadBalancers, stack.pods, stack.services].map {
        "route replace \($0.text) dev \(name) metric \(UInt32.max)"
      }
    }
    try Executable.ip(commands)
    // Packets for Services leave by a node's link, and their responses arrive by the bridge.
    try SystemFile.write("2", to: "/proc/sys/net/ipv4/conf/\(name)/rp_filter")
    guard masquerades else { return try stopMasquerading() }
    let owners = try Self.forwardingOwners()
    let wasForwarding = SystemFile.words(Self.forwardingFile) != ["0"] && owners.isEmpty
    try table.set(rules(plan, wasForwarding: wasForwarding))
    guard !wasForwarding else { return }
    try Executable.ip(["link set \(name) alias \(Self.forwardingAlias)"])
    try SystemFile.write("1", to: Self.forwardingFile)
  }

  func remove() throws(CommandFailure) {
    guard exists else { return }
    try stopMasquerading()
    try Executable.ip(["link delete \(name)"])
  }

  /// Finds, in the output of `nft list chains`, those that drop packets unless a rule accepts them. No table of
  /// ours can overrule them. Docker and ufw make such chains, in the table of iptables. Those of firewalld have the
  /// policy `accept`, and end with a rule that rejects.
  func firewallWarnings(chains: String) -> [String] {
    var table = ""
    var warnings: [String] = []
    for words in chains.split(separator: "\n").map({ $0.split(whereSeparator: \.isWhitespace) }) {
      if words.first == "table" { table = words.dropLast().joined(separator: " ") }
      if words.starts(with: ["table", "inet", "firewalld"]) {
        warnings.append(
          "firewalld rejects packets of unknown links, which may cut the nodes off. Let it accept those of "
            + "\(name): `firewall-cmd --zone=trusted --add-interface=\(name)`")
      }
      guard words.last == "drop;", !table.hasPrefix("table ip6"),
        let hook = words.first(where: { $0 == "forward" || $0 == "input" })
      else { continue }
      let (packets, directions) = hook == "input" ? ("incoming", ["-i"]) : ("forwarded", ["-i", "-o"])
      let commands = directions.map { "iptables -I \(hook.uppercased()) \($0) \(name) -j ACCEPT" }
      let remedy = table == "table ip filter" ? ": `\(commands.joined(separator: "; "))`" : "."
      warnings.append(
        "the firewall (\(table)) drops \(packets) packets by default, which may cut the nodes off. "
          + "Let it accept those of \(name)\(remedy)")
    }
    return warnings
  }

  private func stopMasquerading() throws(CommandFailure) {
    let owners = try Self.forwardingOwners()
    if owners == [name] { try SystemFile.write("0", to: Self.forwardingFile) }
    if owners.contains(name) { try Executable("ip").run(["link", "set", name, "alias", ""]) }
    try table.set(nil)
  }

  private static func forwardingOwners() throws(CommandFailure) -> [String] {
    let links = try Executable("ip").run(["-json", "link", "show", "type", "bridge"])
    guard case .array(let bridges)? = try? JSONValue.parse(Array(links.utf8)) else { return [] }
    return bridges.filter { $0.string(at: "ifalias") == forwardingAlias }.map { $0.string(at: "ifname") }
  }

  /// A machine that was no router must not become one between its other links. The rules let all bridges pass,
  /// because other clusters and container engines have theirs.
  func rules(_ plan: AddressPlan, wasForwarding: Bool) -> String {
    """
    chain postrouting {
      type nat hook postrouting priority srcnat;
      ip saddr { \(plan.nodes.text), \(plan.pods.text) } ip daddr != \(plan.services.text) oifname != { "\(name)", "lo" } masquerade
    }
    chain input {
      type filter hook input priority filter;
      iifname != { "\(name)", "lo" } ip daddr \(plan.nodes.text) ct state new drop
    }
    chain forward {
      type filter hook forward priority filter;
      iifname != "\(name)" ip daddr { \(plan.nodes.text), \(plan.pods.text), \(plan.services.text) } ct state new drop
      meta iifkind "bridge" accept
      meta oifkind "bridge" accept
      \(wasForwarding ? "accept" : "drop")
    }
    """
  }
}
