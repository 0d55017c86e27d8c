internal import HostNetworking
internal import KubeObject
internal import KubeTypes

/// Decides when the connections to a lost node are reset: once, when it gets the label.
struct LostNodes: Sendable {
  static let selector = "\(NodeSilence.label)=\(NodeSilence.lost.rawValue)"

  private let ownName: String
  private var nodes: [String: LostServers] = [:]
  /// Those of `nodes` that no update has reset yet.
  private var waiting: Set<String> = []
  private var spared: [Destination: Set<Frontend>] = [:]
  private var removed: Set<Destination> = []
  private var inFlight: (nodes: Set<String>, removed: Set<Destination>) = ([], [])

  init(ownName: String) { self.ownName = ownName }

  var isWaiting: Bool { !waiting.isEmpty || !removed.isEmpty }

  /// A list resets nothing, because its labels may be old, as after a restore.
  mutating func replace(_ listed: [Node]) {
    for name in Set(nodes.keys).subtracting(listed.map(\.name)) { remove(name) }
    let before = waiting
    for node in listed { put(node) }
    waiting = before
  }

  mutating func put(_ node: Node) {
    guard node.name != ownName, node.silence == .lost, nodes[node.name] == nil else { return }
    nodes[node.name] = LostServers(podRanges: node.podRanges, nodeAddresses: Set(node.ipAddresses))
    waiting.insert(node.name)
  }

  mutating func remove(_ name: String) {
    guard let node = nodes.removeValue(forKey: name) else { return }
    waiting.remove(name)
    inFlight.nodes.remove(name)
    spared = spared.filter { !node.isOnLostNode($0.key.address) }
    removed = removed.filter { !node.isOnLostNode($0.address) }
  }

  mutating func note(_ change: RouteChange) {
    guard !spared.isEmpty else { return }
    for server in Self.servers(of: change.old).subtracting(Self.servers(of: change.new))
    where spared[server]?.remove(change.frontend) != nil {
      if spared[server]?.isEmpty == true { spared[server] = nil }
      removed.insert(server)
    }
  }

  /// What to reset once the table is in force.
  mutating func take(table: RouteTable) -> LostServers? {
    inFlight = (waiting, removed)
    guard isWaiting else { return nil }
    var lost = LostServers(removed: exchange(&removed, with: []))
    for node in exchange(&waiting, with: []).sorted().compactMap({ nodes[$0] }) {
      lost.podRanges += node.podRanges
      lost.nodeAddresses.formUnion(node.nodeAddresses)
    }
    for route in inFlight.nodes.isEmpty ? [] : table.all {
      for server in Self.servers(of: route.new) where lost.isOnLostNode(server.address) {
        spared[server, default: []].insert(route.frontend)
      }
    }
    lost.spared = spared
    return lost
  }

  mutating func updateFailed() {
    waiting.formUnion(inFlight.nodes)
    removed.formUnion(inFlight.removed)
  }

  /// Those that get new connections.
  private static func servers(of route: Route?) -> Set<Destination> {
    guard let route else { return [] }
    guard case .externalLocal(let inside) = route.kind else { return Set(route.endpoints) }
    return Set(route.endpoints + inside)
  }
}
