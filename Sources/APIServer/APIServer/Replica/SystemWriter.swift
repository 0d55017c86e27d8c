internal import KubeAccess
internal import KubeDiscovery
internal import KubeObject
internal import KubeSchema

/// Writes the objects that the server itself needs, by the way that all objects take.
struct SystemWriter: Sendable {
  let endpoints: EndpointTable

  /// Unless it is there already.
  func create(_ resource: GroupVersionResource, _ object: JSONValue) async throws(APIStatus) {
    let (endpoint, call) = try target(resource, object)
    // A service that is there holds its address, so that trying would end at that.
    if try await endpoint.registry.keeper.current(call.scope.key) != nil { return }
    var object = object
    try BodyCheck.complete(&object, served: endpoint.served)
    do throws(APIStatus) {
      _ = try await endpoint.registry.create(object, call)
    } catch  where error.reason == "AlreadyExists" {
      return
    }
  }

  /// What `change` makes of the object that is there, or of none; nil leaves it.
  /// - trustsCache: an object that is as it should be in this replica's copy isn't looked up in the store.
  func put(
    _ resource: GroupVersionResource, namespace: String = "", name: String, trustsCache: Bool = false,
    _ change: @Sendable (JSONValue?) throws(APIStatus) -> JSONValue?
  ) async throws(APIStatus) {
    var isGuess = trustsCache
    while true {
      let (endpoint, call) = try target(
        resource, ["metadata": ["namespace": .string(namespace), "name": .string(name)]])
      let key = call.scope.key
      let keeper = endpoint.registry.keeper
      let kept = isGuess ? try await keeper.guess(key) : try await keeper.current(key)
      let existing = try kept.map { (kept) throws(APIStatus) in
        try endpoint.registry.versioned(
          try endpoint.registry.codec.decode(kept, key: key), as: endpoint.served.kind)
      }
      guard let new = try change(existing) else { return }
      if isGuess {
        isGuess = false
        continue
      }
      guard existing != nil else { return try await create(resource, new) }
      do throws(APIStatus) {
        var new = new
        try BodyCheck.complete(&new, served: endpoint.served)
        _ = try await endpoint.registry.replace(new, call)
        return
      } catch  where error.reason == "Conflict" {
        continue
      }
    }
  }

  func delete(_ resource: GroupVersionResource, namespace: String = "", name: String) async throws(APIStatus)
  {
    let (endpoint, call) = try target(
      resource, ["metadata": ["namespace": .string(namespace), "name": .string(name)]])
    do throws(APIStatus) {
      _ = try await endpoint.registry.delete(call.scope, DeleteOptions(), user: .server)
    } catch  where error.reason == "NotFound" {
      return
    }
  }

  private func target(
    _ resource: GroupVersionResource, _ object: JSONValue
  ) throws(APIStatus) -> (ResourceEndpoint, WriteCall) {
    guard let endpoint = endpoints.current[resource] else { throw .noSuchPath }
    let scope = ObjectScope(endpoint.served, namespace: object.namespace, name: object.name)
    return (endpoint, WriteCall(scope, options: WriteOptions(), user: .server, manager: "tern"))
  }
}
