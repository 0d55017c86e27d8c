package import KubeObject

/// The VXLAN network (RFC 7348) that carries the packets of pods between nodes on different links.
package enum Overlay {
  /// The default, which is Linux's. Docker's networks have the registered 4789, and the node's rules claim the whole port.
  package static let port = ServerPort.overlay.rawValue
  package static let identifier = 116
  package static let devicePrefix = "tern-vxlan"

  /// Why the tunnel cannot have this UDP port, or nil if it can.
  package static func objection(toPort port: Int) -> String? {
    guard (1024...65535).contains(port) else { return "it must be between 1024 and 65535" }
    // The DNS server, and the pings of the store, the API servers and their floating address.
    let taken: [ServerPort] = [.dns, .storeClient, .apiServer, .floatingAddress]
    return taken.map(\.rawValue).contains(port) ? "Tern uses that UDP port itself" : nil
  }

  /// The port that a node has reported, in the value of `NodeNetworkKey.vxlanPort`.
  package static func port(reported text: String?) -> Int {
    text.flatMap { UInt16($0) }.map { Int($0) } ?? port
  }

  /// Each family has its own device, whose outer packets are of that family too.
  package static func device(_ family: IPAddress.Family) -> String {
    devicePrefix + (family == .v4 ? "4" : "6")
  }

  /// The bytes of the outer IP, UDP and VXLAN headers, and of the inner Ethernet header.
  package static func overhead(_ family: IPAddress.Family) -> Int { family == .v4 ? 50 : 70 }
}
