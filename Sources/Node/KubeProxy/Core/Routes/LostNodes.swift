internal import HostNetworking
internal import KubeObject
internal import KubeTypes

/// Decides when the connections through Services to a lost node are reset, and when their servers are told.
///
/// A frontend's connections are reset once it leads to other nodes alone. Suppose that a database's only endpoint is on
/// the lost node. Its clients keep waiting, since a new connection would go there again. When a standby becomes the
/// endpoint, they are reset. When the node returns, so are the old server's ends, which frees their locks.
struct LostNodes: Sendable {
  private enum State {
    case avoided
    case lost
    /// A list has shown it as lost. That resets nothing, because the label may be old, as after a restore.
    case listed
  }

  private let ownName: String
  /// The labeled nodes, each with its own addresses and those of its pods.
  private var nodes: [String: (state: State, ranges: [CIDR])] = [:]
  /// Those of `nodes` for which connections have been reset.
  private var resetNodes: Set<String> = []
  private var needsReset = false
  private var returned: [CIDR] = []
  private var inFlight: (needsReset: Bool, returned: [CIDR]) = (false, [])

  init(ownName: String) { self.ownName = ownName }

  var isWaiting: Bool { (needsReset && !lostRanges.isEmpty) || !returned.isEmpty }

  private var lostRanges: [CIDR] {
    nodes.filter { $0.value.state == .lost }.sorted { $0.key < $1.key }.flatMap(\.value.ranges)
  }

  mutating func replace(_ listed: [Node]) {
    for name in Set(nodes.keys).subtracting(listed.map(\.name)).sorted() { remove(name) }
    for node in listed { put(node, isListed: true) }
  }

  mutating func put(_ node: Node, isListed: Bool = false) {
    guard node.name != ownName else { return }
    var state = node.silence == .lost ? nodes[node.name]?.state ?? .avoided : .avoided
    if node.silence == .lost, state == .avoided {
      state = isListed ? .listed : .lost
      needsReset = needsReset || !isListed
    }
    nodes[node.name] = (state, node.podRanges + node.ipAddresses.map { CIDR(host: $0) })
  }

  mutating func remove(_ name: String) {
    guard let node = nodes.removeValue(forKey: name), resetNodes.remove(name) != nil else { return }
    returned += node.ranges
  }

  mutating func note(_ changes: [RouteChange]) {
    guard !needsReset, case let lost = lostRanges, !lost.isEmpty else { return }
    needsReset = changes.contains {
      $0.old?.allowsReset(of: lost) == false && $0.new?.allowsReset(of: lost) == true
    }
  }

  /// What to reset once the table is in force, and the ranges whose servers are to learn of earlier resets.
  mutating func take(table: RouteTable) -> (lost: LostConnections?, returned: [CIDR]) {
    inFlight = (exchange(&needsReset, with: false), exchange(&returned, with: []))
    var lost = LostConnections(frontends: [], ranges: lostRanges)
    guard inFlight.needsReset, !lost.ranges.isEmpty else { return (nil, inFlight.returned) }
    resetNodes.formUnion(nodes.filter { $0.value.state == .lost }.keys)
    for route in table.all {
      if route.new?.allowsReset(of: lost.ranges) == true {
        lost.frontends.insert(route.frontend)
      } else {
        lost.spared.insert(route.frontend)
      }
    }
    return (lost, inFlight.returned)
  }

  mutating func updateEnded(hasSucceeded: Bool) {
    let ended = exchange(&inFlight, with: (false, []))
    guard !hasSucceeded else { return }
    needsReset = needsReset || ended.needsReset
    returned += ended.returned
  }
}

extension Route {
  fileprivate func allowsReset(of lost: [CIDR]) -> Bool {
    var servers = endpoints
    if case .externalLocal(let inside) = kind { servers += inside }
    return !keepsConnections && !servers.isEmpty
      && !servers.contains { server in lost.contains { $0.contains(server.address) } }
  }
}
