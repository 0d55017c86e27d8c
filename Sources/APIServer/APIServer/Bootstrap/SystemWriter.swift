internal import Catalog
internal import KubeAccess
internal import KubeObject
internal import KubeSchema
internal import Registry
internal import ServiceAllocation
internal import Timing

/// Writes the objects that the server itself needs, by the way that all objects take.
struct SystemWriter: Sendable {
  private static let concurrentWrites = 64
  private static let backoff = Backoff(initial: .milliseconds(10), maximum: .seconds(1))

  let handlers: HandlerTable

  /// Unless it is there already.
  /// - trustsCache: an object that is in this server's cache is not looked up in the store.
  func create(
    _ resource: GroupVersionResource, _ object: JSONValue, trustsCache: Bool = false
  ) async throws(APIStatus) {
    let (handler, call) = try target(resource, object)
    let (storage, key) = (handler.registry.storage, call.scope.key)
    if trustsCache, try await storage.cached(key) != nil { return }
    // A service that is there holds its address, so that trying would end at that.
    if try await storage.get(key) != nil { return }
    do throws(APIStatus) {
      try await createMissing(resource, object)
    } catch  where StoredServiceAllocator.isTakenAddress(error) {
      // Another server may be about to store the same Service, and already hold its address.
      for attempt in 1...24 {
        if try await storage.get(key) != nil { return }
        guard (try? await Task.sleep(for: Self.backoff.delay(afterFailures: attempt))) != nil else { break }
      }
      throw error
    }
  }

  private func createMissing(_ resource: GroupVersionResource, _ object: JSONValue) async throws(APIStatus) {
    let (handler, call) = try target(resource, object)
    var object = object
    try BodyCheck.complete(&object, served: handler.served)
    do throws(APIStatus) {
      _ = try await handler.registry.create(object, call)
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
    var isCached = trustsCache
    while true {
      let (handler, call) = try target(
        resource, ["metadata": ["namespace": .string(namespace), "name": .string(name)]])
      let key = call.scope.key
      let storage = handler.registry.storage
      let stored = isCached ? try await storage.cached(key) : try await storage.get(key)
      let existing = try stored.map { (stored) throws(APIStatus) in
        try handler.registry.versioned(
          try handler.registry.codec.decode(stored, key: key), as: handler.served.kind)
      }
      guard let new = try change(existing) else { return }
      if isCached {
        isCached = false
        continue
      }
      guard existing != nil else { return try await createMissing(resource, new) }
      do throws(APIStatus) {
        return try await update(resource, new)
      } catch  where error.reason == "Conflict" {
        continue
      }
    }
  }

  /// Throws 409 unless the stored object has the resource version that `object` names.
  func update(_ resource: GroupVersionResource, _ object: JSONValue) async throws(APIStatus) {
    let (handler, call) = try target(resource, object)
    var object = object
    try BodyCheck.complete(&object, served: handler.served)
    _ = try await handler.registry.update(object, call)
  }

  func delete(_ resource: GroupVersionResource, namespace: String = "", name: String) async throws(APIStatus)
  {
    let (handler, call) = try target(
      resource, ["metadata": ["namespace": .string(namespace), "name": .string(name)]])
    do throws(APIStatus) {
      _ = try await handler.registry.delete(call.scope, DeleteOptions(), user: .server)
    } catch  where error.reason == "NotFound" {
      return
    }
  }

  /// Writes several objects at a time, so that they share the store's round trips. None begins after a failure.
  static func concurrently<Item: Sendable>(
    _ items: [Item], _ write: @escaping @Sendable (Item) async throws(APIStatus) -> Void
  ) async throws(APIStatus) {
    @Sendable func attempt(_ item: Item) async -> APIStatus? {
      do throws(APIStatus) {
        try await write(item)
        return nil
      } catch {
        return error
      }
    }
    let failure = await withTaskGroup(of: APIStatus?.self) { group in
      var failure: APIStatus?
      var left = items.dropFirst(concurrentWrites)
      for item in items.prefix(concurrentWrites) { group.addTask { await attempt(item) } }
      while let result = await group.next() {
        failure = failure ?? result
        guard failure == nil, let next = left.popFirst() else { continue }
        group.addTask { await attempt(next) }
      }
      return failure
    }
    if let failure { throw failure }
  }

  private func target(
    _ resource: GroupVersionResource, _ object: JSONValue
  ) throws(APIStatus) -> (ResourceHandler, WriteCall) {
    guard let handler = handlers.current[resource] else { throw .noSuchPath }
    let scope = ObjectScope(handler.served, namespace: object.namespace, name: object.name)
    return (handler, WriteCall(scope, options: WriteOptions(), user: .server, manager: "tern"))
  }
}
