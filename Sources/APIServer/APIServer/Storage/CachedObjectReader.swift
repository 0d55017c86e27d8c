internal import Catalog
internal import KubeAccess
internal import KubeObject
internal import KubeSchema
internal import KubeStorage
internal import Registry
internal import WatchCache

/// Other objects, as decisions need them, from the caches and the store of this replica.
struct CachedObjectReader: ObjectReader {
  private let handlers: HandlerTable

  init(_ handlers: HandlerTable) { self.handlers = handlers }

  func object(
    _ resource: GroupResource, namespace: String, name: String, isNewest: Bool
  ) async throws(APIStatus) -> JSONValue? {
    guard let handler = handlers.current.handler(resource) else { return nil }
    let key = ObjectScope(handler.served, namespace: namespace, name: name).key
    let codec = handler.registry.codec
    if isNewest {
      return try await handler.registry.storage.get(key).map { stored throws(APIStatus) in
        try codec.decode(stored, key: key)
      }
    }
    do throws(CacheFailure) {
      guard let found = try await handler.cache.get(Array(key.utf8), version: .any).object else {
        return nil
      }
      return try? codec.decode(StoredObject(found), key: key)
    } catch {
      throw error.status
    }
  }

  func objects(_ resource: GroupResource, namespace: String) async throws(APIStatus) -> [JSONValue] {
    try await objects(resource, namespace: namespace, isNewest: false)
  }

  /// Returns those whose names begin with `namePrefix`.
  func objects(
    _ resource: GroupResource, namespace: String, isNewest: Bool, namePrefix: String = ""
  ) async throws(APIStatus) -> [JSONValue] {
    guard let handler = handlers.current.handler(resource) else { return [] }
    let scope = ObjectScope(handler.served, namespace: namespace)
    let codec = handler.registry.codec
    do throws(CacheFailure) {
      let request = ListRequest(
        scope: CacheScope(prefix: Array(scope.keyPrefix.utf8)), version: isNewest ? .consistent : .any)
      let prefix = Array((scope.keyPrefix + namePrefix).utf8)
      return try await handler.cache.list(request).items.filter { $0.key.starts(with: prefix) }
        .compactMap { try? codec.decode(StoredObject($0)) }
    } catch {
      throw error.status
    }
  }
}
