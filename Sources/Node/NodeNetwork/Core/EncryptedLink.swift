internal import KubeObject
internal import WireGuard

/// The kernel's side of the WireGuard device, and the routes that go with it.
///
/// A node's pod ranges are routed to the device, and all other addresses of pods into a blackhole. The first kind
/// vanishes with the device. Without the second, the default route would then take the packets in clear.
struct EncryptedLink: Equatable, Sendable {
  /// The first precedes the route in clear that it replaces, and the second follows both.
  private static let metrics = (tunnel: HostNetwork.metric - 1, blackhole: HostNetwork.metric + 1)

  var mtu = 0
  var isUp = false
  var addresses: [IPAddress] = []
  var routes: Set<CIDR> = []
  var blackholes: Set<CIDR> = []

  /// The lines for `ip -batch` that leave exactly these blackholes.
  func commands(forBlackholes wanted: [CIDR]) -> [String] {
    Self.routeCommands(from: blackholes, to: wanted, metric: Self.metrics.blackhole) { "blackhole \($0)" }
  }

  /// Those for the device, which must exist.
  func commands(for tunnel: EncryptedTunnel) -> [String] {
    let name = PodEncryption.device
    var commands: [String] = []
    if !isUp || mtu != tunnel.mtu ?? mtu {
      commands.append("link set \(name)\(tunnel.mtu.map { " mtu \($0)" } ?? "") up")
    }
    for address in tunnel.addresses where !addresses.contains(address) {
      let flags = address.isIPv6 ? "noprefixroute nodad" : "noprefixroute"
      commands.append("address replace \(address.text)/\(address.family.bits) dev \(name) \(flags)")
    }
    for address in addresses where !tunnel.addresses.contains(address) {
      commands.append("address delete \(address.text)/\(address.family.bits) dev \(name)")
    }
    return commands
      + Self.routeCommands(from: routes, to: tunnel.routes, metric: Self.metrics.tunnel) {
        "\($0) dev \(name)"
      }
  }

  private static func routeCommands(
    from present: Set<CIDR>, to wanted: [CIDR], metric: Int, route: (String) -> String
  ) -> [String] {
    let marks = "protocol \(HostNetwork.routeProtocol) metric \(metric)"
    return wanted.filter { !present.contains($0) }.map { "route replace \(route($0.text)) \(marks)" }
      + present.subtracting(wanted).map { "route delete \(route($0.text)) \(marks)" }.sorted()
  }
}

extension EncryptedLink {
  /// Reads the same output as `HostNetwork`.
  init(addresses: JSONValue, routes: JSONValue) {
    if let link = addresses.array?.first(where: { $0.string(at: "ifname") == PodEncryption.device }) {
      (mtu, isUp) = (link["mtu"]?.int ?? 0, link.strings(at: "flags").contains("UP"))
      self.addresses = link.array(at: "addr_info").compactMap { IPAddress($0.string(at: "local")) }
    }
    for route in routes.array ?? [] where route["table"] == nil {
      guard let destination = HostNetwork.destination(of: route) else { continue }
      if route["metric"]?.int == Self.metrics.tunnel { self.routes.insert(destination) }
      if route["metric"]?.int == Self.metrics.blackhole { blackholes.insert(destination) }
    }
  }
}
