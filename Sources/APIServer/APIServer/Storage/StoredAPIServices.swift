internal import Aggregation
internal import Catalog
internal import KubeAccess
internal import KubeObject
internal import KubeSchema
internal import KubeStorage
internal import Registry
internal import WatchCache

/// Writes APIServices through their registry.
struct StoredAPIServices: APIServiceStore {
  static let resource = GroupVersionResource(
    group: "apiregistration.k8s.io", version: "v1", resource: "apiservices")

  let handlers: HandlerTable

  func create(_ object: JSONValue) async throws(APIStatus) {
    try await SystemWriter(handlers: handlers).create(Self.resource, object)
  }

  func update(
    _ name: String, subresource: String, _ change: @escaping @Sendable (JSONValue) -> JSONValue
  ) async throws(APIStatus) {
    guard let handler = handlers.current[Self.resource] else { throw .noSuchPath }
    let scope = ObjectScope(handler.served, subresource: subresource, name: name)
    let call = WriteCall(scope, options: WriteOptions(), user: .server, manager: "tern")
    _ = try await handler.registry.guaranteedUpdate(call) { current throws(APIStatus) in
      guard let current else { throw scope.notFound() }
      return change(current)
    }
  }

  func delete(_ name: String, uid: String) async throws(APIStatus) {
    guard let handler = handlers.current[Self.resource] else { throw .noSuchPath }
    var options = DeleteOptions()
    options.uid = uid
    _ = try await handler.registry.delete(ObjectScope(handler.served, name: name), options, user: .server)
  }

  func hasCRD(group: String, version: String) async throws(APIStatus) -> Bool {
    guard let handler = handlers.current.handler(CRDController.resource) else { return false }
    let scope = CacheScope(prefix: Array(ObjectScope(handler.served).keyPrefix.utf8))
    let items: [CachedObject]
    do throws(CacheFailure) {
      items = try await handler.cache.list(ListRequest(scope: scope, version: .consistent)).items
    } catch {
      throw error.status
    }
    // CRDs are large, and their names end with their group.
    let suffix = Array(".\(group)".utf8)
    return items.contains { item in
      guard item.key.suffix(suffix.count).elementsEqual(suffix),
        let spec = (try? handler.registry.codec.decode(item.stored))?["spec"]
      else { return false }
      return spec.string(at: "group") == group
        && spec.array(at: "versions").contains { $0.string(at: "name") == version && $0.bool(at: "served") }
    }
  }
}
