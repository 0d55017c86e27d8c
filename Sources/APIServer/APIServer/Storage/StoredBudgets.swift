internal import KubeObject
internal import KubeSchema
internal import Registry

/// The disruption budgets in the store.
struct StoredBudgets: DisruptionBudgets {
  let handlers: HandlerTable
  private static let resource = GroupResource(group: "policy", resource: "poddisruptionbudgets")

  func all(in namespace: String) async throws(APIStatus) -> [JSONValue] {
    try await CachedObjectReader(handlers).objects(Self.resource, namespace: namespace, isNewest: true)
  }

  func registry() throws(APIStatus) -> Registry {
    guard let handler = handlers.current.handler(Self.resource) else { throw .noSuchPath }
    return handler.registry
  }
}
