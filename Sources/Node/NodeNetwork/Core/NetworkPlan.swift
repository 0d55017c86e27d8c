internal import AddressAnnouncement
internal import HostNetworking
internal import KubeObject
internal import WireGuard

/// The changes that make a host's network the desired one. It touches only routes and addresses with our marks,
/// and those of the pods' bridge.
struct NetworkPlan: Equatable, Sendable {
  /// Lines for `ip -batch` and for `bridge -batch` that set up the tunnels. They need `ruleset`, which guards them.
  private(set) var tunnelCommands: [String] = []
  private(set) var endpointCommands: [String] = []
  /// Lines for `ip -batch`, which come last.
  private(set) var commands: [String] = []
  /// Nil leaves the table as it is.
  private(set) var ruleset: Ruleset?
  /// Nil leaves the file as it is.
  private(set) var cniConfiguration: [UInt8]?
  private(set) var removesCNIConfiguration = false
  /// Nil while it is unknown what is desired.
  private(set) var report: NetworkReport?
  /// By the name of each other node, where its kernel responds at the end of the path to its pods. Nil like `report`.
  private(set) var pingAddresses: [String: [IPAddress]]?
  private(set) var forwardedFamilies: [IPAddress.Family] = []
  private(set) var announcements: [Announcement] = []
  /// How this host would announce each address that it holds afterwards.
  private(set) var holdings: [Announcement] = []
  /// The addresses that pods still have from a former range of the Node.
  private(set) var staleAddresses: [IPAddress] = []
  private(set) var problems: [String] = []
  /// Nil while pod traffic is not encrypted. It comes before all commands, and is removed after them.
  private(set) var encryptedTunnel: EncryptedTunnel?
  /// The nodes that have no key, and get no pod traffic while the tunnel is enforced.
  private(set) var keylessNodes: [String] = []
  /// The state that the cluster asks for, if this node's network mode cannot have it.
  private(set) var refusedEncryption: PodEncryption?

  /// They go into an annotation. The next pass reports further ones.
  static let maxStaleAddresses = 512

  init(_ desired: DesiredNetwork, on host: HostNetwork, announcing announced: [IPAddress] = []) {
    let held = planAddresses(desired, on: host, announcing: Set(announced))
    let encryption = Self.encryption(of: desired, on: host)
    // Behind its own NAT, another node may have this node's address. Only WireGuard reaches it, by its key.
    let reachable = desired.routes.filter {
      encryption != .off || !desired.nodeAddresses.contains($0.nextHop)
    }
    let routes = harmlessRoutes(among: reachable, of: desired, on: host)
    planEncryption(encryption, of: routes, desired, on: host)
    let enforced = encryptedTunnel.flatMap { $0.isEnforced ? $0 : nil }
    let paths = PathChoice(for: enforced == nil ? routes : [], of: desired, on: host)
    (report, problems) = (paths.report, problems + paths.problems)
    planPaths(paths, on: host)
    let ends = paths.routes.compactMap { route in
      desired.nodeNames[route.destination].map {
        ($0, [route.isTunneled ? route.destination.network : route.nextHop])
      }
    }
    let encryptedEnds = (enforced?.peers ?? []).map { ($0.name, $0.ranges.map(\.network)) }
    pingAddresses = Dictionary(ends + encryptedEnds, uniquingKeysWith: +)
    // While the Node is missing, its pods may still run and need their masquerading.
    if !desired.podRanges.isEmpty || !held.isEmpty || desired.mode == .external {
      let others = desired.clusterRanges.isEmpty ? routes.map(\.destination) : desired.clusterRanges
      ruleset = Ruleset(
        podRanges: desired.podRanges, clusterRanges: others + desired.podRanges, held: held,
        portMappings: desired.portMappings, overlay: Self.rules(for: paths, among: reachable, on: host))
    }
    if !desired.podRanges.isEmpty {
      let (ranges, present) = (desired.podRanges, host.cniConfiguration)
      let hasTunnel = desired.mode == .vxlan || !paths.tunnels.isEmpty
      var mtu = host.link(withOneOf: desired.nodeAddresses).map {
        CNIConfiguration.mtu(onLink: $0.mtu, podRanges: ranges, hasTunnel: hasTunnel, present: present)
      }
      if let fitting = enforced?.mtu, !host.hasBridge || mtu != CNIConfiguration.mtu(in: present) {
        mtu = fitting
      }
      let json = CNIConfiguration.json(podRanges: ranges, mtu: mtu, present: present)
      // An add-on that watches the file would respond to a change of its layout.
      if json != present { cniConfiguration = json.pretty() }
      planFormerRanges(desired, routes: routes, on: host)
    }
    removesCNIConfiguration = desired.mode == .external
    let forwarded = desired.mode == .external ? desired.clusterRanges : desired.podRanges
    forwardedFamilies = forwarded.map(\.address.family)
  }

