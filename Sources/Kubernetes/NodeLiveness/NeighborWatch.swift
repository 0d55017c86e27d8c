package import ControllerRuntime
internal import FailureDetection
internal import HostNetworking
package import KubeObject
internal import KubeTypes
internal import PlantedBugs

/// Decides when a node pings its neighbors, and keeps its `NeighborReport`. `PeerLiveness` judges the responses, so a
/// node is avoided and cut by the same rules as an API server.
///
/// | A neighbor is | Finding        | While |
/// |---------------|----------------|-------|
/// | Unknown       | The stored one | It has never responded to this process |
/// | Responding    | None           | Its responses come in time |
/// | Suspected     | `avoided`      | It is silent, although another neighbor has responded |
/// | Cut           | `lost`         | That has lasted for `LivenessTimes.cut` |
/// | Disputing     | `heard`        | It responds, but has called this node silent for `LivenessTimes.refutation` |
///
/// For example, b pauses from 0 s to 1.5 s. The report is `b=avoided` from about 0.3 s, and empty again at 2 s, when b
/// has responded for half a second. Had the pause gone on, it would have become `b=lost` then.
///
/// It also pings the absent nodes beside it in the ring, and reports one as `heard` once that has responded.
///
/// Invariant: the report and all state name only present neighbors and `absent`, so they do not grow with the cluster.
///
/// The host calls `tick` at `nextTick`. Responses wait in their sockets until then, so they wake nobody.
package struct NeighborWatch: Component {
  private struct Neighbor: Equatable {
    var name: String
    var addresses: [IPAddress]
  }

  package static let subscription = SubscriptionID(0)

  private let nodeName: String
  private let isEnabled: Bool
  private var neighborhood = Neighborhood()
  private var addresses: [String: [IPAddress]] = [:]
  /// Invariant: in the order of the peers of `liveness`.
  private var neighbors: [Neighbor] = []
  private var liveness = PeerLiveness(count: 0, settings: PeerLiveness.Settings())
  /// Since when each neighbor has both called this node silent and responded to it.
  private var disputes: [String: Duration] = [:]
  private var avoidedSince: [String: Duration] = [:]
  /// Those that a former process has reported as avoided, and that have not responded since.
  private var inherited: Set<String> = []
  /// This node's share of `Neighborhood.absent`, and those of them that have responded.
  private var absent: [Neighbor] = []
  private var returned: Set<String> = []
  private var nextAbsentPing = Duration.zero
  private var patches = NodePatches()
  private var lastTick = Duration.zero

  /// One that is not enabled only removes the report of a former process.
  package init(nodeName: String, isEnabled: Bool = true) {
    self.nodeName = nodeName
    self.isEnabled = isEnabled
  }

  /// All timed work is done in `tick`.
  package var deadline: Duration? { nil }

  package var nextTick: Duration {
    let next = neighbors.isEmpty ? lastTick + .seconds(1) : liveness.deadline
    return min(next, patches.deadline ?? next)
  }

  /// The addresses that may be pinged.
  package var targets: [IPAddress] { (neighbors + absent).flatMap(\.addresses) }

  /// Whether that Node, which need not be a neighbor, is labeled as silent or is unreachable.
  package func isSilent(_ name: String) -> Bool {
    guard let node = neighborhood.nodes[name] else { return false }
    return node.silence != nil || node.isUnreachable
  }

  /// By the name of each other node, an address of its kernel in each IP family, which is reached like its pods. A verdict
  /// affects both families, so a response in either counts. At rest only the first is pinged.
  package mutating func setAddresses(_ addresses: [String: [IPAddress]]) {
    self.addresses = addresses
    regroup()
  }

  package mutating func handle(_ input: ComponentInput, at time: ComponentTime) -> [ComponentOutput] {
    switch input {
    case .started:
      return [.subscribe(Self.subscription, Subscription(Node.resource))]
    case .watch(_, let update):
      if neighborhood.apply(update) { regroup() }
      return []
    case .response(let id, let response):
      return patches.receive(response, to: id, at: time.uptime)
    case .timer, .becameLeader, .lostLeadership:
      return []
    }
  }

  /// `responders` are the addresses that have responded since the last call.
  package mutating func tick(responders: [IPAddress], at uptime: Duration)
    -> (pings: [IPAddress], outputs: [ComponentOutput])
  {
    lastTick = uptime
    for (index, neighbor) in neighbors.enumerated() where !neighbor.addresses.isEmpty {
      if neighbor.addresses.contains(where: responders.contains) {
        inherited.remove(neighbor.name)
        liveness.receiveEcho(from: index, at: uptime)
      } else if !liveness.detector(index).isKnown,
        neighborhood.finding(of: nodeName, on: neighbor.name) == .avoided
      {
        // The report proves that it once responded, so its silence counts towards the cut from now on.
        inherited.insert(neighbor.name)
        liveness.receiveEcho(from: index, at: uptime)
      }
    }
    var pings: [IPAddress] = []
    for case .ping(let index) in liveness.deadline <= uptime ? liveness.tick(at: uptime) : [] {
      pings += neighbors[index].addresses.prefix(liveness.detector(index).isPunctual ? 1 : 2)
    }
    for node in absent where node.addresses.contains(where: responders.contains) {
      returned.insert(node.name)
    }
    if nextAbsentPing <= uptime {
      nextAbsentPing = uptime + LivenessTimes.absentPing
      for node in absent { pings += node.addresses }
    }
    let report = isEnabled ? report(at: uptime) : nil
    guard let own = neighborhood.nodes[nodeName], own.report != report else {
      return (pings, patches.send([:], at: uptime))
    }
    let patch = NodePatches.Patch(
      resourceVersion: own.resourceVersion, field: .annotations, key: NeighborReport.annotation,
      value: report?.text)
    return (pings, patches.send([nodeName: patch], at: uptime))
  }

  private mutating func regroup() {
    let share = isEnabled ? neighborhood.absent(beside: nodeName) : []
    absent = share.map { Neighbor(name: $0, addresses: addresses[$0] ?? []) }
    returned.formIntersection(absent.map(\.name))
    let names = isEnabled ? neighborhood.ring.neighbors(of: nodeName) : []
    let new = names.map { Neighbor(name: $0, addresses: addresses[$0] ?? []) }
    guard new != neighbors else { return }
    liveness.regroup(as: new.map(neighbors.firstIndex))
    neighbors = new
    inherited.formIntersection(names)
  }

  private mutating func report(at uptime: Duration) -> NeighborReport {
    var report = NeighborReport()
    let earlier = exchange(&disputes, with: [:])
    let avoided = exchange(&avoidedSince, with: [:])
    for (index, neighbor) in neighbors.enumerated() {
      let name = neighbor.name
      let stored = neighborhood.finding(of: nodeName, on: name)
      let hasResponded = liveness.detector(index).isKnown && !inherited.contains(name)
      // A restart of this process must not bring a silent node back.
      var finding = hasResponded ? nil : stored
      if liveness.verdict(index) != .use {
        let since = avoided[name] ?? uptime
        avoidedSince[name] = since
        let isLost = liveness.verdict(index) == .cut && uptime - since >= LivenessTimes.minimumAvoidance
        finding = isLost || PlantedControllerBug.cutsAtFirstSuspicion.isPlanted ? .lost : .avoided
      }
      // The neighbor's process may have stopped with a stale report, or a firewall here may drop its pings.
      if hasResponded, liveness.responding.contains(index),
        neighborhood.nodes[name]?.report?.callsSilent(nodeName) == true
      {
        let since = earlier[name] ?? uptime
        disputes[name] = since
        if stored == .heard || uptime - since >= LivenessTimes.refutation { finding = .heard }
      }
      report.findings[name] = finding
    }
    assert(
      neighbors.count <= NeighborRing.maxNeighbors
        && inherited.union(report.findings.keys).isSubset(of: neighbors.map(\.name)),
      "a node keeps state only of its neighbors")
    // Readers ignore the findings beyond this number.
    let room = NeighborRing.maxNeighbors - report.findings.count
    for name in returned.sorted().prefix(room) { report.findings[name] = .heard }
    return report
  }
}
