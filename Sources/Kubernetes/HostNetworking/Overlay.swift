package import KubeObject

/// The VXLAN network (RFC 7348) that carries the packets of pods between nodes on different links.
package enum Overlay {
  /// Linux's default. Docker's networks have the registered 4789, and the node's rules claim the whole port.
  package static let port = 8472
  package static let identifier = 116
  package static let devicePrefix = "tern-vxlan"

  /// Each family has its own device, whose outer packets are of that family too.
  package static func device(_ family: IPAddress.Family) -> String {
    devicePrefix + (family == .v4 ? "4" : "6")
  }

  /// The bytes of the outer IP, UDP and VXLAN headers, and of the inner Ethernet header.
  package static func overhead(_ family: IPAddress.Family) -> Int { family == .v4 ? 50 : 70 }
}
