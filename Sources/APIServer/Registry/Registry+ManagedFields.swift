internal import Catalog
internal import CustomResources
internal import KubeObject
internal import KubePatch
internal import KubeSchema

/// Who wrote which field (`metadata.managedFields`, KEP-555). Kept in the client's version of the object;
/// what is stored carries it as it is.
extension Registry {
  /// Returns `new` with this write recorded in its managed fields. Both objects are in the working version.
  nonisolated(nonsending) func updateManagedFields(_ new: JSONValue, live: JSONValue?, _ call: WriteCall)
    async throws(APIStatus)
    -> JSONValue
  {
    guard environment.tracksManagedFields else { return new }
    let served = call.scope.served
    let now = environment.now()
    var before: JSONValue?
    if let live { before = try versioned(live, as: served.kind) }
    func update(_ object: inout JSONValue, _ versions: OtherVersions?) {
      ManagedFields.update(
        live: before, new: &object, manager: manager(call, .update), schema: served.mergeSchema,
        empty: served.emptyObject, now: now, versions: versions, isReset: reset(call))
    }
    if let conversions = ManagerConversions(served, live: live) {
      // As in Kubernetes, an update does not fail for the sake of its managed fields.
      let result = try? await conversions.run { versions in
        var object = new
        update(&object, versions)
        return object
      }
      if let result { return result }
    }
    var after = try versioned(new, as: served.kind)
    if live == nil, served === codec.served, call.scope.subresource.isEmpty {
      createdFields.record(creationOf: &after, by: manager(call, .update), now: now) { update(&$0, nil) }
    } else {
      update(&after, nil)
    }
    if served.kind == served.workingKind { return after }
    var result = new
    if let fields = after.at("metadata", "managedFields") {
      result.set("metadata", "managedFields", to: fields)
    } else {
      result.remove("metadata", "managedFields")
    }
    return result
  }

  /// Merges an applied configuration into the live object. `live` is in the working version, and `intent` and
  /// the result are in the client's.
  func merge(_ intent: JSONValue, into live: JSONValue?, _ call: WriteCall) async throws(APIStatus)
    -> JSONValue
  {
    let served = call.scope.served
    let now = environment.now()
    var before: JSONValue?
    if let live { before = try versioned(live, as: served.kind) }
    func apply(_ versions: OtherVersions?) throws(APIStatus) -> JSONValue {
      do throws(ApplyConflict) {
        return try ManagedFields.apply(
          live: before, intent: intent, manager: manager(call, .apply), schema: served.mergeSchema,
          empty: served.emptyObject, force: call.options.isForced, now: now, versions: versions,
          isReset: reset(call))
      } catch {
        throw error.status
      }
    }
    guard let conversions = ManagerConversions(served, live: live) else { return try apply(nil) }
    return try await conversions.run(apply)
  }

  private func manager(_ call: WriteCall, _ operation: FieldManager.Operation) -> FieldManager {
    FieldManager(
      name: call.manager, operation: operation, apiVersion: call.scope.served.kind.apiVersion,
      subresource: call.scope.subresource)
  }

  private func reset(_ call: WriteCall) -> (FieldSet) -> FieldSet {
    { [strategy] in strategy.owned($0, subresource: call.scope.subresource) }
  }
}

extension ServedResource {
  var mergeSchema: any MergeSchema {
    switch shape {
    case .builtIn(let type): TypedSchema(type)
    case .custom(let version): version.mergeSchema
    }
  }

  /// The object with which a creation is compared, to find the fields that it sets.
  var emptyObject: JSONValue {
    switch shape {
    case .builtIn(let type): .empty(type)
    case .custom: ["metadata": [:]]
    }
  }
}
