internal import KubeClient
internal import KubeObject
internal import MachineState

/// Another machine of the cluster, or the API's address, as this machine reaches it.
struct Peer: Sendable {
  enum Connection: Sendable {
    case accepted, refused
    /// Nothing came back, or an ICMP error.
    case failed
  }

  struct Port: Sendable {
    var number: Int
    /// Whether its server responds to Tern's pings, on UDP.
    var hasPings = false
    var connection = Connection.failed
    var respondsToPings = false
  }

  /// What came back of ICMP echo requests.
  enum Echo: Sendable, Equatable {
    case none
    case all(mtu: Int)
    /// Packets of this size were lost without an error, so no sender would learn to send smaller ones.
    case onlySmall(mtu: Int)
  }

  var name: String
  var host: String
  var ports: [Port]
  var echo = Echo.none
  /// How far this machine's clock is at least ahead of the peer's. Negative if it is behind.
  var clockLead: Duration?

  var title: String { name == host ? host : "\(name) (\(host))" }
  var isAlive: Bool { echo != .none || ports.contains { $0.connection != .failed || $0.respondsToPings } }

  /// More would take minutes if they were down.
  private static let maxNodes = 100

  /// Those to probe. A master needs the other masters and all kubelets. A node needs only API servers, and
  /// measures the MTU to the rest. The first port of each serves HTTPS.
  static func all(
    of machine: MachineConfiguration, cluster: ClusterOutline, servers: [ServerAddress],
    nodes: [NodeFacts.Node] = []
  ) -> [Peer] {
    let api = MachineLayout.apiServerPort
    let store = [
      Port(number: MachineLayout.storeClientPort, hasPings: true), Port(number: MachineLayout.storePeerPort),
    ]
    var peers = cluster.masters.map { master in
      let ports =
        (master.isArbiter ? [] : [Port(number: api, hasPings: true)]) + (machine.kind.hasMember ? store : [])
      return Peer(name: master.name, host: master.address.text, ports: ports)
    }
    for server in servers where !peers.contains(where: { $0.host == server.host }) {
      let node = nodes.first { $0.address?.text == server.host }
      // A node's kubeconfig may name a master that has left, and whose address is now someone else's.
      if server.port == api, node == nil, !nodes.isEmpty, servers.count > 1, machine.kind == .node {
        continue
      }
      // Someone else's load balancer does not respond to pings.
      let port = Port(
        number: server.port, hasPings: server.port == api && server != cluster.externalEndpoint)
      peers.append(Peer(name: node?.name ?? server.host, host: server.host, ports: [port]))
    }
    for node in nodes.prefix(maxNodes) {
      guard let address = node.address, address.isGlobalUnicast else { continue }
      let kubelet = machine.kind == .master && !node.isArbiter ? [Port(number: node.kubeletPort)] : []
      if let index = peers.firstIndex(where: { $0.host == address.text }) {
        peers[index].ports += kubelet
      } else {
        peers.append(Peer(name: node.name, host: address.text, ports: kubelet))
      }
    }
    return peers.filter { $0.host != machine.address.text }
  }
}
