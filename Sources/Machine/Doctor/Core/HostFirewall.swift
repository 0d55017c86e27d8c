internal import HostNetworking
internal import KubeObject
internal import MachineState
internal import WireGuard

/// Ports of this machine that one address or network has to reach.
struct PortOpening: Sendable, Equatable {
  /// Nil means everybody.
  var source: String?
  var transport: String
  var ports: [Int]

  /// More would fill the screen. Whoever has that many opens the ports for their subnets.
  static let maxDistantMachines = 16

  /// The store's ports are opened for each other master, and never for a network. `secondaryLink` is the network of the
  /// machine's secondary address.
  static func all(
    for machine: MachineConfiguration, on link: CIDR, secondaryLink: CIDR? = nil, cluster: ClusterOutline
  )
    -> [PortOpening]
  {
    func opening(_ source: String?, _ transport: String, _ ports: Int...) -> PortOpening {
      PortOpening(source: source, transport: transport, ports: ports)
    }
    let (api, client) = (MachineLayout.apiServerPort, MachineLayout.storeClientPort)
    let isArbiter = machine.kind == .arbiter
    let store = cluster.masters.filter { $0.name != machine.name }.map(\.address.text).flatMap {
      // A master that has moved looks for the others on the API's port, which on a master is open to the whole link.
      [opening($0, "tcp", client, MachineLayout.storePeerPort), opening($0, "udp", client)]
        + (isArbiter ? [opening($0, "udp", api)] : [])
    }
    guard !isArbiter else { return store }
    let pods = (cluster.podNetwork ?? ClusterSettings(name: "", masters: []).podNetwork).text
    var openings = [link.text, pods].flatMap {
      [opening($0, "tcp", NodePort.dns, NodePort.kubelet), opening($0, "udp", NodePort.dns)]
    }
    let links = [link, secondaryLink].compactMap(\.self)
    let distant = Set(cluster.machines + cluster.masters.map(\.address)).filter { address in
      links.contains { $0.address.family == address.family && !$0.contains(address) }
    }.sorted().prefix(maxDistantMachines)
    let callers = distant.filter { $0.family == link.address.family }.map(\.text)
    openings += callers.flatMap {
      [opening($0, "tcp", NodePort.dns, NodePort.kubelet), opening($0, "udp", NodePort.dns)]
    }
    if cluster.networkMode != .external {
      let peers = (cluster.networkMode == .vxlan ? links.map(\.text) : []) + distant.map(\.text)
      openings += peers.map { opening($0, "udp", cluster.vxlanPort) }
    }
    // It responds only to its peers, which may be behind NAT.
    if cluster.podEncryption != .off { openings.append(opening(nil, "udp", PodEncryption.port)) }
    guard machine.kind.hasMember else { return openings }
    let floating = MachineLayout.floatingPort
    openings += [opening(nil, "tcp", api, floating), opening(link.text, "udp", api, floating)]
    openings += callers.map { opening($0, "udp", api, floating) }
    return openings + store
  }
}

/// The ports on which every node listens.
enum NodePort {
  static let dns = 1053
  static let kubelet = 10250
  static let proxyHealth = 10256
}

/// A program that closes the machine's ports. Tern leaves opening them to the machine's owner.
enum HostFirewall: String, Sendable, CaseIterable {
  case ufw, firewalld

  func commands(for openings: [PortOpening]) -> [String] {
    switch self {
    case .ufw:
      return openings.map {
        let ports = $0.ports.map(String.init).joined(separator: ",")
        return "ufw allow proto \($0.transport) from \($0.source ?? "any") to any port \(ports) comment tern"
      }
    case .firewalld:
      return openings.map { opening in
        let source = opening.source.map {
          "family=\($0.contains(":") ? "ipv6" : "ipv4") source address=\($0) "
        }
        let rules = opening.ports.map {
          " --add-rich-rule='rule \(source ?? "")port port=\($0) protocol=\(opening.transport) accept'"
        }
        return "firewall-cmd --permanent" + rules.joined()
      } + ["firewall-cmd --reload"]
    }
  }
}
