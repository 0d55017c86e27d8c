internal import Catalog
internal import KubeAccess
internal import KubeObject
internal import Registry

/// The disruption budgets that an eviction consults.
struct StoredBudgets: DisruptionBudgets {
  let store: MemoryStore
  let served: ServedResource
  let registry: Registry

  func covering(_ pod: JSONValue) -> [JSONValue] {
    let labels = pod.labels
    return store.objects(in: ObjectScope(served, namespace: pod.namespace)).map(\.json).filter { budget in
      guard let spec = budget.at("spec", "selector"), let selector = try? LabelSelector(spec) else {
        return false
      }
      return selector.matches { labels[$0]?.string }
    }
  }

  func take(
    _ name: String, namespace: String, options: WriteOptions,
    _ change: @escaping @Sendable (JSONValue) throws(APIStatus) -> JSONValue
  ) async throws(APIStatus) {
    let scope = ObjectScope(served, subresource: "status", namespace: namespace, name: name)
    let call = WriteCall(scope, options: options, user: .server, manager: "tern")
    _ = try await registry.guaranteedUpdate(call) { (current) async throws(APIStatus) -> JSONValue in
      guard let current else { throw scope.notFound() }
      return try change(current)
    }
  }
}
