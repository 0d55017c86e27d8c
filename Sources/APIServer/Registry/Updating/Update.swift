internal import Admission
internal import KubeDiscovery
package import KubeObject
internal import Strategies
internal import KubeSchema
internal import ServiceAllocation

/// What a write makes of the object that is there; in the storage version both. nil of what isn't there.
package typealias ObjectChange = @Sendable (_ current: JSONValue?) async throws(APIStatus) -> JSONValue

extension Registry {
  /// Replaces an object by what the client sends, in the client's version. Creates it where its kind allows
  /// that.
  package func replace(_ body: JSONValue, _ call: WriteCall) async throws(APIStatus) -> WrittenObject {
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
    return try await update(call) { current throws(APIStatus) in
      if let current { try Self.checkIdentity(new, current, scope) }
      return try track(new, live: current, call)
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
  /// would. Begins with what this replica has seen; only when that turns out to be old, or the change is
  /// refused on its account, it asks the store.
  package func update(_ call: WriteCall, _ change: ObjectChange) async throws(APIStatus) -> WrittenObject {
    let key = call.scope.key
    // A dry run ends before the transaction that would check a guess.
    var kept = call.options.isDryRun ? nil : try await keeper.guess(key)
    var isGuess = true
    if kept == nil {
      kept = try await keeper.current(key)
      isGuess = false
    }
    while true {
      do throws(APIStatus) {
        switch try await updateOnce(kept, at: key, call, change) {
        case .written(let written):
          // A change that changes nothing is never written, so no transaction has checked the guess.
          guard isGuess, written.revision == kept?.revision else { return written }
          let newest = try await keeper.current(key)
          if newest?.revision == kept?.revision { return written }
          kept = newest
        case .raced(let now): kept = now
        }
        isGuess = false
      } catch {
        // Refused because of what was only a guess: the newest decides. But a write that may have been done
        // must not be done again on top of itself.
        guard isGuess, !error.isUnknownOutcome else { throw error }
        let newest = try await keeper.current(key)
        if newest?.revision == kept?.revision { throw error }
        kept = newest
        isGuess = false
      }
    }
  }

  /// What an update that was checked asks of the store. Thousands may wait for it at once, so they hold bytes
  /// meanwhile and not the trees that these were made of.
  private enum UpdatePlan {
    case replace([UInt8])
    /// Its last finalizer is gone.
    case remove(JSONValue)
    case nothing(WrittenObject.Content)
  }

  private enum UpdateOutcome {
    case written(WrittenObject)
    case raced(KeptObject?)
  }

  private func updateOnce(
    _ kept: KeptObject?, at key: String, _ call: WriteCall, _ change: ObjectChange
  ) async throws(APIStatus) -> UpdateOutcome {
    guard let kept else {
      guard rules.allowsCreateOnUpdate, call.scope.subresource.isEmpty else { throw call.scope.notFound() }
      return try await createByUpdate(call, change)
    }
    var claim: ServiceClaim?
    do throws(APIStatus) {
      let (plan, warnings) = try await plan(kept, at: key, call, change, &claim)
      let outcome = try await write(plan, over: kept, at: key, warnings)
      if let claim {
        if case .written = outcome { await allocator?.keep(claim) } else { await allocator?.release(claim) }
      }
      return outcome
    } catch {
      if let claim, !error.isUnknownOutcome { await allocator?.release(claim) }
      throw error
    }
  }

  private func plan(
    _ kept: KeptObject, at key: String, _ call: WriteCall, _ change: ObjectChange,
    _ claim: inout ServiceClaim?
  ) async throws(APIStatus) -> (UpdatePlan, warnings: [String]) {
    let scope = call.scope
    let old = try codec.decode(kept, key: key)
    var new = try await change(old)
    let request = AdmissionRequest(
      operation: .update, scope: scope, user: call.user, isDryRun: call.options.isDryRun, old: old)
    try await environment.admission.mutate(&new, request)
    try checkRevision(&new, kept, scope)
    let context = context(call)
    rules.prepareForUpdate(&new, old, context)
    ManagedFields.keepTimes(of: old, in: &new)
    if let allocator, scope.subresource.isEmpty {
      claim = try await allocator.claim(&new, old: old, isDryRun: call.options.isDryRun)
    }
    let errors = try rules.errors(of: new, old: old, context)
    if !errors.isEmpty { throw invalid(errors, scope.name) }
    let warnings = scope.subresource.isEmpty ? rules.warnings(new, old) : []
    try await environment.admission.validate(new, request)
    if call.options.isDryRun { return (.nothing(.notStored(try codec.rehearsed(new))), warnings) }
    if DeletionPlan.isEmptied(new, kind: codec.storedAs) { return (.remove(new), warnings) }
    let bytes = try codec.encode(new)
    // What is as it was keeps its revision. kube-apiserver writes zeros that we leave out, so the same object
    // may have other bytes.
    let isSame =
      bytes == kept.bytes
      || (bytes.count != kept.bytes.count && new == old && codec.isAsGood(kept.bytes, as: bytes))
    return (isSame ? .nothing(.stored(kept)) : .replace(bytes), warnings)
  }

  /// The revision that the client read must be the one that is there; a client that names none takes what is
  /// there, where its kind allows that.
  private func checkRevision(
    _ new: inout JSONValue, _ kept: KeptObject, _ scope: ObjectScope
  ) throws(APIStatus) {
    let said = new.at("metadata", "resourceVersion")?.string ?? ""
    if said.isEmpty || said == "0" {
      guard rules.allowsUnconditionalUpdate else {
        throw invalid(
          [
            .invalid(
              FieldPath("metadata").child("resourceVersion"), 0, "must be specified for an update")
          ], scope.name)
      }
      new.set("metadata", "resourceVersion", to: .string(String(kept.revision)))
    } else if said != String(kept.revision) {
      guard Int64(said) != nil else {
        throw invalid(
          [
            .invalid(
              FieldPath("metadata").child("resourceVersion"), .string(said),
              "strconv.ParseUint: parsing \"\(said)\": invalid syntax")
          ], scope.name)
      }
      throw scope.conflict(ObjectScope.isStale)
    }
  }

  private func write(
    _ plan: UpdatePlan, over kept: KeptObject, at key: String, _ warnings: [String]
  ) async throws(APIStatus) -> UpdateOutcome {
    let content: WrittenObject.Content
    switch plan {
    case .nothing(let answer): content = answer
    case .remove(let last):
      if case .raced(let now) = try await keeper.remove(key, at: kept.revision) { return .raced(now) }
      await allocator?.release(of: last)
      content = .notStored(last)
    case .replace(let bytes):
      switch try await keeper.replace(key, bytes, over: kept.revision, ttl: ttl) {
      case .done(let revision): content = .stored(KeptObject(bytes: bytes, revision: revision))
      case .raced(let now): return .raced(now)
      }
    }
    return .written(WrittenObject(content: content, warnings: warnings))
  }

  /// An update of what isn't there, which its kind takes for a creation.
  private func createByUpdate(_ call: WriteCall, _ change: ObjectChange) async throws(APIStatus)
    -> UpdateOutcome
  {
    try await call.mayCreate?()
    var object = try await change(nil)
    let said = object.at("metadata", "resourceVersion")?.string ?? ""
    guard said.isEmpty || said == "0" else { throw call.scope.notFound() }
    object.remove("metadata", "resourceVersion")
    let body = try versioned(object, as: call.scope.served.kind)
    do {
      return .written(try await create(body, call, isTracked: true))
    } catch  where error.reason == "AlreadyExists" {
      return .raced(try await keeper.current(call.scope.key))
    }
  }
}
