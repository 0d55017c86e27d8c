package import ControllerRuntime
internal import HostNetworking
internal import KubeObject
internal import KubeTypes

/// Labels the Nodes that their neighbors find silent, and removes the label when they respond.
///
/// It runs in every controller manager, without an election, because the leader may be on the silent node. Instances do
/// not fight: reports and labels come through one ordered watch, and each write names the version that it has seen. So
/// whoever overwrites a label knows every report that led to it. `FlapDamping` may differ between instances, so it only
/// delays the removal of a label, and never sets one.
package struct NodeSilenceController: Component {
  package static let serviceAccount = "node-controller"

  private var neighborhood = Neighborhood()
  private var patches = NodePatches(serviceAccount: serviceAccount)
  private var hasChanges = false
  private var damping = FlapDamping()
  private var heldUntil: Duration?

  package init() {}

  package var deadline: Duration? {
    hasChanges ? .zero : [patches.deadline, heldUntil].compactMap(\.self).min()
  }

  package mutating func handle(_ input: ComponentInput, at time: ComponentTime) -> [ComponentOutput] {
    switch input {
    case .started:
      return [.subscribe(SubscriptionID(0), Subscription(Node.resource))]
    case .watch(_, let update):
      neighborhood.apply(update)
      hasChanges = true
      return []
    case .response(let id, let response):
      let warnings = patches.receive(response, to: id, at: time.uptime)
      guard case .success(let body) = response else { return warnings }
      return Self.announce(Node(body))
    case .timer:
      hasChanges = false
      let wanted = wantedPatches(at: time.uptime)
      return patches.send(wanted, at: time.uptime)
    case .becameLeader, .lostLeadership:
      return []
    }
  }

  private mutating func wantedPatches(at uptime: Duration) -> [String: NodePatches.Patch] {
    var verdicts = neighborhood.verdicts
    // If another node is in trouble, this one may have the only endpoints that work.
    let held = damping.update(silent: Set(verdicts.keys), at: uptime).first {
      neighborhood.isOnlyConcern($0.key)
    }
    heldUntil = held?.value
    if let held { verdicts[held.key] = .avoided }
    var wanted: [String: NodePatches.Patch] = [:]
    for name in neighborhood.labeled.union(verdicts.keys) {
      guard let node = neighborhood.nodes[name], node.silence != verdicts[name] else { continue }
      wanted[name] = NodePatches.Patch(
        resourceVersion: node.resourceVersion, field: .labels, key: NodeSilence.label,
        value: verdicts[name]?.rawValue)
    }
    return wanted
  }

  private static func announce(_ node: Node) -> [ComponentOutput] {
    let (reason, change) =
      switch node.silence {
      case .avoided: ("NodeAvoided", "has missed its neighbors' pings, so new connections avoid it")
      case .lost: ("NodeLost", "stays silent, so its connections are reset and its addresses move")
      case nil: ("NodeNotAvoided", "is no longer avoided")
      }
    let event = RecordedEvent(
      node, node.silence == nil ? .normal : .warning, reason: reason, message: "Node \(node.name) \(change)",
      source: serviceAccount)
    return [.event(event), .log(node.silence == nil ? .info : .warning, "node \(node.name) \(change)")]
  }
}
