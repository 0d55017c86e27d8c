internal import ControllerRuntime
internal import KubeClient
internal import KubeObject
internal import KubeTypes

/// Gives each aggregated ClusterRole, such as admin, edit and view, the rules of the roles that it selects.
struct ClusterRoleController: Reconciler {
  private static let aggregated = CacheIndex<ClusterRole>("aggregated-clusterroles") { role in
    role.aggregationRule == nil ? [] : [""]
  }

  let name = "clusterrole-aggregation-controller"
  let queueName = "ClusterRoleAggregator"

  func register(_ watches: inout Watches) {
    watches.index(Self.aggregated)
    // Any role may be a part of any aggregated role.
    watches.watch(ClusterRole.self) { _, _, cache in cache.keys(Self.aggregated, "") }
  }

  func reconcile(_ key: ObjectKey, in context: ReconcileContext) -> Plan {
    var plan = Plan()
    guard let role = context.cache.get(ClusterRole.self, key), let aggregation = role.aggregationRule else {
      return plan
    }
    let selectors = aggregation.clusterRoleSelectors.compactMap { try? LabelSelector($0) }
    let parts = context.cache.list(ClusterRole.self).filter { part in
      selectors.contains { $0.matches(part.labels) }
    }
    guard let rules = AggregatedRules.rules(of: role.json, among: parts.map(\.json)),
      rules.map({ PolicyRule($0) }) != role.rules
    else { return plan }
    var applied = ClusterRole.with { $0.metadata.name = key.name }.json
    applied["rules"] = .array(rules)
    var request = APIRequest.patch(role, .apply, applied)
    request.parameters = ["fieldManager": name, "force": "true"]
    plan.send(request)
    return plan
  }
}
