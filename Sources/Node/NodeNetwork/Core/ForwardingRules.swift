internal import KubeObject

/// What lets the traffic of this node's pods through a firewall that drops forwarded packets.
///
/// A packet has to pass every chain of its hook, so an `accept` in our own table would not help. These rules go
/// into the firewall's. None of them opens a port of the machine itself.
struct ForwardingRules: Equatable, Sendable {
  static let chain = "TERN-FORWARD"
  static let policy = "tern-pods"
  private static let jump = "FORWARD -j \(chain)"

  var podRanges: [CIDR]

  /// The last two are for a Service's endpoints on other nodes. The proxy marks the first packet, as kube-proxy does.
  private func rules(_ family: IPAddress.Family) -> [String] {
    let ranges = podRanges.filter { $0.address.family == family }
    guard !ranges.isEmpty else { return [] }
    // Without the bridge, a forged source would pass the firewall from any link.
    let bridge = CNIConfiguration.bridgeName
    let matches =
      ranges.flatMap { ["-s \($0.text) -i \(bridge)", "-d \($0.text) -o \(bridge)"] }
      + [
        "-m mark --mark 0x4000/0x4000",
        "-m conntrack --ctstate DNAT -m conntrack --ctstate RELATED,ESTABLISHED",
      ]
    return matches.map { "-A \(Self.chain) \($0) -j ACCEPT" }
  }

  /// Returns the input for `iptables-restore --noflush` that corrects the table filter, or nil if it is right.
  /// `listing` is the output of `iptables -S`. Without a range of the family, the chain is removed.
  func correction(of listing: String, family: IPAddress.Family) -> String? {
    let lines = listing.split(separator: "\n").map(String.init)
    let (wanted, present) = (rules(family), lines.filter { $0.hasPrefix("-A \(Self.chain) ") })
    let jumps = lines.count { $0 == "-A " + Self.jump }
    let changes: [String]
    if wanted.isEmpty {
      guard lines.contains("-N " + Self.chain) else { return nil }
      changes = Array(repeating: "-D " + Self.jump, count: jumps) + ["-X " + Self.chain]
    } else {
      guard present != wanted || jumps == 0 else { return nil }
      // At the end it would follow a final REJECT, or ufw's rule that logs the packet as blocked.
      changes = wanted + (jumps == 0 ? ["-I " + Self.jump] : [])
    }
    // Declaring a chain creates or empties it.
    return (["*filter", ":\(Self.chain) - [0:0]"] + changes + ["COMMIT", ""]).joined(separator: "\n")
  }

  /// firewalld.policy(5). It needs no rule for Services, because firewalld accepts what was translated.
  var firewalldPolicy: String {
    let rules = podRanges.flatMap { range in
      ["source", "destination"].map { side in
        "  <rule family=\"ipv\(range.address.isIPv6 ? 6 : 4)\"><\(side) address=\"\(range.text)\"/><accept/></rule>\n"
      }
    }
    return """
      <?xml version="1.0" encoding="utf-8"?>
      <policy target="CONTINUE">
        <description>Forwards the traffic of this node's pods. Tern maintains this file.</description>
        <ingress-zone name="ANY"/>
        <egress-zone name="ANY"/>
      \(rules.joined())</policy>

      """
  }
}
