internal import Catalog
internal import CustomResources
internal import KubeObject
internal import KubePatch
internal import KubeSchema
internal import ValidationCore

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
      update(&after, builtInVersions(served, managing: [live, new]))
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
    if let conversions = ManagerConversions(served, live: live) { return try await conversions.run(apply) }
    guard let custom = served.custom, let before else {
      return try apply(builtInVersions(served, managing: [live]))
    }
    try Self.checkManagersVersions(of: before, custom)
    let result = try apply(nil)
    try Self.checkManagersVersions(of: result, managedAs: before, custom)
    return result
  }

  /// As in Kubernetes, an apply fails unless the object fits the schema of each version in which a manager's fields
  /// are recorded. Without a webhook, converting changes only its `apiVersion`.
  private static func checkManagersVersions(
    of object: JSONValue, managedAs live: JSONValue? = nil, _ custom: CustomVersion
  ) throws(APIStatus) {
    let entries = (live ?? object).array(at: "metadata", "managedFields")
    let versions = Set(entries.filter { $0.apiVersion != object.apiVersion }.map(CustomVersion.version))
    for version in versions.sorted() {
      guard let schema = custom.mergeSchema(ofVersion: version),
        let failure = ApplyTypeCheck.failure(in: object, schema, allowsDuplicates: true)
      else { continue }
      throw .internalError(
        "failed to convert the object to version \(version): \(failure). "
          + "Change the apiVersion of the entries in metadata.managedFields that have that version")
    }
  }

  /// Nil unless the kind is built in, and one of the objects has a manager of another version.
  private func builtInVersions(_ served: ServedResource, managing objects: [JSONValue?]) -> OtherVersions? {
    let own = served.kind.apiVersion
    let hasOthers = objects.contains { object in
      object?.at("metadata", "managedFields")?.array?.contains { $0.apiVersion != own } == true
    }
    guard served.custom == nil, hasOthers else { return nil }
    func kind(_ apiVersion: String) -> GroupVersionKind {
      .init(apiVersion: apiVersion, kind: served.kind.kind)
    }
    return OtherVersions { [self] object, apiVersion in
      let (source, target) = (kind(object.apiVersion), kind(apiVersion))
      // What is applied or pruned can have nulls and empty members, which Go's types cannot hold.
      var decoded = object
      guard let type = Schema.shared.type(of: target),
        (try? SchemaCheck.read(&decoded, as: source, isWhole: true)) != nil
      else { return nil }
      if source == target { return (decoded, TypedSchema(type)) }
      guard let converted = try? versioned(stored(decoded, from: source), as: target) else { return nil }
      return (converted, TypedSchema(type))
    } exists: {
      Schema.shared.type(of: kind($0)) != nil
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

  /// The object with which a creation is compared, to find the fields that it sets.
  var emptyObject: JSONValue {
    switch shape {
    case .builtIn(let type): .empty(type)
    case .custom: ["metadata": [:]]
    }
  }
}
