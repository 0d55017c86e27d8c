internal import Glibc
internal import HostNetworking
internal import KubeObject
internal import Netlink
internal import Programs

extension HostNetwork {
  /// Reads all but the CNI configuration.
  static func read() async throws -> HostNetwork {
    var host = HostNetwork(
      addresses: try await list("ip", ["address", "show", "scope", "global"]),
      routes: try await list("ip", ["route", "show", "table", "all", "protocol", "\(routeProtocol)"]))
    let routes = Dictionary(grouping: try LinkRoute.list()) { Int32(clamping: $0.interface) }
    for (position, link) in host.links.enumerated() {
      host.links[position].routedNetworks = routes[link.index, default: []].compactMap { route in
        IPAddress(bytes: route.destination).flatMap { CIDR(address: $0, prefix: route.prefix) }
      }
    }
    for family in [IPAddress.Family.v4, .v6] where if_nametoindex(Overlay.device(family)) != 0 {
      let device = ["show", "dev", Overlay.device(family)]
      host.tunnels[family] = TunnelDevice(
        link: try await list("ip", ["-details", "address"] + device),
        neighbors: try await list("ip", ["neighbor"] + device + ["nud", "permanent"]),
        endpoints: try await list("bridge", ["fdb"] + device))
    }
    return host
  }

  private static func list(_ program: String, _ arguments: [String]) async throws -> JSONValue {
    try JSONValue.parse(Array(try await Program(program).run(["-json"] + arguments).utf8))
  }
}
