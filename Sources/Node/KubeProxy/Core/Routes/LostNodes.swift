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
  private var headless = HeadlessPods()
  /// The spared pods of each headless Service.
  private var lastPods: [ObjectKey: Set<IPAddress>] = [:]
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
    for service in lastPods.keys { reviewLastPods(of: service) }
  }

  mutating func note(_ change: RouteChange) {
    guard !spared.isEmpty else { return }
    for server in Self.servers(of: change.old).subtracting(Self.servers(of: change.new))
    where spared[server]?.remove(change.frontend) != nil {
      if spared[server]?.isEmpty == true { spared[server] = nil }
      removed.insert(server)
    }
  }

  mutating func replaceSlices(_ slices: some Sequence<EndpointSlice>) {
    headless = HeadlessPods()
    for slice in slices { headless.put(slice) }
    for service in lastPods.keys { reviewLastPods(of: service) }
  }

  mutating func note(_ slice: EndpointSlice, isRemoved: Bool = false) {
    if isRemoved { headless.remove(slice.key) } else { headless.put(slice) }
    guard !lastPods.isEmpty, let name = slice.labels[ServiceDirectory.ownerLabel] else { return }
    reviewLastPods(of: ObjectKey(namespace: slice.key.namespace, name: name))
  }

  /// A pod that is no longer spared makes its node wait for another reset.
  private mutating func reviewLastPods(of service: ObjectKey) {
    guard let before = lastPods[service] else { return }
    lastPods[service] = findLastPods(of: service)
    let released = before.subtracting(lastPods[service] ?? [])
    waiting.formUnion(nodes.filter { released.contains(where: $0.value.isOnLostNode) }.keys)
  }

  private func findLastPods(of service: ObjectKey) -> Set<IPAddress>? {
    let addresses = headless.addresses(of: service)
    let areLost = addresses.allSatisfy { address in nodes.values.contains { $0.isOnLostNode(address) } }
    return areLost && !addresses.isEmpty ? Set(addresses) : nil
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
    for service in inFlight.nodes.isEmpty ? [] : headless.keys {
      lastPods[service] = findLastPods(of: service)
    }
    (lost.spared, lost.lastPods) = (spared, Set(lastPods.values.joined()))
    return lost
  }

  mutating func updateEnded(hasSucceeded: Bool) {
    let ended = exchange(&inFlight, with: ([], []))
    guard !hasSucceeded else { return }
    waiting.formUnion(ended.nodes)
    removed.formUnion(ended.removed)
  }

  /// Those that get new connections.
  private static func servers(of route: Route?) -> Set<Destination> {
    guard let route else { return [] }
    guard case .externalLocal(let inside) = route.kind else { return Set(route.endpoints) }
    return Set(route.endpoints + inside)
  }
}
