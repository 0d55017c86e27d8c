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

  /// The labels of a cluster-scoped object in this server's cache, or none if it is not there.
  func labels(_ resource: GroupResource, name: String) async throws(APIStatus) -> [String: String]
}

extension ObjectReader {
  package func labels(_ resource: GroupResource, name: String) async throws(APIStatus) -> [String: String] {
    guard let object = try await object(resource, namespace: "", name: name, isNewest: false) else {
      return [:]
    }
    var labels: [String: String] = [:]
    for (key, value) in object.labels { labels[key] = value.string }
    return labels
  }
}
