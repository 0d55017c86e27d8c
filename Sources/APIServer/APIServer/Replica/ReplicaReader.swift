internal import KubeAccess
internal import KubeDiscovery
package import KubeObject
package import KubeSchema
internal import WatchCache

/// Other objects, as decisions need them, from the caches and the store of this replica.
package struct ReplicaReader: ObjectReader {
  private let endpoints: EndpointTable

  package init(_ endpoints: EndpointTable) { self.endpoints = endpoints }

  package func object(
    _ resource: GroupResource, namespace: String, name: String, isNewest: Bool
  ) async throws(APIStatus) -> JSONValue? {
    guard let endpoint = endpoints.current.endpoint(resource) else { return nil }
    let key = ObjectScope(endpoint.served, namespace: namespace, name: name).key
    let codec = endpoint.registry.codec
    if isNewest {
      return try await endpoint.registry.keeper.current(key).map { kept throws(APIStatus) in
        try codec.decode(kept, key: key)
      }
    }
    do throws(CacheFailure) {
      guard let found = try await endpoint.cache.get(Array(key.utf8), version: .any).object else {
        return nil
      }
      return try? codec.decode(KeptObject(found), key: key)
    } catch {
      throw error.status
    }
  }

  package func objects(_ resource: GroupResource, namespace: String) async throws(APIStatus) -> [JSONValue] {
    try await objects(resource, namespace: namespace, isNewest: false)
  }

  func objects(
    _ resource: GroupResource, namespace: String, isNewest: Bool
  ) async throws(APIStatus) -> [JSONValue] {
    guard let endpoint = endpoints.current.endpoint(resource) else { return [] }
    let scope = ObjectScope(endpoint.served, namespace: namespace)
    let codec = endpoint.registry.codec
    do throws(CacheFailure) {
      let request = ListRequest(
        scope: CacheScope(prefix: Array(scope.keyPrefix.utf8)), version: isNewest ? .consistent : .any)
      return try await endpoint.cache.list(request).items.compactMap { try? codec.decode(KeptObject($0)) }
    } catch {
      throw error.status
    }
  }
}
