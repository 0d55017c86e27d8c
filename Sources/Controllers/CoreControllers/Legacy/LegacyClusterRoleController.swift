internal import ControllerRuntime
internal import KubeClient
internal import KubeObject

/// Keeps the rules of aggregated ClusterRoles (admin, edit, view) those of the roles that they are made of.
struct LegacyClusterRoleController: Sendable {
  let client: KubeClient

  func run() async {
    let queue = WorkQueue<String>()
    let index = "aggregated"
    let roles = Informer(
      client, .clusterRoles, .init(indexes: [index: { $0["aggregationRule"]?.object == nil ? [] : [""] }]))
    await roles.add { _ in
      // Any role may be part of any that is made of others.
      for role in roles.objects(by: index, "") { queue.add(role.name) }
    }
    await withTaskGroup { group in
      group.addTask { await roles.run() }
      group.addTask {
        guard await roles.waitUntilSynced() else { return }
        await queue.run { await reconcile($0, roles) }
      }
    }
  }

  private func reconcile(_ name: String, _ roles: Informer) async -> WorkQueue<String>.Outcome {
    guard let role = roles.object(name), let rules = AggregatedRules.rules(of: role, among: roles.all()),
      rules != role["rules"]?.array ?? []
    else { return .done }
    let applied: JSONValue = [
      "apiVersion": "rbac.authorization.k8s.io/v1", "kind": "ClusterRole",
      "metadata": ["name": .string(name)],
      "rules": .array(rules),
    ]
    do throws(APIStatus) {
      _ = try await client.apply(
        .clusterRoles, applied, manager: "clusterrole-aggregation-controller", isForced: true)
      return .done
    } catch {
      if !error.isCancelled { client.report("failed to aggregate ClusterRole \(name): \(error.message)") }
      return .failed
    }
  }
}
