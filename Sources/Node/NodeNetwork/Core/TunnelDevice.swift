internal import HostNetworking
internal import KubeObject

/// The VXLAN device of one family, with its static entries. It learns nothing, and floods nothing.
///
/// A packet for another node's pods meets three tables: the route names a gateway, the neighbor table has that
/// gateway's hardware address, and the forwarding database has the node for that. The first two follow from the
/// node's pod range alone, so a node cannot choose them. For 10.244.2.0/24 on the node 192.0.2.12:
///
///     10.244.2.0/24 via 10.244.2.0  →  0e:0a:f4:02:00:00  →  192.0.2.12
struct TunnelDevice: Equatable, Sendable {
  /// What only a new device can change.
  struct Identity: Equatable, Sendable {
    /// The source of the outer packets.
    var local: IPAddress?
    var hardwareAddress: String
    var identifier = Overlay.identifier
    var port = Overlay.port
  }

  var identity: Identity
  var mtu: Int
  var isUp = true
  /// The source of the node's own packets to other nodes' pods, whose replies must return through the tunnel.
  var addresses: [IPAddress]
  /// The hardware address of each gateway.
  var neighbors: [IPAddress: String] = [:]
  /// The node behind each hardware address.
  var endpoints: [String: IPAddress] = [:]

  /// Folds the range's address into 40 bits. Ranges that differ only within 40 adjacent bits never collide.
  private static func octets(of range: CIDR) -> [UInt8] {
    var octets: [UInt8] = [0x0e, 0, 0, 0, 0, 0]
    for (index, byte) in range.network.bytes.enumerated() { octets[1 + index % 5] ^= byte }
    return octets
  }

  static func hardwareAddress(of range: CIDR) -> String {
    octets(of: range).map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined(separator: ":")
  }

  /// IPv6 refuses a global gateway while another route leads to it, as the direct one does that is being replaced.
  static func gateway(of range: CIDR) -> IPAddress {
    guard range.address.isIPv6 else { return range.network }
    let suffix = octets(of: range).reduce(UInt128(0)) { $0 << 8 | UInt128($1) }
    return IPAddress(.v6, UInt128(0xfe80) << 112 | suffix)
  }

  /// The lines for `ip -batch` and then for `bridge -batch` that make this of `present`, which has its identity.
  func commands(from present: TunnelDevice?, family: IPAddress.Family) -> (ip: [String], bridge: [String]) {
    let name = Overlay.device(family)
    var (ip, bridge): ([String], [String]) = ([], [])
    if present == nil, let local = identity.local {
      ip.append(
        "link add \(name) address \(identity.hardwareAddress) mtu \(mtu) type vxlan id \(identity.identifier) "
          + "local \(local.text) dstport \(identity.port) nolearning")
    }
    if present?.isUp != true || present?.mtu != mtu { ip.append("link set \(name) mtu \(mtu) up") }
    let old = present ?? TunnelDevice(identity: identity, mtu: mtu, addresses: [])
    for address in old.addresses where !addresses.contains(address) {
      ip.append("address delete \(address.text)/\(address.family.bits) dev \(name)")
    }
    for address in addresses where !old.addresses.contains(address) {
      let flags = address.isIPv6 ? "noprefixroute nodad" : "noprefixroute"
      ip.append("address replace \(address.text)/\(family.bits) dev \(name) \(flags)")
    }
    for gateway in old.neighbors.keys.filter({ neighbors[$0] == nil }).sorted() {
      ip.append("neighbor delete \(gateway.text) dev \(name)")
    }
    for (gateway, hardware) in neighbors.filter({ old.neighbors[$0.key] != $0.value }).sorted(by: <) {
      ip.append("neighbor replace \(gateway.text) lladdr \(hardware) dev \(name) nud permanent")
    }
    for hardware in old.endpoints.keys.filter({ endpoints[$0] == nil }).sorted() {
      bridge.append("fdb delete \(hardware) dev \(name) self")
    }
    for (hardware, node) in endpoints.filter({ old.endpoints[$0.key] != $0.value }).sorted(by: <) {
      bridge.append("fdb replace \(hardware) dev \(name) dst \(node.text) self permanent")
    }
    return (ip, bridge)
  }
}

extension TunnelDevice {
  /// Reads the output of `ip -json -details address show`, `ip -json neighbor show nud permanent` and
  /// `bridge -json fdb show`, each for this device.
  init(link: JSONValue, neighbors: JSONValue, endpoints: JSONValue) {
    let link = link[0] ?? .null
    let settings = link["linkinfo"]?["info_data"]
    let local = settings?["local"]?.string ?? settings?["local6"]?.string
    self.init(
      identity: Identity(
        local: local.flatMap { IPAddress($0) }, hardwareAddress: link.string(at: "address"),
        identifier: settings?["id"]?.int ?? 0, port: settings?["port"]?.int ?? 0),
      mtu: link["mtu"]?.int ?? 0, isUp: link.strings(at: "flags").contains("UP"),
      addresses: link.array(at: "addr_info").compactMap { IPAddress($0.string(at: "local")) }
        .filter { !$0.isLinkLocal })
    for entry in neighbors.array ?? [] {
      if let gateway = IPAddress(entry.string(at: "dst")) {
        self.neighbors[gateway] = entry.string(at: "lladdr")
      }
    }
    for entry in endpoints.array ?? [] {
      self.endpoints[entry.string(at: "mac")] = IPAddress(entry.string(at: "dst"))
    }
  }
}
