internal import HostNetworking
internal import KubeObject

/// For each other node, whether its pods are reached directly or through the overlay.
///
/// Invariant: two nodes that know each other's reports choose the same. Otherwise a node would drop the other's
/// packets, because they come from no peer of its tunnel, or by another link than its replies take.
struct PathChoice: Equatable, Sendable {
  /// What this node reports.
  let report: NetworkReport
  private(set) var routes: [PodRoute] = []
  /// A family has a device only if one of its routes is tunneled.
  private(set) var tunnels: [IPAddress.Family: TunnelDevice] = [:]
  private(set) var problems: [String] = []

  /// `routes` are those of `desired` that the host can have.
  init(for routes: [PodRoute], of desired: DesiredNetwork, on host: HostNetwork) {
    var networks: [CIDR] = []
    for link in desired.nextHops.compactMap({ host.link(withOneOf: [$0]) }) {
      networks += link.attachedNetworks.filter { !networks.contains($0) }
    }
    report = NetworkReport(mode: desired.mode, networks: networks, port: desired.vxlanPort)
    let attached = host.links.flatMap(\.attachedNetworks)
    // Only WireGuard reaches a node that has this node's address.
    for route in routes where !desired.nodeAddresses.contains(route.nextHop) {
      guard let peer = desired.reports[route.destination] else {
        if attached.contains(where: { $0.contains(route.nextHop) }) {
          self.routes.append(route)
        } else if desired.directOnly.contains(route.destination) {
          refuse(route, "its node \(route.nextHop.text) is on another link, and needs an upgrade for that")
        }
        continue
      }
      guard peer.mode != .external,
        let local = desired.nextHops.first(where: { $0.family == route.nextHop.family })
      else { continue }
      if report.mode == .auto, peer.mode == .auto, report.isOnLink(route.nextHop), peer.isOnLink(local) {
        self.routes.append(route)
      } else if peer.port != report.port {
        refuse(
          route,
          "its node has --vxlan-port \(peer.port), and this one \(report.port). Give all nodes the same")
      } else {
        tunnel(route, from: local, of: desired, on: host)
      }
    }
  }

  private mutating func tunnel(
    _ route: PodRoute, from local: IPAddress, of desired: DesiredNetwork, on host: HostNetwork
  ) {
    let family = local.family
    guard let own = desired.podRanges.first(where: { $0.address.family == family }) else { return }
    guard let link = host.link(withOneOf: [local]) else {
      return refuse(route, "no link has this node's address \(local.text), which the tunnel needs")
    }
    guard !(desired.clusterRanges + [own, route.destination]).contains(where: { $0.contains(route.nextHop) })
    else {
      return refuse(route, "the address \(route.nextHop.text) of its node is in the pod network")
    }
    let (ownHardware, hardware) = (
      TunnelDevice.hardwareAddress(of: own), TunnelDevice.hardwareAddress(of: route.destination)
    )
    guard hardware != ownHardware, tunnels[family]?.endpoints[hardware] == nil else {
      return refuse(route, "an older node has the same address in the overlay")
    }
    if tunnels[family] == nil {
      // The host-local plugin gives the first address of a range to no pod.
      tunnels[family] = TunnelDevice(
        identity: .init(local: local, hardwareAddress: ownHardware, port: desired.vxlanPort),
        mtu: link.mtu - Overlay.overhead(family),
        addresses: [own.network])
    }
    let gateway = TunnelDevice.gateway(of: route.destination)
    tunnels[family]?.neighbors[gateway] = hardware
    tunnels[family]?.endpoints[hardware] = route.nextHop
    routes.append(PodRoute(destination: route.destination, nextHop: gateway, isTunneled: true))
  }

  private mutating func refuse(_ route: PodRoute, _ reason: String) {
    problems.append("no route to \(route.destination.text): \(reason)")
  }
}
