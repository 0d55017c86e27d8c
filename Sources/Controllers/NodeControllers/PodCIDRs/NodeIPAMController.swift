internal import ControllerRuntime
internal import KubeClient
internal import KubeObject
internal import KubeTypes
internal import PlantedBugs

/// Gives each node one pod CIDR from each of the cluster's ranges, and never the same one to two nodes.
///
/// A CIDR is held from the moment it is chosen until its node is gone or shows another, so a write whose response
/// was lost is repeated with the same one. Writes of a former leader may still be under way, for nodes that have
/// no CIDR yet. They carry the node's resource version, so the new leader changes each of those nodes before it
/// chooses anything.
struct NodeIPAMController: Reconciler {
  /// Written only to change the resource version, and removed when the node gets its CIDRs.
  static let fenceAnnotation = WellKnownKey.podCIDRFence
  /// Queued after the cached nodes have been replayed. No node has this name.
  static let startKey = ObjectKey(name: "/start")

  enum Step: Sendable { case fence }

  let name = "node-ipam-controller"
  let serviceAccount = "node-controller"
  let eventSource = "cidrAllocator"
  let queueName = "cidrallocator_node"

  private var pools: [CIDRPool]
  /// What each node has or is being given. Exactly these and the service ranges occupy the pools.
  private var held: [String: [CIDR]] = [:]
  /// The nodes to which a former leader could still give a CIDR.
  private var unfenced: Set<String> = []
  /// The nodes that wait for the fences or for a free CIDR.
  private var waiting: Set<String> = []
  private var hasStarted = false

  init(_ settings: NodeControllerSet.Settings) {
    pools = settings.clusterCIDRs.compactMap { CIDRPool($0, maskSize: settings.maskSize(for: $0)) }
    occupy(settings.serviceCIDRs, times: 1)
  }

  func register(_ watches: inout Watches) {
    guard !pools.isEmpty else { return }
    watches.observe(Node.self)
    watches.start(Self.startKey)
  }

  mutating func observe(_ change: CacheChange, in context: ReconcileContext) -> [ObjectKey] {
    guard let (old, new) = change.as(Node.self) else { return [] }
    let name = change.key.name
    var wakesOthers = false
    if old == nil && !hasStarted && new?.spec.podCIDRs.isEmpty == true {
      unfenced.insert(name)
    } else if old?.resourceVersion != new?.resourceVersion || new == nil {
      wakesOthers = unfenced.remove(name) != nil && unfenced.isEmpty
    }
    let texts = new?.spec.podCIDRs ?? []
    var keys = new != nil && texts.isEmpty ? [change.key] : []
    if new == nil || (!texts.isEmpty && texts != old?.spec.podCIDRs) {
      let cidrs = texts.compactMap { CIDR($0) }
      wakesOthers = wakesOthers || held[name].map { $0 != cidrs } == true
      hold(cidrs, for: name)
      waiting.remove(name)
      if new != nil { keys = [change.key] }
    }
    return wakesOthers ? keys + takeWaiting() : keys
  }

  mutating func reconcile(_ key: ObjectKey, in context: ReconcileContext) -> ReconcilePlan<Step> {
    hasStarted = true
    var plan = ReconcilePlan<Step>()
    guard let node = context.cache.get(Node.self, key) else { return plan }
    guard node.spec.podCIDRs.isEmpty else {
      for cidr in held[key.name] ?? [] where pools.contains(where: { $0.isShared(cidr) }) {
        plan.log(
          .warning, "pod CIDR \(cidr.text) of node \(key.name) overlaps that of another node or Services")
      }
      return plan
    }
    if unfenced.contains(key.name) {
      plan.send(Self.patch(node, fence: .string(node.resourceVersion)))
      plan.resume(at: .fence)
      return plan
    }
    guard !node.isDeleting else { return plan }
    guard unfenced.isEmpty else {
      waiting.insert(key.name)
      return plan
    }
    guard let cidrs = held[key.name] ?? nextFree() else {
      if waiting.insert(key.name).inserted {
        plan.event(
          node, .normal, reason: "CIDRNotAvailable", message: Self.status("CIDRNotAvailable", of: node))
        plan.log(.warning, "no pod CIDR is left for node \(key.name); enlarge --cluster-cidr or delete nodes")
      }
      return plan
    }
    if !PlantedControllerBug.allocatorForgetsPendingCIDR.isPlanted { hold(cidrs, for: key.name) }
    let failure = FailureEvent(node, reason: "CIDRAssignmentFailed") { _ in
      Self.status("CIDRAssignmentFailed", of: node)
    }
    plan.send(Self.patch(node, fence: .null, cidrs: cidrs), onFailure: failure, ignoring: { $0.code == 404 })
    return plan
  }

  mutating func resume(
    _ key: ObjectKey, at step: Step, responses: [APIResponse], in context: ReconcileContext
  ) -> ReconcilePlan<Step> {
    var plan = ReconcilePlan<Step>()
    // After a conflict or a deletion, the change that the cache has yet to show serves as the fence.
    guard case .failure(let status) = responses.first, status.code != 409, status.code != 404 else {
      return plan
    }
    // A node that cannot be written is safe from the former leader too, and must not hold up the others.
    if [400, 403, 422].contains(status.code), unfenced.remove(key.name) != nil, unfenced.isEmpty {
      for key in takeWaiting() { plan.enqueue(key) }
    }
    plan.retry(because: "cannot update node \(key.name): \(status.message)")
    return plan
  }

  private static func status(_ status: String, of node: Node) -> String {
    "Node \(node.name) status is now: \(status)"
  }

  private static func patch(_ node: Node, fence: JSONValue, cidrs: [CIDR] = []) -> APIRequest {
    var patch: JSONValue = ["metadata": ["resourceVersion": .string(node.resourceVersion)]]
    if !fence.isNull || node.annotations[fenceAnnotation] != nil {
      patch.set("metadata", "annotations", fenceAnnotation, to: fence)
    }
    if let first = cidrs.first {
      patch["spec"] = ["podCIDR": .string(first.text), "podCIDRs": .strings(cidrs.map(\.text))]
    }
    return .patch(node, .merge, patch)
  }

  private mutating func nextFree() -> [CIDR]? {
    if PlantedControllerBug.allocatorForgetsPendingCIDR.isPlanted {
      var copies = pools
      return copies.indices.compactMap { copies[$0].nextFree() }
    }
    let cidrs = pools.indices.compactMap { pools[$0].nextFree() }
    return cidrs.count == pools.count ? cidrs : nil
  }

  private mutating func hold(_ cidrs: [CIDR], for node: String) {
    occupy(held[node] ?? [], times: -1)
    occupy(cidrs, times: 1)
    held[node] = cidrs.isEmpty ? nil : cidrs
  }

  private mutating func occupy(_ cidrs: [CIDR], times count: Int) {
    for cidr in cidrs {
      for index in pools.indices { pools[index].occupy(cidr, times: count) }
    }
  }

  private mutating func takeWaiting() -> [ObjectKey] {
    defer { waiting = [] }
    return waiting.sorted().map { ObjectKey(name: $0) }
  }
}
