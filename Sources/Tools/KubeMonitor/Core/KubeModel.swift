/// Folds observations into the state that views are made from. Times are milliseconds since 1970.
///
/// A change of one object costs the same in a cluster of any size, except that a node which joins or leaves
/// shifts an array. A view takes one pass over the nodes.
struct KubeModel: Sendable {
  /// For this many milliseconds a change brings a node to the front, and a pod shows where it came from.
  static let highlightTime: Int64 = 60_000

  var connectivity: Connectivity
  var leases = LeaseTable()
  private var nodes = NodeTable()
  private var pods = PodTable()
  private var tracker = MoveTracker()
  private var log = EventLog()

  init(apiServers: [APIServerTarget]) { connectivity = Connectivity(apiServers: apiServers) }

  mutating func apply(_ observation: Observation, at now: Int64) {
    switch observation {
    case .nodes(let change): nodes.apply(change, at: now)
    case .pods(.replace(let listed)): replacePods(with: listed, at: now)
    case .pods(.put(let pod)): put(pod, at: now)
    case .pods(.remove(let pod)): remove(pod, at: now)
    case .leases(let change): leases.apply(change, at: now)
    case .events(let records): for record in records { log.add(record, at: now) }
    case .connected(let resource): connectivity.connected(resource)
    case .disconnected(let resource, let status): connectivity.failed(resource, status, at: now)
    }
  }

  /// Frees what has become too old to matter.
  mutating func expire(at now: Int64) { tracker.expire(at: now) }

  func view(_ query: NodeQuery, at now: Int64) -> KubeView {
    let recent = now - Self.highlightTime
    let page = nodes.page(query, recent: recent)
    let rows = page.nodes.map { node in
      let summary = pods.summary(ofNode: node.name, recent: recent)
      return KubeView.Node(
        name: node.name, ready: node.isReady, unschedulable: node.isUnschedulable, silence: node.silence,
        message: node.message, podCount: summary.count, readyPodCount: summary.ready, pods: summary.shown)
    }
    let unscheduled = pods.summary(ofNode: "", recent: recent)
    let problems = connectivity.problems
    return KubeView(
      state: connectivity.state, staleSince: problems.map(\.since).min(), problems: problems,
      apiServers: connectivity.apiServers,
      components: leases.components(isCurrent: connectivity.isConnected(.leases), at: now),
      totals: KubeView.Totals(
        nodes: nodes.count, readyNodes: nodes.readyCount, pods: pods.records.count,
        readyPods: pods.readyCount, unscheduledPods: unscheduled.count),
      nodePage: KubeView.NodePage(
        filter: query.filter, offset: query.offset, limit: query.limit, matching: page.matching),
      nodes: rows, unscheduled: unscheduled.shown, moves: tracker.moves, events: log.events)
  }

  /// A list has no order in time, so the pods that left are handled before those that may replace them.
  private mutating func replacePods(with listed: [PodRecord], at now: Int64) {
    let uids = Set(listed.map(\.uid))
    let gone = pods.records.values.filter { !uids.contains($0.uid) }
    for pod in gone.sorted(by: { $0.uid < $1.uid }) { remove(pod, at: now) }
    for pod in listed where pod.isTerminating { put(pod, at: now) }
    for pod in listed where !pod.isTerminating { put(pod, at: now) }
  }

  private mutating func put(_ pod: PodRecord, at now: Int64) {
    var pod = pod
    let old = pods.records[pod.uid]
    pod.move = old?.move
    if pod.isTerminating {
      if let old, isDisplaced(pod) { tracker.depart(old, isRemoved: false, at: now) }
    } else if old?.node != pod.node, let move = tracker.arrive(pod, at: now) {
      pod.move = (move.fromNode, now)
      nodes.markChanged(move.fromNode, at: now)
      nodes.markChanged(move.toNode, at: now)
    }
    pods.put(pod)
  }

  private mutating func remove(_ pod: PodRecord, at now: Int64) {
    guard let old = pods.remove(uid: pod.uid), isDisplaced(pod) else { return }
    tracker.depart(old, isRemoved: true, at: now)
  }

  /// Whether a pod that ends does so because of its node, and not because it was scaled down or has finished.
  private func isDisplaced(_ pod: PodRecord) -> Bool { pod.isDisrupted || nodes.isDown(pod.node) }
}
