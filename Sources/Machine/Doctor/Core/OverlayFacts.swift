internal import HostNetworking

/// The paths through VXLAN to the nodes on other links.
struct OverlayFacts: Sendable {
  /// Each is the far end of a tunnel.
  var peers: [Peer]
  var port = Overlay.port

  var findings: [Finding] {
    guard !peers.isEmpty else { return [] }
    return peers.compactMap { peer -> Finding? in
      switch peer.echo {
      case .all: nil
      case .none:
        Finding(
          .warning, "overlay",
          "\(peer.title) does not respond to ICMP through VXLAN, so its pods may be cut off",
          remedy:
            "Allow UDP port \(port) between the two machines, in their firewalls and on the way.")
      case .onlySmall(let mtu):
        Finding(
          .warning, "overlay",
          "packets of \(mtu) bytes do not reach \(peer.title) through VXLAN, but small ones do",
          remedy:
            "Lower the MTU of the machines' links to that of the network between them. The tunnel follows.")
      }
    }.orPassed("overlay", "the nodes on other links respond through VXLAN")
  }
}
