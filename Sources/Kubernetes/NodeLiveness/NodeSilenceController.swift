package import ControllerRuntime
internal import HostNetworking
internal import KubeObject
internal import KubeTypes

/// Labels the Nodes that their neighbors find silent, and removes the label when they respond.
///
/// | Label     | Becomes   | When |
/// |-----------|-----------|------|
/// | None      | `avoided` | Two neighbors miss the node's pings |
/// | `avoided` | `lost`    | Most of them report it as lost, and its Lease is not renewed |
/// | `lost`    | `avoided` | Its Lease is renewed, or it responds while it is unreachable or `FlapDamping` holds it |
/// | Either    | None      | It responds |
///
/// For example, a node that loses power is `avoided` after 0.4 s and `lost` after 2 s. One that a firewall parts from its
/// neighbors, but not from the API, stays `avoided`.
///
/// Invariant: only a Node that is `avoided` becomes `lost`, because that label is what asks its kubelet to renew.
///
/// It runs in every controller manager, without an election, because the leader may be on the silent node. Instances do
/// not fight: reports and labels come through one ordered watch, and each write names the version that it has seen. So
/// whoever overwrites a label knows every report that led to it. `FlapDamping` may differ between instances, so it only
/// delays the removal of a label, and never sets one.
package struct NodeSilenceController: Component {
  package static let serviceAccount = "node-controller"

  private var neighborhood = Neighborhood()
  private var patches = NodePatches(serviceAccount: serviceAccount)
  private var leases = LeaseChecks()
  private var hasChanges = false
  private var damping = FlapDamping()
  private var heldUntil: Duration?

  package init() {}

  package var deadline: Duration? {
    hasChanges ? .zero : [patches.deadline, leases.deadline, heldUntil].compactMap(\.self).min()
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
      if leases.receive(response, to: id, at: time.uptime) {
        hasChanges = true
        return []
      }
      let warnings = patches.receive(response, to: id, at: time.uptime)
      guard case .success(let body) = response else { return warnings }
      return Self.announce(Node(body))
    case .timer:
      hasChanges = false
      let pings = neighborhood.verdicts
      let reads = leases.update(pings: pings, in: neighborhood, at: time.uptime)
      let wanted = wantedPatches(pings: pings, at: time.uptime)
      return patches.send(wanted, at: time.uptime) + reads
    case .becameLeader, .lostLeadership:
      return []
    }
  }

  private mutating func wantedPatches(pings: [String: NodeSilence], at uptime: Duration) -> [String:
    NodePatches.Patch]
  {
    var verdicts = pings
    for (name, silence) in pings {
      verdicts[name] = leases.evidence(on: name).verdict(
        pings: silence, label: neighborhood.nodes[name]?.silence)
    }
    // If another node is in trouble, this one may have the only endpoints that work.
    let held = damping.update(silent: Set(verdicts.keys), at: uptime).first {
      neighborhood.isOnlyConcern($0.key)
    }
    heldUntil = held?.value
    if let held { verdicts[held.key] = .avoided }
    for name in neighborhood.returned { verdicts[name] = .avoided }
    var wanted: [String: NodePatches.Patch] = [:]
    for name in neighborhood.labeled.union(verdicts.keys) {
      guard let node = neighborhood.nodes[name], node.silence != verdicts[name] else { continue }
      assert(verdicts[name] != .lost || node.silence == .avoided, "a node is lost without a chance to renew")
      wanted[name] = NodePatches.Patch(
        resourceVersion: node.resourceVersion, field: .labels, key: NodeSilence.label,
        value: verdicts[name]?.rawValue)
    }
    return wanted
  }

  private static func announce(_ node: Node) -> [ComponentOutput] {
    let (reason, change) =
      switch node.silence {
      case .avoided where node.isUnreachable:
        ("NodeAvoided", "responds to pings again, but is avoided until it renews its Lease")
      case .avoided: ("NodeAvoided", "has missed its neighbors' pings, so new connections avoid it")
      case .lost:
        ("NodeLost", "misses pings and does not renew its Lease, so its Services and addresses move on")
      case nil: ("NodeNotAvoided", "is no longer avoided")
      }
    let event = RecordedEvent(
      node, node.silence == nil ? .normal : .warning, reason: reason, message: "Node \(node.name) \(change)",
      source: serviceAccount)
    return [.event(event), .log(node.silence == nil ? .info : .warning, "node \(node.name) \(change)")]
  }
}
