internal import Catalog
internal import CustomResources
internal import KubeObject
internal import KubePatch
internal import KubeSchema

/// Who wrote which field (`metadata.managedFields`, KEP-555). Kept in the client's version of the object;
/// what is stored carries it as it is.
extension Registry {
  /// The object, with its managed fields brought up to what the write changes. In the storage version both.
  func updateManagedFields(_ new: JSONValue, live: JSONValue?, _ call: WriteCall) throws(APIStatus)
    -> JSONValue
  {
    guard environment.tracksManagedFields else { return new }
    let served = call.scope.served
    var before: JSONValue?
    if let live { before = try versioned(live, as: served.kind) }
    var after = try versioned(new, as: served.kind)
    ManagedFields.update(
      live: before, new: &after, manager: manager(call, .update), schema: served.mergeSchema,
      empty: served.emptyObject, now: environment.now(), isReset: reset(call))
    if served.custom == nil, served.kind == codec.storedAs { return after }
    var result = new
    if let fields = after.at("metadata", "managedFields") {
      result.set("metadata", "managedFields", to: fields)
    } else {
      result.remove("metadata", "managedFields")
    }
    return result
  }

  /// What the intent makes of the live object, which is in the storage version; the result and the intent are
  /// in the client's.
  func merge(_ intent: JSONValue, into live: JSONValue?, _ call: WriteCall) throws(APIStatus) -> JSONValue {
    let served = call.scope.served
    var before: JSONValue?
    if let live { before = try versioned(live, as: served.kind) }
    do throws(ApplyConflict) {
      return try ManagedFields.apply(
        live: before, intent: intent, manager: manager(call, .apply), schema: served.mergeSchema,
        empty: served.emptyObject, force: call.options.isForced, now: environment.now(), isReset: reset(call))
    } catch {
      throw error.status
    }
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

  /// What creation is compared with.
  var emptyObject: JSONValue {
    switch shape {
    case .builtIn(let type): .empty(type)
    case .custom: ["metadata": [:]]
    }
  }
}
