internal import Admission
internal import KubeObject
internal import KubeSchema
internal import Registry

/// The resource quotas in the store.
struct StoredQuotas: QuotaStore {
  let handlers: HandlerTable
  private static let resource = GroupResource(group: "", resource: "resourcequotas")

  func updateStatus(
    of name: String, namespace: String, _ change: @escaping @Sendable (JSONValue) -> JSONValue
  ) async throws(APIStatus) {
    guard let handler = handlers.current.handler(Self.resource) else { throw .noSuchPath }
    try await QuotaRegistry(handler.served, handler.registry).updateStatus(
      of: name, namespace: namespace, change)
  }
}
