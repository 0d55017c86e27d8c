internal import HostNetworking
internal import KubeObject

/// The network configuration list from which the container runtime attaches pods to the node's bridge.
enum CNIConfiguration {
  static let fileName = "10-tern.conflist"
  static let bridgeName = "cni0"

  /// The MTU for new pods.
  ///
  /// A bridge drops without an ICMP error what is too large for a port, so all pods of a node must have the same.
  /// A node therefore keeps the one that it began with when it gains or loses a tunnel. Pods with the link's MTU learn
  /// the tunnel's from their own node.
  static func mtu(onLink link: Int, podRanges: [CIDR], hasTunnel: Bool, present: JSONValue?) -> Int {
    let reduced = link - (podRanges.map { Overlay.overhead($0.address.family) }.max() ?? 0)
    let usual = [link, reduced, link - EncryptedTunnel.overheads.v4, link - EncryptedTunnel.overheads.v6]
    if let earlier = mtu(in: present), usual.contains(earlier) { return earlier }
    return hasTunnel ? reduced : link
  }

  static func mtu(in configuration: JSONValue?) -> Int? {
    configuration?.array(at: "plugins").first { $0.string(at: "type") == "bridge" }?["mtu"]?.int
  }

  /// The plugins that add-ons have chained in `present`, such as a service mesh's, keep their places.
  static func json(podRanges: [CIDR], mtu: Int?, present: JSONValue?) -> JSONValue {
    let ranges = podRanges.map { range -> JSONValue in [["subnet": .string(range.text)]] }
    let routes = podRanges.map { range -> JSONValue in ["dst": range.address.isIPv6 ? "::/0" : "0.0.0.0/0"] }
    // With `forceAddress` the bridge follows a Node that was registered again and has another range.
    var bridge: JSONValue = [
      "type": "bridge", "bridge": .string(bridgeName), "isGateway": true, "forceAddress": true,
      "hairpinMode": true,
      "ipMasq": false,
    ]
    if let mtu { bridge.set("mtu", to: .integer(Int64(mtu))) }
    bridge.set("ipam", to: ["type": "host-local", "ranges": .array(ranges), "routes": .array(routes)])
    let portmap: JSONValue = ["type": "portmap", "capabilities": ["portMappings": true]]
    var chained = (present?.array(at: "plugins") ?? []).filter {
      !["", "bridge"].contains($0.string(at: "type"))
    }
    if !chained.contains(where: { $0.string(at: "type") == "portmap" }) { chained.insert(portmap, at: 0) }
    // Plugins before 1.0, as in Ubuntu 22.04, know no later version.
    // CRI-O runs CHECK on each new sandbox, which fails if udev has meanwhile changed the MAC address of its veth.
    return [
      "cniVersion": "0.4.0", "name": "tern", "disableCheck": true, "plugins": .array([bridge] + chained),
    ]
  }
}
