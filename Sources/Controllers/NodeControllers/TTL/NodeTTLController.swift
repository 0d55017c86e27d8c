internal import ControllerRuntime
internal import KubeClient
internal import KubeObject
internal import KubeTypes

/// Tells kubelets how long they may cache Secrets and ConfigMaps. The time grows with the cluster.
struct NodeTTLController: Reconciler {
  static let annotation = "node.alpha.kubernetes.io/ttl"

  /// The ranges overlap, so that a cluster at a boundary does not rewrite all nodes again and again.
  private static let levels: [(nodes: ClosedRange<Int>, seconds: Int)] = [
    (0...100, 0), (90...500, 15), (450...1000, 30), (900...2000, 60), (1800...Int.max, 300),
  ]

  let name = "ttl-controller"
  let queueName = "ttlcontroller"

  /// An index of `levels`. Nil until the first node is seen.
  private var level: Int?

  func register(_ watches: inout Watches) { watches.observe(Node.self) }

  mutating func observe(_ change: CacheChange, in context: ReconcileContext) -> [ObjectKey] {
    let count = context.cache.count(Node.self)
    let node = change.new(Node.self)
    // A new leader keeps the level of the former one, if that still fits.
    let previous =
      level ?? Self.levels.firstIndex { String($0.seconds) == node?.annotations[Self.annotation] }
    var current = previous ?? 0
    while count > Self.levels[current].nodes.upperBound { current += 1 }
    while count < Self.levels[current].nodes.lowerBound { current -= 1 }
    defer { level = current }
    if let level, level != current { return context.cache.keys(Node.self) }
    guard let node, node.annotations[Self.annotation] != String(Self.levels[current].seconds) else {
      return []
    }
    return [change.key]
  }

  func reconcile(_ key: ObjectKey, in context: ReconcileContext) -> Plan {
    var plan = Plan()
    let seconds = String(Self.levels[level ?? 0].seconds)
    guard let node = context.cache.get(Node.self, key), node.annotations[Self.annotation] != seconds else {
      return plan
    }
    let patch: JSONValue = ["metadata": ["annotations": [Self.annotation: .string(seconds)]]]
    plan.send(.patch(node, .merge, patch), ignoring: { $0.code == 404 })
    return plan
  }
}
