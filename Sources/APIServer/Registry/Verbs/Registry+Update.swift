internal import Catalog
package import KubeObject
internal import KubeSchema
internal import KubeStorage

/// What a write makes of the object that is there; in the storage version both. nil of what isn't there.
package typealias ObjectChange = @Sendable (_ current: JSONValue?) async throws(APIStatus) -> JSONValue

extension Registry {
  /// Replaces an object by what the client sends, in the client's version. Creates it where its kind allows
  /// that.
  package func update(_ body: JSONValue, _ call: WriteCall) async throws(APIStatus) -> WrittenObject {
    let scope = call.scope
    let said = body.at("metadata", "name")?.string ?? ""
    if said.isEmpty {
      throw .badRequest("name must be provided")
    } else if said != scope.name {
      throw .badRequest(
        "the name of the object (\(said)) does not match the name on the URL (\(scope.name))")
    }
    var object = try stored(body, from: scope.served.kind)
    try checkNamespace(&object, scope)
    let new = object
    return try await guaranteedUpdate(call) { current async throws(APIStatus) in
      if let current { try Self.checkIdentity(new, current, scope) }
      return try await updateManagedFields(new, live: current, call)
    }
  }

  /// The client's copy names the object by its UID, if at all.
  static func checkIdentity(_ new: JSONValue, _ current: JSONValue, _ scope: ObjectScope) throws(APIStatus) {
    let meant = new.at("metadata", "uid")?.string ?? ""
    let there = current.at("metadata", "uid")?.string ?? ""
    if !meant.isEmpty, meant != there {
      throw scope.conflict(
        "Precondition failed: UID in precondition: \(meant), UID in object meta: \(there)")
    }
  }

  /// Changes an object, again and again while others change it meanwhile, and at most as often as upstream
  /// would. It starts from the cached object, and reads from the store only when that turns out to be stale or
  /// the change is rejected.
  package func guaranteedUpdate(_ call: WriteCall, _ change: ObjectChange) async throws(APIStatus)
    -> WrittenObject
  {
    let key = call.scope.key
    // A dry run ends before the transaction that would detect a stale cached read.
    var stored = call.options.isDryRun ? nil : try await storage.cached(key)
    var isCached = true
    if stored == nil {
      stored = try await storage.get(key)
      isCached = false
    }
    while true {
      do throws(APIStatus) {
        switch try await updateOnce(stored, at: key, call, change) {
        case .written(let written):
          // A change that changes nothing is never written, so no transaction has checked the cached read.
          guard isCached, written.revision == stored?.modRevision else { return written }
          let newest = try await storage.get(key)
          if newest?.modRevision == stored?.modRevision { return written }
          stored = newest
        case .conflict(let now): stored = now
        }
        isCached = false
      } catch {
        // Rejected on a cached read, which may be stale: the latest version decides. But a write that
        // may have been done must not be done again on top of itself.
        guard isCached, !error.isUnknownOutcome else { throw error }
        let newest = try await storage.get(key)
        if newest?.modRevision == stored?.modRevision { throw error }
        stored = newest
        isCached = false
      }
    }
  }

  private nonisolated(nonsending) func updateOnce(
    _ stored: StoredObject?, at key: String, _ call: WriteCall, _ change: ObjectChange
  ) async throws(APIStatus) -> WriteAttempt {
    if let stored { return try await write(call, at: key, over: stored, change) }
    guard strategy.allowsCreateOnUpdate, call.scope.subresource.isEmpty else { throw call.scope.notFound() }
    return try await createByUpdate(call, change)
  }

  /// An update of what isn't there, which its kind takes for a creation.
  private func createByUpdate(_ call: WriteCall, _ change: ObjectChange) async throws(APIStatus)
    -> WriteAttempt
  {
    try await call.mayCreate?()
    var object = try await change(nil)
    let said = object.at("metadata", "resourceVersion")?.string ?? ""
    guard said.isEmpty || said == "0" else { throw call.scope.notFound() }
    object.remove("metadata", "resourceVersion")
    let body = try versioned(object, as: call.scope.served.kind)
    do {
      return .written(try await create(body, call, hasManagedFields: true))
    } catch  where error.isSame(as: .alreadyExists(call.scope.resource, call.scope.name)) {
      return .conflict(try await storage.get(call.scope.key))
    }
  }
}
