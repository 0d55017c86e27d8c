import KubeObject

/// The scheduler's picture of the cluster, including the pods that it has placed but not yet seen bound.
///
/// Every count in it is kept up to date as pods come and go, and equals what a recount would give.
struct ClusterState: Sendable {
  private struct Position {
    var slot: NodeSlot
    var index: Int
  }

  private(set) var nodes = NodeTable()
  private(set) var images = ImageIndex()
  private(set) var claimUsers: [ObjectKey: Int] = [:]
  /// The pods that wait for room on a node, by its name. Pods of no higher priority must leave them that room.
  private(set) var nominations: [String: [PodInfo]] = [:]
  var topology = TopologyIndex()
  var storage = StorageState()
  var devices = DeviceState()
  var workloads = WorkloadSelectors()
  var budgets = DisruptionBudgets()

  private var positions: [ObjectKey: Position] = [:]
  private var priorities: [Int: Int] = [:]

  var podCount: Int { positions.count }
  var lowestPriority: Int { priorities.keys.min() ?? .max }

  mutating func nodeOrder() -> [NodeSlot] { nodes.order() }

  mutating func counter(
    of subject: TopologyIndex.Subject, by key: TopologyKey, in scope: NodeScope? = nil
  ) -> TopologyIndex.CounterID {
    topology.counter(of: subject, by: key, in: scope, nodes: nodes)
  }

  // MARK: Nodes

  /// Returns whether the node changed in a way that can make a pod fit.
  @discardableResult
  mutating func setNode(_ name: String, to info: NodeInfo?) -> Bool {
    guard let slot = info == nil ? nodes.slot(ofNode: name) : nodes.reserveSlot(name) else { return false }
    var old = nodes.infos[slot]
    guard old != info else { return false }
    images.replace(old?.images ?? [], with: info?.images ?? [], on: slot)
    if old?.labels != info?.labels || old?.taints != info?.taints { topology.nodesChanged() }
    nodes.setInfo(info, at: slot)
    nodes.releaseIfUnused(slot)
    old?.images = info?.images ?? []
    return old != info
  }

  // MARK: Pods

  func pod(_ key: ObjectKey) -> (info: PodInfo, node: String)? {
    positions[key].map { (nodes.pods[$0.slot][$0.index], nodes.names[$0.slot]) }
  }

  /// Adds a pod, or replaces the one with its key.
  mutating func place(_ pod: PodInfo, on node: String) {
    if let position = positions[pod.key], nodes.names[position.slot] == node,
      nodes.pods[position.slot][position.index].countsTheSame(as: pod)
    {
      nodes.pods[position.slot][position.index] = pod
      return
    }
    // The terms are retained first, so that their counters outlive the pod's former self.
    topology.retain(pod.terms)
    removePod(pod.key)
    let slot = nodes.reserveSlot(node)
    positions[pod.key] = Position(slot: slot, index: nodes.pods[slot].count)
    nodes.pods[slot].append(pod)
    priorities.adjust(pod.priority, by: 1)
    count(pod, on: slot, sign: 1)
  }

  @discardableResult
  mutating func removePod(_ key: ObjectKey) -> PodInfo? {
    guard let position = positions.removeValue(forKey: key) else { return nil }
    let (slot, last) = (position.slot, nodes.pods[position.slot].count - 1)
    if position.index != last {
      nodes.pods[slot].swapAt(position.index, last)
      positions[nodes.pods[slot][position.index].key] = position
    }
    let pod = nodes.pods[slot].removeLast()
    count(pod, on: slot, sign: -1)
    topology.release(pod.terms)
    priorities.adjust(pod.priority, by: -1)
    nodes.releaseIfUnused(slot)
    return pod
  }

  /// Counts a pod in or out of a node. To ask "what if", callers may do so for a moment and then undo it.
  /// - Parameter withTopology: False saves time if no affinity or spread count is read before the undoing.
  mutating func count(_ pod: PodInfo, on slot: NodeSlot, sign: Int, withTopology: Bool = true) {
    nodes.count(pod, on: slot, sign: sign)
    for claim in pod.claimKeys { claimUsers.adjust(claim, by: sign) }
    if withTopology { topology.count(pod, on: slot, sign: sign) }
  }

  // MARK: Nominations

  mutating func nominate(_ pod: PodInfo, for node: String) {
    nominations[node, default: []].append(pod)
    topology.retain(pod.terms)
  }

  mutating func withdrawNomination(of key: ObjectKey, for node: String) {
    guard let index = nominations[node]?.firstIndex(where: { $0.key == key }),
      let pod = nominations[node]?.remove(at: index)
    else { return }
    topology.release(pod.terms)
    if nominations[node]?.isEmpty == true { nominations[node] = nil }
  }
}

extension PodInfo {
  /// Returns whether the two differ at most in what only the choice of victims looks at.
  func countsTheSame(as other: PodInfo) -> Bool {
    labels == other.labels && footprint == other.footprint && priority == other.priority
      && terms == other.terms && claims == other.claims
  }
}
