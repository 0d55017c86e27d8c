internal import KubeObject

/// The changes that make a host's network the desired one. It touches only routes and addresses with our marks.
struct NetworkPlan: Equatable, Sendable {
  /// Lines for `ip -batch`.
  private(set) var commands: [String] = []
  /// Nil leaves the table as it is.
  private(set) var ruleset: String?
  /// Nil leaves the file as it is.
  private(set) var cniConfiguration: [UInt8]?
  private(set) var forwardedFamilies: [IPAddress.Family] = []
  private(set) var announcements: [Announcement] = []
  private(set) var problems: [String] = []

  init(_ desired: DesiredNetwork, on host: HostNetwork, announcing announced: [IPAddress] = []) {
    let held = planAddresses(desired, on: host, announcing: Set(announced))
    planRoutes(desired.routes, on: host)
    // While the Node is missing, its pods may still run and need their masquerading.
    if !desired.podRanges.isEmpty || !held.isEmpty {
      ruleset = Ruleset.text(podRanges: desired.podRanges, clusterRanges: desired.clusterRanges, held: held)
    }
    if !desired.podRanges.isEmpty {
      let mtu = host.link(withOneOf: desired.nodeAddresses)?.mtu
      cniConfiguration = CNIConfiguration.json(podRanges: desired.podRanges, mtu: mtu).pretty()
    }
    forwardedFamilies = desired.podRanges.map(\.address.family)
  }

  private mutating func planRoutes(_ routes: [PodRoute], on host: HostNetwork) {
    let marks = "protocol \(HostNetwork.routeProtocol) metric \(HostNetwork.metric)"
    let (present, wanted) = (Set(host.routes), Set(routes.map(\.destination)))
    for route in host.routes where !wanted.contains(route.destination) {
      commands.append("route delete \(route.destination.text) \(marks)")
    }
    for route in routes where !present.contains(route) {
      commands.append("route replace \(route.destination.text) via \(route.nextHop.text) \(marks)")
    }
  }

  /// Returns the addresses that the host will hold.
  private mutating func planAddresses(
    _ desired: DesiredNetwork, on host: HostNetwork, announcing announced: Set<IPAddress>
  ) -> [HeldAddress] {
    var held: [HeldAddress] = []
    var linkNames: [IPAddress: String] = [:]
    var additions: [String] = []
    for entry in desired.heldAddresses {
      let address = entry.address
      guard host.link(withOneOf: [address]) == nil else {
        problems.append("cannot hold \(address.text): the host has it already; take it out of the pool")
        continue
      }
      guard let link = host.link(for: address, nodeAddresses: desired.nodeAddresses) else {
        problems.append("cannot hold \(address.text): no link has its network or an address of the Node")
        continue
      }
      held.append(entry)
      linkNames[address] = link.name
      let isNew = !link.heldAddresses.contains(address)
      if isNew {
        // The former holder may still have it, so there is no duplicate detection. A deprecated address is not
        // chosen as the source of the host's own connections.
        let flags = address.isIPv6 ? " nodad preferred_lft 0" : ""
        additions.append(
          "address add \(Self.text(address)) dev \(link.name) metric \(HostNetwork.metric) noprefixroute\(flags)"
        )
      }
      if isNew || announced.contains(address), let hardwareAddress = link.hardwareAddress {
        announcements.append(
          Announcement(address: address, linkIndex: link.index, hardwareAddress: hardwareAddress))
      }
    }
    for link in host.links {
      for address in link.heldAddresses where linkNames[address] != link.name {
        commands.append("address delete \(Self.text(address)) dev \(link.name)")
      }
    }
    commands += additions
    return held
  }

  private static func text(_ address: IPAddress) -> String { "\(address.text)/\(address.family.bits)" }
}