  /// Keeps the addresses and the encryption that a former process has left, while it is unknown what is desired.
  init(renewing host: HostNetwork, except yielded: Set<IPAddress>) {
    encryptedTunnel = host.savedTunnel
    encryptedTunnel?.isEnforced = host.encryption == .on
    for link in host.links {
      for address in link.heldAddresses {
        if yielded.contains(address) {
          release(address, on: link)
        } else {
          hold(address, on: link, announcing: false)
        }
      }
    }
  }

  /// While cluster-info does not say, a host keeps its own state, and a new one follows the other nodes.
  private static func encryption(of desired: DesiredNetwork, on host: HostNetwork) -> PodEncryption {
    let isNew = host.cniConfiguration == nil
    return desired.encryption ?? host.encryption ?? (isNew && desired.hasEncryptingNode ? .on : .off)
  }

  private mutating func planEncryption(
    _ state: PodEncryption, of routes: [PodRoute], _ desired: DesiredNetwork, on host: HostNetwork
  ) {
    guard state != .off else { return }
    guard desired.mode != .external else {
      refusedEncryption = state
      return
    }
    let (tunnel, keyless) = EncryptedTunnel.make(
      isEnforced: state == .on, for: routes, of: desired, on: host, problems: &problems)
    (encryptedTunnel, keylessNodes) = (tunnel, keyless)
    // A node that has only just registered has reported nothing, and has no pods.
    let reporting = Set(desired.reports.keys.compactMap { desired.nodeNames[$0] })
    for name in keyless where state == .on && reporting.contains(name) {
      problems.append("node \(name) has no WireGuard key of its own, so it gets no pod traffic")
    }
  }

  /// A Node that is registered again may get another range, and its former one may go to another node.
  private mutating func planFormerRanges(_ desired: DesiredNetwork, routes: [PodRoute], on host: HostNetwork)
  {
    func isFormer(_ address: IPAddress) -> Bool { !desired.podRanges.contains { $0.contains(address) } }
    staleAddresses = Array(host.reservedAddresses.filter(isFormer).sorted().prefix(Self.maxStaleAddresses))
    // The bridge's own route would take that node's traffic. The plugin replaces only an IPv4 gateway, and only for a
    // new pod.
    let bridge = CNIConfiguration.bridgeName
    for gateway in host.links.first(where: { $0.name == bridge })?.networks ?? []
    where isFormer(gateway.address) && routes.contains(where: { $0.destination == gateway.canonical }) {
      commands.append("address delete \(gateway.address.text)/\(gateway.prefix) dev \(bridge)")
    }
  }

  /// Leaves out the routes that would take traffic from machines on the nodes' link. The host knows that link's
  /// network, whatever the Nodes say.
  private mutating func harmlessRoutes(
    among routes: [PodRoute], of desired: DesiredNetwork, on host: HostNetwork
  ) -> [PodRoute] {
    // The pod network may be a part of the link's network on purpose.
    let intended = desired.clusterRanges.isEmpty ? desired.podRanges : desired.clusterRanges
    let networks = host.links.flatMap(\.networks).filter { !intended.contains(where: $0.covers) }
    return routes.filter { route in
      let machines = desired.nodeAddresses + [route.nextHop]
      let harmed = networks.first { $0.overlaps(route.destination) && machines.contains(where: $0.contains) }
      guard let harmed else { return true }
      problems.append("no route to \(route.destination.text): it overlaps the nodes' network \(harmed.text)")
      return false
    }
  }

