internal import KubeObject

/// The network configuration list from which the container runtime attaches pods to the node's bridge.
enum CNIConfiguration {
  static let fileName = "10-tern.conflist"
  static let bridgeName = "cni0"

  static func json(podRanges: [CIDR], mtu: Int?) -> JSONValue {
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
    // Plugins before 1.0, as in Ubuntu 22.04, know no later version.
    // CRI-O runs CHECK on each new sandbox, which fails if udev has meanwhile changed the MAC address of its veth.
    return ["cniVersion": "0.4.0", "name": "tern", "disableCheck": true, "plugins": [bridge, portmap]]
  }
}
