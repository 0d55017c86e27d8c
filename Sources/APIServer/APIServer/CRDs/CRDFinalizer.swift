internal import Catalog
internal import CustomResources
internal import Encryption
internal import KubeAccess
internal import KubeObject
internal import KubeSchema
internal import KubeStorage
internal import Logging
internal import Registry
internal import Timing

/// Deletes the custom resources of a CRD that is being deleted, waits for their finalizers, and lets it go.
///
/// Every replica does so. Invariant: one that is late touches nothing of a successor of the same name, for it
/// deletes an object only as it was read at a time when the CRD was still there.
struct CRDFinalizer: Sendable {
  let components: ServerComponents
  /// The handler of CustomResourceDefinitions.
  let handler: ResourceHandler
  let crd: JSONValue
  let logger: Logger

  private static let finalizer = JSONValue.string(CRDStatus.cleanupFinalizer)
  /// They share the store's syncs. One at a time, each object would cost a read and a sync of its own.
  private static let concurrentDeletions = 16
  private var scope: ObjectScope { ObjectScope(handler.served, name: crd.name) }

  static func isWanted(by crd: JSONValue) -> Bool {
    crd.at("metadata", "deletionTimestamp")?.string != nil
      && crd.at("metadata", "finalizers")?.array?.contains(finalizer) == true
  }

  /// Until it is done, or the task is cancelled.
  func run() async {
    let backoff = Backoff(initial: .milliseconds(20), maximum: .seconds(2))
    var pause = backoff.initial
    while !Task.isCancelled {
      do throws(APIStatus) {
        if try await !deleteObjects() { return try await removeFinalizer() }
      } catch {
        if error.reason == "NotFound" { return }
        logger.warning(
          "failed to delete the custom resources of a CRD; retrying",
          metadata: ["name": "\(crd.name)", "error": "\(error.message)"])
      }
      try? await Task.sleep(for: pause)
      pause = backoff.delay(after: pause)
    }
  }

  /// Whether there were any. From the store itself: a CRD may have objects and no served version.
  private func deleteObjects() async throws(APIStatus) -> Bool {
    let custom = try CRD(crd)
    guard custom.isEstablished, let version = custom.version(custom.storageVersion),
      let objects = components.builder.uncached(
        custom: ServedResource(custom, version, components.context.webhooks))
    else { return false }
    var from: [UInt8]?
    while true {
      let page = try await page(of: objects.served, from: from)
      guard let last = page.last else { return from != nil }
      from = last.key + [0]
      try checkIsSame(try handler.registry.codec.decode(try await handler.registry.read(scope)))
      let failures = await withTaskGroup(of: APIStatus?.self, returning: [APIStatus].self) { group in
        for first in 0..<min(page.count, Self.concurrentDeletions) {
          let share = stride(from: first, to: page.count, by: Self.concurrentDeletions).map { page[$0] }
          group.addTask { await Self.delete(share, of: objects.served, in: objects.registry) }
        }
        return await group.reduce(into: []) { if let failure = $1 { $0.append(failure) } }
      }
      if let failure = failures.first { throw failure }
    }
  }

  /// Returns the failure at which it has stopped.
  private static func delete(_ objects: [StoredObject], of served: ServedResource, in registry: Registry)
    async
    -> APIStatus?
  {
    for object in objects {
      do throws(APIStatus) {
        var options = DeleteOptions()
        options.uid = try registry.codec.decode(object).uid
        _ = try await registry.delete(ObjectScope(served, key: object.key), options, user: .server)
      } catch {
        if !["NotFound", "Conflict"].contains(error.reason) { return error }
      }
    }
    return nil
  }

  private func page(of served: ServedResource, from: [UInt8]?) async throws(APIStatus) -> [StoredObject] {
    do throws(StoreFailure) {
      let prefix = Array(ObjectScope(served).keyPrefix.utf8)
      return try await components.context.objects.page(prefix: prefix, from: from, limit: 500, revision: 0)
        .objects
    } catch {
      throw error.readStatus
    }
  }

  private func checkIsSame(_ current: JSONValue) throws(APIStatus) {
    guard current.uid == crd.uid else { throw scope.notFound() }
  }

  private func removeFinalizer() async throws(APIStatus) {
    let call = WriteCall(scope, options: WriteOptions(), user: .server, manager: "tern")
    _ = try await handler.registry.guaranteedUpdate(call) { (current) async throws(APIStatus) -> JSONValue in
      guard var current else { throw scope.notFound() }
      try checkIsSame(current)
      let remaining = (current.at("metadata", "finalizers")?.array ?? []).filter { $0 != Self.finalizer }
      current.set("metadata", "finalizers", to: .array(remaining))
      return current
    }
  }
}
