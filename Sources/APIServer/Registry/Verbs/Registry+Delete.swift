internal import Admission
package import Catalog
package import KubeAccess
package import KubeObject
internal import KubeSchema
internal import KubeStorage
internal import ServiceAllocation

/// The result of a deletion.
package struct DeletedObject: Sendable {
  /// The object's last state in the storage version, or nil if it could not be decoded.
  package var object: JSONValue?
  /// False while it waits for its grace period or its finalizers.
  package var isGone: Bool
  package var warnings: [String] = []
}

extension Registry {
  /// - isAdmitted: admission has seen the request as an Eviction.
  package func delete(
    _ scope: ObjectScope, _ options: DeleteOptions, user: UserInfo, isAdmitted: Bool = false
  ) async throws(APIStatus) -> DeletedObject {
    let key = scope.key
    guard var stored = try await storage.get(key) else { throw scope.notFound() }
    while true {
      try await RequestWork.offload(ifLarge: stored.value.count)
      try RequestWork.checkNotEnded()
      let object: JSONValue
      do {
        object = try codec.decode(stored, key: key)
      } catch {
        return try await removeUnreadable(stored, scope, options, why: error)
      }
      let plan: DeletionPlan
      do {
        plan = try DeletionPlan.make(object, options, kind: codec.storedAs, now: environment.now())
      } catch {
        throw scope.conflict(error.message)
      }
      if !isAdmitted {
        var request = AdmissionRequest(
          operation: .delete, scope: scope, user: user, isDryRun: options.isDryRun, old: object,
          isNamedByPath: true)
        if case .isGoing = plan { request.isRepeatedDeletion = true }
        try await admit(deletion: request, DeletionPlan.completed(options, for: object, kind: codec.storedAs))
      }
      let step = try await carryOut(plan, object, stored, key, options)
      switch step {
      case .done(let deleted):
        if configuresAdmission {
          await awaitAdmission(at: deleted.object.flatMap { Int64($0.resourceVersion) })
        }
        return deleted
      case .conflict(let now):
        guard let now else { throw scope.notFound() }
        stored = now
      }
    }
  }

  private func admit(deletion: AdmissionRequest, _ options: DeleteOptions) async throws(APIStatus) {
    var request = deletion
    request.isServersOwn = request.user == .server
    request.options = options
    request.converter = self
    var nothing = JSONValue.null
    try await environment.admission.mutate(&nothing, request)
    try await environment.admission.validate(nil, request)
  }

  private enum DeletionStep {
    case done(DeletedObject)
    case conflict(StoredObject?)
  }

  private func carryOut(
    _ plan: DeletionPlan, _ object: JSONValue, _ stored: StoredObject, _ key: String, _ options: DeleteOptions
  ) async throws(APIStatus) -> DeletionStep {
    switch plan {
    case .isGoing: return .done(DeletedObject(object: object, isGone: false))
    case .mark(var marked):
      if options.isDryRun { return .done(DeletedObject(object: marked, isGone: false)) }
      let bytes = try codec.encode(marked)
      if bytes == stored.value { return .done(DeletedObject(object: object, isGone: false)) }
      switch try await transact(bytes, at: key, over: stored.modRevision, fence: options.fence) {
      case .done(let revision):
        marked.set("metadata", "resourceVersion", to: .string(String(revision)))
        return .done(DeletedObject(object: marked, isGone: false))
      case .conflict(let now): return .conflict(now)
      }
    case .markAndRemove(var marked):
      if options.isDryRun { return .done(DeletedObject(object: marked, isGone: true)) }
      let bytes = try codec.encode(marked)
      switch try await transact(bytes, at: key, over: stored.modRevision, fence: options.fence) {
      case .done(let revision):
        let last = try await remove(marked.uid, at: key, over: revision, fence: options.fence)
        marked.set("metadata", "resourceVersion", to: .string(String(last)))
        return .done(DeletedObject(object: marked, isGone: true))
      case .conflict(let now): return .conflict(now)
      }
    case .remove:
      var last = object
      if options.isDryRun { return .done(DeletedObject(object: last, isGone: true)) }
      switch try await transact(nil, at: key, over: stored.modRevision, fence: options.fence) {
      case .done(let revision):
        await allocator?.release(of: object)
        last.set("metadata", "resourceVersion", to: .string(String(revision)))
        return .done(DeletedObject(object: last, isGone: true))
      case .conflict(let now): return .conflict(now)
      }
    }
  }

  /// Removes an object that has just been marked, and returns the last revision that is known of it. It can gain no
  /// finalizer or grace period, but another request may have removed it, and a new object may have its name.
  private func remove(_ uid: String, at key: String, over marked: Int64, fence: WriteFence?)
    async throws(APIStatus) -> Int64
  {
    var revision = marked
    while true {
      switch try await transact(nil, at: key, over: revision, fence: fence) {
      case .done(let removed): return removed
      case .conflict(let now):
        guard let now, try codec.decode(now, key: key).uid == uid else { return revision }
        revision = now.modRevision
      }
    }
  }

  /// Deletes an object that cannot be decoded. That skips its finalizers, so the client must opt in
  /// (KEP-3926). The refusal says how to do that, because kubectl has no flag for it.
  private func removeUnreadable(
    _ stored: StoredObject, _ scope: ObjectScope, _ options: DeleteOptions, why: APIStatus
  ) async throws(APIStatus) -> DeletedObject {
    guard options.ignoresUnreadable else {
      let kind = scope.served.kind
      let path =
        (kind.group.isEmpty ? "/api/" : "/apis/") + kind.apiVersion
        + (scope.namespace.isEmpty ? "" : "/namespaces/\(scope.namespace)")
        + "/\(scope.resource.resource)/\(scope.name)"
      throw APIStatus(
        code: why.code, reason: why.reason,
        message: why.message + "; to delete it and skip its finalizers, send the option "
          + #"{"ignoreStoreReadErrorWithClusterBreakingPotential":true} to: kubectl delete -f - --raw "#
          + path,
        details: why.details)
    }
    if options.isDryRun { return DeletedObject(object: nil, isGone: true) }
    switch try await transact(nil, at: scope.key, over: stored.modRevision, fence: options.fence) {
    case .done: return DeletedObject(object: nil, isGone: true)
    case .conflict: throw scope.conflict(ObjectScope.isStale)
    }
  }
}
