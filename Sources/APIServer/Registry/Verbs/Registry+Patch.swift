internal import Catalog
internal import CustomResources
internal import KubeAccess
package import KubeObject
internal import KubePatch
internal import KubeSchema
internal import ValidationCore

/// A change of parts of an object, as its media type says.
package struct PatchBody: Sendable {
  package enum Format: String, Sendable {
    /// RFC 6902.
    case json = "application/json-patch+json"
    /// RFC 7386.
    case merge = "application/merge-patch+json"
    case strategic = "application/strategic-merge-patch+json"
    /// Server-side apply (KEP-555), as YAML, of which JSON is a part.
    case apply = "application/apply-patch+yaml"
  }

  package var format: Format
  /// The parsed body.
  package var value: JSONValue
  package var findings: ParseFindings

  package init(format: Format, value: JSONValue, findings: ParseFindings = ParseFindings()) {
    self.format = format
    self.value = value
    self.findings = findings
    self.findings.sortsUnknownFields = true
  }
}

extension Registry {
  /// How often upstream begins a patch anew when others change the object meanwhile.
  private static let maxTries = 5

  package func patch(_ patch: PatchBody, _ call: WriteCall) async throws(APIStatus) -> WrittenObject {
    if patch.format == .apply { return try await apply(patch, call) }
    // Each copy can double the object.
    if patch.format == .json, patch.value.array?.contains(where: { $0["op"] == "copy" }) == true {
      await RequestWork.offload(for: .size)
    }
    let findings = PatchFindings()
    let tries = PatchTries()
    var written = try await guaranteedUpdate(call) { (current) async throws(APIStatus) -> JSONValue in
      guard let current else { throw call.scope.notFound() }
      if tries.next() > Self.maxTries, Self.namesRevision(patch) {
        throw call.scope.conflict(ObjectScope.isStale)
      }
      let live = try versioned(current, as: call.scope.served.kind)
      var patched = try Self.patched(live, patch, call)
      try findings.note(of: patch) { () throws(APIStatus) in
        // Upstream ignores `kind` and `apiVersion` in the result of a strategic merge.
        if patch.format != .strategic { try BodyCheck.checkKind(patched, expected: call.scope.served.kind) }
        return try BodyCheck.read(
          &patched, served: call.scope.served, call.options, parsed: patch.findings)
      }
      if patched.name.isEmpty { throw .badRequest("name must be provided") }
      try Self.checkName(patched, call.scope)
      try BodyCheck.complete(&patched, served: call.scope.served)
      var new = try stored(patched, from: call.scope.served.kind)
      try checkNamespace(&new, call.scope)
      return try await updateManagedFields(new, live: current, call)
    }
    written.warnings = findings.messages + written.warnings
    return written
  }

  /// Server-side apply: the fields that the manager names become its own; an object that isn't there is
  /// created.
  private func apply(_ patch: PatchBody, _ call: WriteCall) async throws(APIStatus) -> WrittenObject {
    let scope = call.scope
    var intent = try Self.configuration(of: patch, call)
    let warnings = call.options.fieldValidation == .warn ? patch.findings.yamlKeys : []
    try Self.checkName(intent, scope)
    // The request was authorized for the name in its path, so `generateName` must not choose another.
    intent.set("metadata", "name", to: .string(scope.name))
    let applied = intent
    let change: ObjectChange = { [self] (current) async throws(APIStatus) -> JSONValue in
      var result = try await merge(applied, into: current, call)
      if let custom = scope.served.custom {
        // As in Kubernetes, unknown fields are pruned silently here, and a null that is not allowed is invalid.
        _ = try custom.prune(&result, keepsNulls: true)
      } else {
        _ = try BodyCheck.read(&result, served: scope.served, call.options)
      }
      try BodyCheck.complete(&result, served: scope.served)
      var new = try stored(result, from: scope.served.kind)
      try checkNamespace(&new, scope)
      if let current { try Self.checkIdentity(new, current, scope) }
      return new
    }
    var written = try await updateOrCreate(call, uid: applied.uid, change)
    written.warnings = warnings + written.warnings
    return written
  }

