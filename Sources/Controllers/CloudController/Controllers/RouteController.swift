internal import ControllerRuntime
internal import KubeObject
internal import KubeTypes

/// Has the provider route each node's pod ranges, and keeps pods off the node until it does.
struct RouteController: Reconciler {
  private static let conditionType = "NetworkUnavailable"

  let name = "node-route-controller"
  let serviceAccount = ""
  let provider: any CloudProvider

  func register(_ watches: inout Watches) { watches.reconcile(Node.self) }

  func reconcile(_ key: ObjectKey, in context: ReconcileContext) -> Plan {
    var plan = Plan()
    guard var node = context.cache.get(Node.self, key) else { return plan }
    var condition = NodeCondition.with { $0.type = Self.conditionType }
    switch provider.ensureRoutes(to: node, in: &plan) {
    case .unmanaged, .changing:
      return plan
    case .missing(let reason):
      (condition.status, condition.reason, condition.message) = (.true, "NoRouteCreated", reason)
    case .established:
      (condition.status, condition.reason) = (.false, "RouteCreated")
      condition.message = "RouteController created a route"
    }
    let old = node.status.conditions.first { $0.type == Self.conditionType }
    if let old, old.status == condition.status, old.message == condition.message { return plan }
    condition.lastHeartbeatTime = context.now
    condition.lastTransitionTime = old?.status == condition.status ? old?.lastTransitionTime : context.now
    node.status.conditions = [condition] + node.status.conditions.filter { $0.type != Self.conditionType }
    plan.send(.updateStatus(node))
    return plan
  }
}