  private static func rules(for paths: PathChoice, among routes: [PodRoute], on host: HostNetwork)
    -> [OverlayRules]
  {
    [IPAddress.Family.v4, .v6].compactMap { family in
      guard let tunnel = paths.tunnels[family] else {
        return host.tunnels[family].map { OverlayRules(family: family, udpPort: $0.identity.port) }
      }
      return OverlayRules(
        family: family, local: tunnel.identity.local, peers: Set(tunnel.endpoints.values).sorted(),
        nodes: Set(routes.map(\.nextHop).filter { $0.family == family }).sorted(),
        udpPort: tunnel.identity.port)
    }
  }

  private mutating func planPaths(_ paths: PathChoice, on host: HostNetwork) {
    var (present, removals) = (host.routes, [String]())
    for family in [IPAddress.Family.v4, .v6] {
      var device = host.tunnels[family]
      let removal = "link delete \(Overlay.device(family))"
      guard let wanted = paths.tunnels[family] else {
        if device != nil { removals.append(removal) }
        continue
      }
      if device != nil, device?.identity != wanted.identity {
        tunnelCommands.append(removal)
        present.removeAll { $0.isTunneled && $0.nextHop.family == family }
        device = nil
      }
      let (ip, bridge) = wanted.commands(from: device, family: family)
      tunnelCommands += ip
      endpointCommands += bridge
    }
    planRoutes(paths.routes, from: present)
    commands += removals
  }

  private mutating func planRoutes(_ routes: [PodRoute], from old: [PodRoute]) {
    let marks = "protocol \(HostNetwork.routeProtocol) metric \(HostNetwork.metric)"
    let (present, wanted) = (Set(old), Set(routes.map(\.destination)))
    for route in old where !wanted.contains(route.destination) {
      commands.append("route delete \(route.destination.text) \(marks)")
    }
    for route in routes where !present.contains(route) {
      let device = route.isTunneled ? " dev \(Overlay.device(route.nextHop.family)) onlink" : ""
      commands.append("route replace \(route.destination.text) via \(route.nextHop.text)\(device) \(marks)")
    }
  }

  /// Returns the addresses that the host will hold.
  private mutating func planAddresses(
    _ desired: DesiredNetwork, on host: HostNetwork, announcing announced: Set<IPAddress>
  ) -> [HeldAddress] {
    var held: [HeldAddress] = []
    var linkNames: [IPAddress: String] = [:]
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
      hold(address, on: link, announcing: announced.contains(address))
    }
    for link in host.links {
      for address in link.heldAddresses where linkNames[address] != link.name { release(address, on: link) }
    }
    return held
  }

  private mutating func hold(_ address: IPAddress, on link: HostNetwork.Link, announcing: Bool) {
    let isNew = !link.heldAddresses.contains(address)
    if isNew || link.dueAddresses.contains(address) {
      let lifetime = HostNetwork.addressLifetimeSeconds
      // The former holder may still have it, so there is no duplicate detection. A deprecated address is not
      // chosen as the source of the host's own connections.
      let flags = address.isIPv6 ? "preferred_lft 0 nodad" : "preferred_lft \(lifetime)"
      commands.append(
        "address replace \(Self.text(address)) dev \(link.name) metric \(HostNetwork.metric) noprefixroute "
          + "valid_lft \(lifetime) \(flags)")
    }
    guard let hardwareAddress = link.hardwareAddress else { return }
    let announcement = Announcement(address: address, linkIndex: link.index, hardwareAddress: hardwareAddress)
    holdings.append(announcement)
    if isNew || announcing { announcements.append(announcement) }
  }

  private mutating func release(_ address: IPAddress, on link: HostNetwork.Link) {
    commands.append("address delete \(Self.text(address)) dev \(link.name)")
  }

  private static func text(_ address: IPAddress) -> String { "\(address.text)/\(address.family.bits)" }
}
