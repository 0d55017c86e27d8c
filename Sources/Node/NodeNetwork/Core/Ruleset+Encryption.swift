internal import KubeObject
internal import WireGuard

extension Ruleset {
  /// It is apart from the node network's table, because it must also be there while no API server is reachable.
  static let encryptionTable = "tern-encryption"

  /// Lets a packet with a pod's address pass no link but the pods' bridge and the tunnel. It looks before the
  /// destination is translated and after the source is, so Services and masquerading are not affected.
  init(enforcing tunnel: EncryptedTunnel) {
    self.init(table: Self.encryptionTable)
    let device = "\"\(PodEncryption.device)\""
    // Every packet passes these chains, and two comparisons cost less than a lookup in a set for each rule.
    func passing(_ link: String) -> [String] {
      ["\(link) \(device) accept", "\(link) \"\(CNIConfiguration.bridgeName)\" accept"]
    }
    var (arriving, leaving, masquerading, resets): ([String], [String], [String], [String]) = ([], [], [], [])
    for (family, ip) in [(IPAddress.Family.v4, "ip"), (.v6, "ip6")] {
      func set(_ ranges: [CIDR]) -> String? {
        let texts = ranges.filter { $0.address.family == family }.map(\.text)
        return texts.isEmpty ? nil : Self.literal(texts)
      }
      guard let pods = set(tunnel.guardedRanges) else { continue }
      for side in ["saddr", "daddr"] {
        arriving.append("\(ip) \(side) \(pods) iifname != \"lo\" counter drop")
        leaving.append("\(ip) \(side) \(pods) oifname != \"lo\" counter drop")
      }
      // A peer takes only sources in this node's ranges.
      guard let own = set(tunnel.podRanges) else { continue }
      masquerading.append("oifname \(device) \(ip) saddr != \(own) masquerade fully-random")
      // A connection that the machine began from its own address, before encryption was on, would hang for minutes.
      resets.append(
        "\(ip) daddr \(pods) \(ip) daddr != \(own) \(ip) saddr != \(own) meta l4proto tcp ct state established "
          + "ct status & snat == 0 reject with tcp reset")
    }
    add("arriving", hook: "filter hook prerouting priority -300", passing("iifname") + arriving)
    add("leaving", hook: "filter hook postrouting priority 300", passing("oifname") + leaving)
    add("masquerading", hook: "nat hook postrouting priority 111", masquerading)
    add("resets", hook: "filter hook output priority 0", resets)
    // Older pods have the link's MTU, and a client outside may never get the ICMP error that says so.
    let (syn, clamp) = ("tcp flags & (syn | rst) == syn", "tcp option maxseg size set rt mtu")
    add(
      "forward", hook: "filter hook forward priority 0",
      ["\(syn) oifname \(device) \(clamp)", "\(syn) iifname \(device) \(clamp)"])
  }
}
