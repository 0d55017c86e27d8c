internal import Catalog
internal import KubeAccess
internal import KubeObject
internal import KubeSchema
internal import Registry
internal import Synchronization

/// A small controller in the API server: it updates the objects of a resource for as long as they are pending.
///
/// Every API server runs it. Its updates are conditional, so the first one counts and the others find nothing to do.
final class PendingObjects: Sendable {
  private let resource: GroupResource
  private let subresource: String
  private let isPending: @Sendable (JSONValue) -> Bool
  private let keys = Mutex<Set<ObjectKey>>([])
  private let wakeUps = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))

  init(
    _ resource: GroupResource, subresource: String = "", isPending: @escaping @Sendable (JSONValue) -> Bool
  ) {
    self.resource = resource
    self.subresource = subresource
    self.isPending = isPending
  }

  /// Takes in a change that an informer reports.
  func observe(namespace: String, name: String, _ object: JSONValue?) {
    let key = ObjectKey(namespace: namespace, name: name)
    guard let object, isPending(object) else { return keys.withLock { _ = $0.remove(key) } }
    keys.withLock { _ = $0.insert(key) }
    wakeUps.continuation.yield()
  }

  /// Runs until the task is cancelled. What is still pending after `update`, or fails, is tried again every second.
  /// - isEnabled: is asked before each round.
  func run(
    _ handlers: HandlerTable, isEnabled: @Sendable () async -> Bool = { true },
    update: @Sendable (JSONValue) async throws(APIStatus) -> JSONValue
  ) async {
    guard let handler = handlers.current.handler(resource) else { return }
    var retry: Task<Void, any Error>?
    defer { retry?.cancel() }
    for await _ in wakeUps.stream {
      let pending = keys.withLock { $0 }
      guard !pending.isEmpty else { continue }
      for key in await isEnabled() ? pending.sorted() : [] {
        let scope = ObjectScope(
          handler.served, subresource: subresource, namespace: key.namespace, name: key.name)
        let call = WriteCall(scope, options: WriteOptions(), user: .server, manager: "tern")
        _ = try? await handler.registry.guaranteedUpdate(call) {
          (current) async throws(APIStatus) -> JSONValue in
          guard let current else { throw scope.notFound() }
          return isPending(current) ? try await update(current) : current
        }
      }
      retry?.cancel()
      retry = Task { [continuation = wakeUps.continuation] in
        try await Task.sleep(for: .seconds(1))
        continuation.yield()
      }
    }
  }
}
