internal import Admission
package import Catalog
internal import KubeAccess
package import KubeObject

/// The registry of resourcequotas, as admission writes its charges to it.
package struct QuotaRegistry: QuotaStore {
  private let served: ServedResource
  private let registry: Registry

  package init(_ served: ServedResource, _ registry: Registry) {
    self.served = served
    self.registry = registry
  }

  package func updateStatus(
    of name: String, namespace: String, _ change: @escaping @Sendable (JSONValue) -> JSONValue
  ) async throws(APIStatus) {
    let scope = ObjectScope(served, subresource: "status", namespace: namespace, name: name)
    let call = WriteCall(scope, options: WriteOptions(), user: .server, manager: "tern")
    _ = try await registry.guaranteedUpdate(call) { (current) async throws(APIStatus) -> JSONValue in
      guard let current else { throw scope.notFound() }
      return change(current)
    }
  }
}
