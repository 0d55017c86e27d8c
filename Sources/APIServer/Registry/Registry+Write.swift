internal import Admission
internal import Catalog
internal import KubeAccess
internal import KubeObject
internal import KubePatch
internal import KubeSchema
internal import KubeStorage
internal import ServiceAllocation
internal import Strategies
internal import ValidationCore

/// The result of one attempt to write an object.
enum WriteAttempt {
  case written(WrittenObject)
  /// Another write came first. The value is what the store has now, if anything.
  case conflict(StoredObject?)
}

/// The write path that creation and update share, and so every patch and subresource.
extension Registry {
  /// A write that has passed every check. Thousands may wait for the store at once, so the usual case holds the
  /// encoded bytes and not the trees that they were made from.
  private struct PreparedWrite {
    enum Action {
      case put([UInt8])
      /// The update removed the last finalizer of an object that is being deleted.
      case delete(JSONValue, at: Int64)
      case unchanged(StoredObject)
      case dryRun(JSONValue)
    }

    let action: Action
    let warnings: [String]

    /// Whether the invariants of `Registry` allow it.
    func isAllowed(over stored: StoredObject?, isDryRun: Bool) -> Bool {
      switch action {
      case .dryRun: isDryRun
      case .put: !isDryRun
      case .delete(_, let revision): !isDryRun && revision == stored?.modRevision
      case .unchanged(let same): !isDryRun && same.modRevision == stored?.modRevision
      }
    }
  }

  /// Makes one attempt to write what `change` returns: a creation if `stored` is nil, and otherwise an update
  /// that is conditional on the revision of `stored`.
  nonisolated(nonsending) func write(
    _ call: WriteCall, at key: String, over stored: StoredObject?, _ change: ObjectChange
  ) async throws(APIStatus) -> WriteAttempt {
    if isCostlyToValidate { await RequestWork.offload() }
    if stored?.value.count ?? 0 > RequestWork.inlineBytes { await RequestWork.offload(for: .size) }
    try RequestWork.checkNotEnded()
    var claim: ServiceClaim?
    do throws(APIStatus) {
      let prepared = try await prepare(change, of: stored, at: key, call, &claim)
      assert(
        prepared.isAllowed(over: stored, isDryRun: call.options.isDryRun),
        "the write differs from its request")
      let attempt = try await commit(prepared, at: key, over: stored, fence: call.options.fence)
      if let claim { await finish(claim, after: attempt) }
      if configuresAdmission, case .written(let written) = attempt {
        await awaitAdmission(at: written.revision)
      }
      return attempt
    } catch {
      // A write with an unknown outcome may have been stored, so its claim is left to the periodic repair.
      if let claim, !error.isUnknownOutcome { await finish(claim, after: nil) }
      throw error
    }
  }

  /// Keeps the addresses and ports that a write claimed if it succeeded, and releases them otherwise.
  private func finish(_ claim: ServiceClaim, after attempt: WriteAttempt?) async {
    if case .written? = attempt { await allocator?.keep(claim) } else { await allocator?.release(claim) }
  }

  /// Owns the decoded trees, so that they are freed before the store is awaited.
  private nonisolated(nonsending) func prepare(
    _ change: ObjectChange, of stored: StoredObject?, at key: String, _ call: WriteCall,
    _ claim: inout ServiceClaim?
  ) async throws(APIStatus) -> PreparedWrite {
    var old: (object: JSONValue, stored: StoredObject)?
    if let stored {
      old = (
        codec.hasWebhook ? try await codec.load(stored, key: key) : try codec.decode(stored, key: key), stored
      )
    }
    var new = try await change(old?.object)
    return try await prepareWrite(new: &new, old: old, call, &claim)
  }

