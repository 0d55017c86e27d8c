internal import HostNetworking
internal import KubeObject
internal import KubeTypes

/// The servers on lost nodes, whose clients are to give up their connections.
struct LostServers: Equatable, Sendable {
  var podRanges: [CIDR] = []
  /// Of the connections to a node itself, only those through a Service count.
  var nodeAddresses: Set<IPAddress> = []
  /// The last endpoints of their Services. A new connection would only go there again.
  var spared: Set<Destination> = []
  /// Endpoints that were spared, and have left their Services since.
  var removed: Set<Destination> = []

  func contains(_ server: Destination, isThroughService: Bool = true) -> Bool {
    if podRanges.contains(where: { $0.contains(server.address) }) { return !spared.contains(server) }
    if isThroughService, nodeAddresses.contains(server.address) { return !spared.contains(server) }
    return removed.contains(server)
  }
}

/// Decides when the connections to a lost node are reset: once, when it gets the label.
struct LostNodes: Sendable {
  static let selector = "\(NodeSilence.label)=\(NodeSilence.lost.rawValue)"

  private let ownName: String
  /// Nil until the first list. The nodes in that one were lost before this process began.
  private var names: Set<String>?
  private var waiting: [String: LostServers] = [:]
  /// With the names of their nodes.
  private var spared: [Destination: String] = [:]
  private var removed: Set<Destination> = []

  init(ownName: String) { self.ownName = ownName }

  var isWaiting: Bool { !waiting.isEmpty || !removed.isEmpty }

  mutating func replace(_ nodes: [Node]) {
    let listed = Set(nodes.map(\.name))
    guard let known = names else { return names = listed }
    for name in known.subtracting(listed) { remove(name) }
    for node in nodes { put(node) }
  }

  mutating func put(_ node: Node) {
    guard node.name != ownName, node.silence == .lost, names?.insert(node.name).inserted == true else {
      return
    }
    waiting[node.name] = LostServers(podRanges: node.podRanges, nodeAddresses: Set(node.ipAddresses))
  }

  mutating func remove(_ name: String) {
    names?.remove(name)
    waiting[name] = nil
    spared = spared.filter { $0.value != name }
  }

  mutating func note(_ change: RouteChange) {
    guard !spared.isEmpty, let old = change.old else { return }
    for server in Set(old.servingEndpoints).subtracting(change.new?.servingEndpoints ?? [])
    where spared.removeValue(forKey: server) != nil {
      removed.insert(server)
    }
  }

  /// What to reset once the table is in force.
  mutating func take(table: RouteTable) -> LostServers? {
    guard isWaiting else { return nil }
    var all = LostServers(removed: exchange(&removed, with: []))
    let serving = waiting.isEmpty ? [] : Set(table.all.flatMap { $0.new?.servingEndpoints ?? [] })
    for (name, node) in exchange(&waiting, with: [:]).sorted(by: { $0.key < $1.key }) {
      all.podRanges += node.podRanges
      all.nodeAddresses.formUnion(node.nodeAddresses)
      for server in serving where node.contains(server) { spared[server] = name }
    }
    all.spared = Set(spared.keys)
    return all
  }
}