  /// The applied configuration of a patch, checked against the resource's types.
  private static func configuration(of patch: PatchBody, _ call: WriteCall) throws(APIStatus) -> JSONValue {
    let served = call.scope.served
    var intent = patch.value
    guard let kind = GroupVersionKind(of: intent) else {
      throw .badRequest("invalid object type: apiVersion and kind must be set in an apply patch")
    }
    guard kind == served.kind else {
      throw .badRequest(
        "incorrect version specified in apply patch. Specified patch version: \(kind.apiVersion), "
          + "expected: \(served.kind.apiVersion)")
    }
    if intent.at("metadata", "managedFields")?.array?.isEmpty == false {
      throw .badRequest("metadata.managedFields must be nil")
    }
    // No manager can own an unknown field, so one is refused whatever `fieldValidation` says.
    if let failure = ApplyTypeCheck.failure(in: intent, served.mergeSchema) {
      let name = shortened("\(intent.namespace)/\(intent.name)")
      throw .badRequest("failed to create typed patch object (\(name); \(kind)): \(failure)")
    }
    if call.options.fieldValidation == .strict, let error = patch.findings.yamlError {
      throw .badRequest("error strict decoding YAML: error converting YAML to JSON: \(error)")
    }
    // Only the result is pruned: the manager owns what it applied, even where that is not stored.
    if let custom = served.custom {
      var pruned = intent
      _ = try custom.prune(&pruned)
    } else {
      try SchemaCheck.read(applied: &intent, as: served.kind)
    }
    return intent
  }

  private func updateOrCreate(
    _ call: WriteCall, uid: String, _ change: @escaping ObjectChange
  ) async throws(APIStatus) -> WrittenObject {
    let scope = call.scope
    while true {
      do throws(APIStatus) {
        return try await guaranteedUpdate(call, change)
      } catch  where error.isSame(as: scope.notFound()) && scope.subresource.isEmpty {
        if !uid.isEmpty {
          throw scope.conflict(
            "uid mismatch: the provided object specified uid \(uid), and no existing object was found")
        }
        try await call.mayCreate?()
        let new = try versioned(try await change(nil), as: scope.served.kind)
        do {
          return try await create(new, call, hasManagedFields: true)
        } catch  where error.isSame(as: .alreadyExists(scope.resource, scope.name)) {
          continue
        }
      }
    }
  }

  private static func patched(
    _ live: JSONValue, _ patch: PatchBody, _ call: WriteCall
  ) throws(APIStatus) -> JSONValue {
    do {
      switch patch.format {
      case .json: return try JSONPatch.apply(patch.value, to: live)
      case .merge: return try MergePatch.apply(patch.value, to: live)
      case .strategic:
        guard case .builtIn(let type) = call.scope.served.shape else {
          throw APIStatus.unsupportedMediaType(
            "the body of the request was in an unknown format - accepted media types include: "
              + "application/json-patch+json, application/merge-patch+json, application/apply-patch+yaml")
        }
        return try StrategicMergePatch.apply(patch.value, to: live, type: type)
      case .apply: return live
      }
    } catch let error as APIStatus {
      throw error
    } catch let error as PatchError {
      throw error.status(call.scope.resource, call.scope.name)
    } catch {
      throw .badRequest("\(error)")
    }
  }

  private static func checkName(_ object: JSONValue, _ scope: ObjectScope) throws(APIStatus) {
    let said = object.at("metadata", "name")?.string ?? ""
    guard said.isEmpty || said == scope.name else {
      throw .badRequest(
        "the name of the object (\(said)) does not match the name on the URL (\(scope.name))")
    }
  }

  /// Whether the patch names a resource version, so that a retry after a conflict would fail too.
  private static func namesRevision(_ patch: PatchBody) -> Bool {
    !(patch.value.at("metadata", "resourceVersion")?.string ?? "").isEmpty
  }
}

/// The warnings from decoding a patched object. Only the request's own task writes them, one attempt at a
/// time.
package final class PatchFindings: @unchecked Sendable {
  package private(set) var messages: [String] = []

  package init() {}

  /// Throws 422 if the patched object cannot be decoded, because the patch is then at fault.
  package func note(of patch: PatchBody, _ read: () throws(APIStatus) -> [String]) throws(APIStatus) {
    do {
      messages = try read()
    } catch {
      throw .invalid(
        kind: GroupKind(group: "", kind: ""), name: "",
        errors: [.invalid(FieldPath("patch"), patch.value, error.message)])
    }
  }
}

/// Counts the attempts of a patch. Only the request's own task uses it.
private final class PatchTries: @unchecked Sendable {
  private var count = 0

  func next() -> Int {
    count += 1
    return count
  }
}
