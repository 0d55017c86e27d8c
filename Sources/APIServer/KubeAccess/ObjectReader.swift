package import KubeObject
package import KubeSchema

/// Objects that decisions are made by: roles, service accounts, namespaces. All in the storage version of
/// their kind.
package protocol ObjectReader: Sendable {
  /// nil when it isn't there. With `isNewest` the store is asked, and else this replica's cache, which may be
  /// some milliseconds behind.
  func object(
    _ resource: GroupResource, namespace: String, name: String, isNewest: Bool
  ) async throws(APIStatus) -> JSONValue?

  /// Of a namespace, or of all when it is empty; from this replica's cache.
  func objects(_ resource: GroupResource, namespace: String) async throws(APIStatus) -> [JSONValue]
}
