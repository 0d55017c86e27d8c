internal import HostNetworking
internal import KubeObject

/// The nftables rules of one family's tunnel.
///
/// VXLAN has no authentication, so the tunnel takes only packets from the addresses of its peers. Pods can borrow
/// such an address in two ways, and each has its rule: by being masqueraded on their own node, and through a Service
/// whose endpoint is the tunnel's port. The rules claim the whole port and not only our network identifier, because
/// with segmentation offload they see only the first of several datagrams.
struct OverlayRules: Equatable, Sendable {
  var family: IPAddress.Family
  /// Nil for a device that is about to be removed, which takes nothing.
  var local: IPAddress?
  /// The nodes that are reached through the tunnel.
  var peers: [IPAddress] = []
  /// All other nodes. A pod that forges its source could also pose as a peer toward those on this link.
  var nodes: [IPAddress] = []
  var udpPort = Overlay.port

  private var ip: String { family == .v4 ? "ip" : "ip6" }
  private var port: String { "udp dport \(udpPort)" }
  private var device: String { "\"\(Overlay.device(family))\"" }
  private var bridge: String { "\"\(CNIConfiguration.bridgeName)\"" }

  var input: [String] {
    let drop = "meta nfproto ipv\(family == .v4 ? 4 : 6) \(port) drop"
    guard let local else { return [drop] }
    // An untracked packet was not translated.
    let source = "\(ip) saddr \(Ruleset.literal(peers.map(\.text))) iifname != { \(bridge), \(device) }"
    return ["\(port) ct state untracked \(ip) daddr \(local.text) \(source) accept", drop]
  }

  var forward: [String] {
    guard local != nil else { return [] }
    return [
      "\(port) \(ip) daddr \(Ruleset.literal(nodes.map(\.text))) jump \(Self.guardChain)",
      // Pods may have the link's MTU, and a client outside may never get the ICMP error that says so.
      "oifname \(device) tcp flags & (syn | rst) == syn tcp option maxseg size set rt mtu",
    ]
  }

  static let guardChain = "overlay-guard"
  /// A masqueraded client can have any source port, so a reply passes unless it is meant for the tunnel.
  static let guardRules = [
    "ct direction reply @th,96,24 != \(Overlay.identifier) return",
    "iifname \"\(CNIConfiguration.bridgeName)\" drop", "ct status dnat drop",
  ]

  /// Without connection tracking no Service or host port can capture the outer packets, and they cost no entries.
  /// Other packets are tracked, because one may be the reply to a client that was masqueraded to this port.
  func untracked(_ side: String) -> [String] {
    local.map { ["\(port) \(ip) \(side) \($0.text) @th,96,24 == \(Overlay.identifier) notrack"] } ?? []
  }

  /// The reply to any other source would not return through the tunnel.
  func masquerading(clusterRanges: [CIDR]) -> [String] {
    let pods = clusterRanges.filter { $0.address.family == family }.map(\.text)
    guard local != nil, !pods.isEmpty else { return [] }
    return ["oifname \(device) \(ip) saddr != \(Ruleset.literal(pods)) masquerade fully-random"]
  }
}
