internal import KubeObject

/// The node network's nftables table, as a script that replaces it in one transaction. Connections are not affected,
/// because their translations are kept by connection tracking.
enum Ruleset {
  static let table = "inet tern-network"
  /// Deleting a table that does not exist is an error, so it is added first.
  static let removal = "add table \(table)\ndelete table \(table)\n"

  static func text(podRanges: [CIDR], clusterRanges: [CIDR], held: [HeldAddress]) -> String {
    var lines = ["table \(table) {"]
    if !podRanges.isEmpty {
      // After the proxy's own masquerading.
      lines += [
        "  chain postrouting {", "    type nat hook postrouting priority srcnat + 10; policy accept;",
      ]
      for range in podRanges {
        let family = keyword(range.address)
        let multicast = range.address.isIPv6 ? "ff00::/8" : "224.0.0.0/4"
        let exempt =
          clusterRanges.filter { $0.address.family == range.address.family }.map(\.text) + [multicast]
        lines.append(
          "    \(family) saddr \(range.text) \(family) daddr != { \(exempt.joined(separator: ", ")) } "
            + "masquerade fully-random")
      }
      lines.append("  }")
    }
    if !held.isEmpty {
      lines += ["  chain input {", "    type filter hook input priority filter; policy accept;"]
      for family in [IPAddress.Family.v4, .v6] {
        lines += guardRules(for: held.filter { $0.address.family == family })
      }
      lines.append("  }")
    }
    return removal + (lines + ["}", ""]).joined(separator: "\n")
  }

  /// A held address is an address of the host, which would otherwise offer its own ports there, such as SSH. The
  /// Service's ports stay open for a proxy in user space.
  private static func guardRules(for held: [HeldAddress]) -> [String] {
    guard let family = held.first.map({ keyword($0.address) }) else { return [] }
    let open = held.flatMap { entry in
      entry.ports.map { "\(entry.address.text) . \($0.transport.rawValue) . \($0.number)" }
    }
    let addresses = held.map(\.address.text).joined(separator: ", ")
    let accept = "    \(family) daddr . meta l4proto . th dport { \(open.joined(separator: ", ")) } accept"
    let reject = "    \(family) daddr { \(addresses) } meta l4proto { tcp, udp, sctp } ct state new reject"
    return open.isEmpty ? [reject] : [accept, reject]
  }

  private static func keyword(_ address: IPAddress) -> String { address.isIPv6 ? "ip6" : "ip" }
}