  /// Runs the steps of a write in kube-apiserver's order: mutate, prepare, allocate, validate, admit, encode.
  /// - old: nil for a creation.
  /// - claim: set as soon as addresses or ports are allocated, even if a later step throws.
  private nonisolated(nonsending) func prepareWrite(
    new: inout JSONValue, old: (object: JSONValue, stored: StoredObject)?, _ call: WriteCall,
    _ claim: inout ServiceClaim?
  ) async throws(APIStatus) -> PreparedWrite {
    let scope = call.scope
    let isDryRun = call.options.isDryRun
    let request = admissionRequest(call, old: old?.object)
    // A creation has been mutated before it got its name.
    if old != nil, !call.isAdmitted { try await environment.admission.mutate(&new, request) }
    // Preparation removes what these warn of.
    var warnings = Preparation.warnings(new)

    var context = context(call)
    if let old {
      try checkRevision(&new, old.stored, scope)
      strategy.prepareForUpdate(&new, old.object, context)
      ManagedFields.keepTimes(of: old.object, in: &new)
    } else {
      context.generateUID = environment.makeUID()
      strategy.prepareForCreate(&new, context)
    }

    if let allocator, scope.subresource.isEmpty {
      claim = try await allocator.claim(&new, old: old?.object, isDryRun: isDryRun)
    }

    let errors: [FieldError]
    if let old {
      errors = try strategy.errors(of: new, old: old.object, context)
    } else {
      errors = try strategy.errors(ofNew: new, isNamespaced: scope.served.isNamespaced, context)
    }
    if !errors.isEmpty { throw invalid(errors, scope.name) }
    if scope.subresource.isEmpty { warnings += strategy.warnings(new, old?.object) }
    if !request.isServersOwn { warnings = RequestNotes.take(warnings) }

    try RequestWork.checkNotEnded()
    if !call.isAdmitted { try await environment.admission.validate(new, request) }

    if isDryRun { return PreparedWrite(action: .dryRun(new), warnings: warnings) }
    // Upstream leaves this to its storage, so admission, validation and dry runs come first.
    if old == nil, let version = UInt64(new.string(at: "metadata", "resourceVersion")), version != 0 {
      throw .internalError("resourceVersion should not be set on objects to be created")
    }
    if let old, DeletionPlan.isEmptied(new, kind: codec.storedAs) {
      return PreparedWrite(action: .delete(new, at: old.stored.modRevision), warnings: warnings)
    }
    let bytes = codec.hasWebhook ? try await codec.encodeForStorage(new) : try codec.encode(new)
    // An unchanged object keeps its revision. kube-apiserver writes zeros that we leave out, so the same object
    // may have different bytes.
    if let (object, stored) = old,
      bytes == stored.value
        || (bytes.count != stored.value.count && new == object && codec.isAsGood(stored.value, as: bytes))
    {
      return PreparedWrite(action: .unchanged(stored), warnings: warnings)
    }
    return PreparedWrite(action: .put(bytes), warnings: warnings)
  }

  /// Throws 409 unless the client names the stored revision. If it names none, and the kind allows unconditional
  /// updates, the stored revision is filled in.
  private func checkRevision(
    _ new: inout JSONValue, _ stored: StoredObject, _ scope: ObjectScope
  ) throws(APIStatus) {
    let said = new.at("metadata", "resourceVersion")?.string ?? ""
    if said.isEmpty || said == "0" {
      guard strategy.allowsUnconditionalUpdate else {
        throw invalid(
          [
            .invalid(
              FieldPath("metadata").child("resourceVersion"), 0, "must be specified for an update")
          ], scope.name)
      }
      new.set("metadata", "resourceVersion", to: .string(String(stored.modRevision)))
    } else if said != String(stored.modRevision) {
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

  private nonisolated(nonsending) func commit(
    _ prepared: PreparedWrite, at key: String, over stored: StoredObject?, fence: WriteFence?
  ) async throws(APIStatus) -> WriteAttempt {
    let content: WrittenObject.Content
    switch prepared.action {
    case .unchanged(let stored):
      // Encryption keys are rotated by updates that change nothing.
      if try await storage.isStale(key) {
        let rewrite = PreparedWrite(action: .put(stored.value), warnings: prepared.warnings)
        return try await commit(rewrite, at: key, over: stored, fence: fence)
      }
      content = .stored(stored)
    case .dryRun(let object):
      // No transaction will report that the name is taken.
      if stored == nil, let existing = try await storage.get(key) { return .conflict(existing) }
      content = .notStored(try await codec.roundTripped(object))
    case .delete(let last, let revision):
      if case .conflict(let current) = try await transact(nil, at: key, over: revision, fence: fence) {
        return .conflict(current)
      }
      await allocator?.release(of: last)
      content = .notStored(last)
    case .put(let bytes):
      switch try await transact(bytes, at: key, over: stored?.modRevision ?? 0, fence: fence) {
      case .conflict(let current): return .conflict(current)
      case .done(let revision):
        content = .stored(
          StoredObject(
            key: stored?.key ?? Array(key.utf8), value: bytes, modRevision: revision,
            createRevision: stored?.createRevision ?? revision))
      }
    }
    return .written(WrittenObject(content: content, isNew: stored == nil, warnings: prepared.warnings))
  }
}
