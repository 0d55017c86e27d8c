internal import AddressAnnouncement
internal import Glibc
internal import Host
internal import HostNetworking
internal import KubeObject
internal import MachineState
internal import Netlink
internal import Programs

enum NetworkObserver {
  /// The mark of the node network's routes, as `ip` prints it.
  static let podRouteProtocol = "116"
  /// The subcommands that listen.
  private static let servers =
    MachineConfiguration.Role.allCases.map(\.rawValue) + ["kubelet", "proxy", "dns"]

  static func observe(
    _ configuration: MachineConfiguration, layout: MachineLayout, cluster: ClusterOutline
  )
    async -> NetworkFacts
  {
    async let addresses = ip(["address", "show"])
    async let routes = ip([configuration.address.isIPv6 ? "-6" : "-4", "route", "show"])
    async let listeners = Blocking.run(within: .seconds(5)) { Self.listeners(of: configuration, cluster) }
    var facts = NetworkFacts(configuration: configuration, cluster: cluster)
    facts.hasJoined = SystemObserver.exists(layout.configurationFile)
    facts.links = await addresses?.map { link in
      let networks = link.array(at: "addr_info").compactMap { entry in
        IPAddress(entry.string(at: "local")).flatMap {
          CIDR(address: $0, prefix: entry["prefixlen"]?.int ?? -1)
        }
      }
      return NetworkFacts.Link(
        name: link.string(at: "ifname"), mtu: link["mtu"]?.int ?? 0, networks: networks)
    }
    facts.routes = (await routes ?? []).compactMap { route in
      let link = route.string(at: "dev")
      guard link != NetworkFacts.podBridge, route.string(at: "protocol") != podRouteProtocol else {
        return nil
      }
      return CIDR(route.string(at: "dst")).map { NetworkFacts.Route(destination: $0, link: link) }
    }
    if configuration.kind == .master, let floating = cluster.floatingAddress, let link = facts.ownLink,
      link.networks.contains(where: { $0.contains(floating) })
    {
      let own = configuration.address
      let masters = cluster.masters.map(\.address).filter { $0 != own && $0.family == floating.family }
      facts.floatingClaims =
        await Blocking.run(within: .seconds(10)) {
          claims(of: floating, on: link.name, sender: own, masters: masters)
        } ?? []
    }
    facts.listeners = await listeners ?? []
    return facts
  }

  static func ip(_ arguments: [String]) async -> [JSONValue]? {
    guard let output = try? await Program("ip").run(["-json"] + arguments, timeout: .seconds(10)) else {
      return nil
    }
    return (try? JSONValue.parse(Array(output.utf8)))?.array
  }

  /// The masters are asked for their own addresses too, which tells their hardware addresses.
  ///
  /// It blocks, because Swift 6.3 miscompiles an async function whose `UInt128` argument is passed on the stack.
  private static func claims(of address: IPAddress, on name: String, sender: IPAddress, masters: [IPAddress])
    -> [String]
  {
    guard address.family == sender.family,
      let link = try? NetworkLink.list().first(where: { $0.name == name }),
      let own = link.hardwareAddress,
      let socket = try? AnnouncementSocket(
        for: Announcement(address: address, linkIndex: Int32(clamping: link.index), hardwareAddress: own),
        hearsResponses: true)
    else { return [] }
    for _ in 0..<3 {
      for target in masters + [address] {
        try? socket.send(Solicitation(target: target, sender: sender, hardwareAddress: own))
      }
      usleep(70_000)
    }
    let claims = socket.receiveClaims()
    let known = [own] + claims.filter { masters.contains($0.address) }.map(\.hardwareAddress)
    let others = claims.filter { $0.address == address && !known.contains($0.hardwareAddress) }
    return Set(others.map(\.hardwareAddress)).map { bytes in
      bytes.map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined(separator: ":")
    }.sorted()
  }

  private static func listeners(of configuration: MachineConfiguration, _ cluster: ClusterOutline)
    -> [NetworkFacts.Listener]
  {
    var ports: [MachineConfiguration.Role: [Int]] = [
      .node: [NodePort.dns, NodePort.kubelet, NodePort.proxyHealth]
    ]
    if configuration.kind.hasMember {
      ports[.master] = [
        MachineLayout.storeClientPort, MachineLayout.storePeerPort, MachineLayout.storeMetricsPort,
      ]
      ports[.apiserver] = [MachineLayout.apiServerPort]
      ports[.balance] = cluster.floatingAddress == nil ? [] : [MachineLayout.floatingPort]
      (ports[.controllerManager], ports[.cloudControllerManager], ports[.scheduler]) = (
        [10257], [cluster.cloudManagerPort.rawValue], [10259]
      )
    }
    var listeners = ports.filter { configuration.kind.roles.contains($0.key) }.flatMap { role, numbers in
      numbers.map { NetworkFacts.Listener(port: $0, role: role) }
    }
    .filter { ListeningPorts.isInUse(host: configuration.address.text, port: $0.port) }
    .sorted { $0.port < $1.port }
    guard !listeners.isEmpty else { return [] }
    let network = namespace(of: "self")
    for id in SystemObserver.entries(of: "/proc").compactMap({ Int32($0) })
    where namespace(of: "\(id)") == network {
      guard listeners.contains(where: { $0.process == nil }) else { break }
      let words = SystemObserver.text("/proc/\(id)/cmdline").split(separator: "\0")
      guard let program = words.first?.split(separator: "/").last, let held = ListeningPorts.of(process: id)
      else { continue }
      for index in listeners.indices where held.contains(listeners[index].port) {
        listeners[index].process = "\(String(program.prefix(40)).escapingControlCharacters) (process \(id))"
        listeners[index].isTern = words.count > 1 && servers.contains(String(words[1]))
      }
    }
    return listeners
  }

  private static func namespace(of process: String) -> UInt? {
    try? FileStatus("/proc/\(process)/ns/net").inode
  }
}
