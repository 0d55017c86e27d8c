internal import HostNetworking
internal import KubeClient
internal import KubeObject
internal import MachineState
internal import NFTables

/// The nftables table that keeps Services and host ports away from the ports of Tern's own servers.
///
/// Linux translates the destination of a connection once, by the first rule that does so in any table. These rules come
/// before all others, and translate a reserved destination to itself. For example, the portmap plugin sends port 8443 of
/// every local address to a pod, but never sees a connection to the floating address. So it does not matter who writes
/// the other rules, and the table needs no API server, which those rules might have cut off.
struct ReservedPorts: Equatable, Sendable {
  private struct Destination: Hashable, Sendable {
    var address: IPAddress
    var port: Int
  }

  private static let nodePorts = [ServerPort.dns, .kubeletHealth, .proxyMetrics, .kubelet, .proxyHealth]
    .map(\.rawValue)
  private static let loopback = ["127.0.0.1", "::1"].compactMap { IPAddress($0) }

  private var destinations: Set<Destination> = []
  /// The balancers elect their holder over UDP. TCP's ports of those numbers stay free for pods.
  private var electors: Set<IPAddress> = []
  /// Only on a master, whose API server calls the kubelets of all machines.
  private var serviceNetworks: [CIDR] = []

  /// For a node, which knows the API servers of its kubeconfig.
  init(_ configuration: MachineConfiguration, servers: [ServerAddress]) {
    reserve(Self.nodePorts, on: configuration.addresses + Self.loopback)
    for server in servers { reserve([server.port], on: [IPAddress(server.host)].compactMap(\.self)) }
  }

  /// For a master.
  init(_ configuration: MachineConfiguration, settings: ClusterSettings) {
    self.init(configuration, servers: settings.apiServers)
    serviceNetworks = settings.serviceNetworks
    let managerPorts = [ServerPort.controllerManager, settings.cloudManagerPort, .scheduler].map(\.rawValue)
    reserve(managerPorts + [MachineLayout.apiServerPort], on: configuration.addresses + Self.loopback)
    let storePorts = [
      MachineLayout.storeClientPort, MachineLayout.storePeerPort, MachineLayout.storeMetricsPort,
    ]
    reserve(storePorts, on: settings.masters.map(\.address) + [configuration.address])
    reserve([MachineLayout.floatingPort], on: settings.servedAddresses)
    if !settings.servedAddresses.isEmpty { electors = Set(settings.controlPlane.map(\.address)) }
  }

  private mutating func reserve(_ ports: [Int], on addresses: [IPAddress]) {
    for address in addresses { destinations.formUnion(ports.map { Destination(address: address, port: $0) }) }
  }

  /// All sets are part of their rules, so the number of rules tells whether the table was flushed.
  var chains: [Chain] {
    var (all, own): ([String], [String]) = ([], [])
    for (family, ip) in [(IPAddress.Family.v4, "ip"), (.v6, "ip6")] {
      func rule(_ match: String, _ elements: [String], _ port: String = "") -> [String] {
        guard !elements.isEmpty else { return [] }
        return ["\(match) { \(elements.sorted().joined(separator: ", ")) } \(port)dnat \(ip) to \(ip) daddr"]
      }
      // Pings use the UDP port with the number of a server's TCP port.
      all += rule(
        "meta l4proto { tcp, udp } \(ip) daddr . th dport",
        destinations.filter { $0.address.family == family }.map { "\($0.address.text) . \($0.port)" })
      all += rule(
        "\(ip) daddr", electors.filter { $0.family == family }.map(\.text),
        "udp dport { \(MachineLayout.floatingPort), \(MachineLayout.secondElectionPort) } ")
      own += rule(
        "\(ip) daddr !=", serviceNetworks.filter { $0.address.family == family }.map(\.text),
        "tcp dport \(ServerPort.kubelet.rawValue) ")
    }
    // iptables has -100, and Tern's proxy -101. Connection tracking must come first, at -200.
    return [
      Chain(name: "prerouting", hook: "nat hook prerouting priority -190", rules: all),
      Chain(name: "output", hook: "nat hook output priority -190", rules: all + own),
    ]
  }

  /// The input for nft that replaces the table in one transaction.
  var script: String {
    TableName.reservedPorts.replacementScript(declarations: [], chains: chains, elements: [])
  }
}
