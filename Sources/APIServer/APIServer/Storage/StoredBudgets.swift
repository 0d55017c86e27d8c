internal import Catalog
internal import KubeAccess
internal import KubeObject
internal import KubeSchema
internal import Registry

/// The disruption budgets in the store.
struct StoredBudgets: DisruptionBudgets {
  let handlers: HandlerTable
  private static let resource = GroupResource(group: "policy", resource: "poddisruptionbudgets")

  func covering(_ pod: JSONValue) async throws(APIStatus) -> [JSONValue] {
    // A budget that was made a moment ago, or at another replica, protects too.
    let budgets = try await CachedObjectReader(handlers).objects(
      Self.resource, namespace: pod.namespace, isNewest: true)
    let labels = pod.labels
    return budgets.filter { budget in
      // A budget without a selector stands over nothing; an empty one over all pods of the namespace.
      guard let text = budget.at("spec", "selector"), let selector = try? LabelSelector(text) else {
        return false
      }
      return selector.matches { labels[$0]?.string }
    }
  }

  func take(
    _ name: String, namespace: String, options: WriteOptions,
    _ change: @escaping @Sendable (JSONValue) throws(APIStatus) -> JSONValue
  ) async throws(APIStatus) {
    guard let handler = handlers.current.handler(Self.resource) else { throw .noSuchPath }
    let scope = ObjectScope(handler.served, subresource: "status", namespace: namespace, name: name)
    let call = WriteCall(scope, options: options, user: .server, manager: "tern")
    _ = try await handler.registry.guaranteedUpdate(call) { (current) async throws(APIStatus) -> JSONValue in
      guard let current else { throw scope.notFound() }
      return try change(current)
    }
  }
}
