internal import ControllerRuntime
internal import KubeClient
internal import KubeObject
internal import KubeSchema
internal import KubeTypes

/// The CustomResourceDefinition of a resource that is migrated.
///
/// Its condition `StorageMigrating` records its generation when the migration begins. If that is still the same at
/// the end, the storage version has not changed meanwhile, so no object is left in another version.
struct MigratedDefinition {
  private static let resource = GroupVersionResource(
    group: "apiextensions.k8s.io", version: "v1", resource: "customresourcedefinitions")
  private static let conditionType = "StorageMigrating"

  private let object: JSONValue
  private var generation: JSONValue { object.value(at: "metadata", "generation") }
  private var conditions: [JSONValue] { object.array(at: "status", "conditions") }

  init(_ object: JSONValue) { self.object = object }

  /// Fails with NotFound for a built-in resource.
  static func request(for target: GroupResource) -> APIRequest {
    .get(resource, ObjectKey(name: "\(target.resource).\(target.group)"))
  }

  func begin(_ migration: StorageVersionMigration, at now: Timestamp) -> APIRequest {
    patch(status("True", "MigrationRunning", "Migration \(migration.name) is running", at: now))
  }

  /// Returns nil if no migration is recorded as running, as when its end has been recorded already.
  func end(hasSucceeded: Bool, at now: Timestamp) -> APIRequest? {
    guard let condition = conditions.first(where: Self.isOwn), condition.string(at: "status") == "True" else {
      return nil
    }
    guard hasSucceeded else {
      return patch(status("False", "MigrationFailed", "The migration has failed", at: now))
    }
    let isUnchanged = condition["observedGeneration"] == generation
    let outcome =
      isUnchanged
      ? "and the stored versions have been updated"
      : "but the stored versions have not been updated due to a generation mismatch"
    var status = status("False", "MigrationSucceeded", "The migration has succeeded \(outcome)", at: now)
    if isUnchanged {
      let stored = object.array(at: "spec", "versions").filter { $0.bool(at: "storage") }
      status["storedVersions"] = .strings(stored.map { $0.string(at: "name") })
    }
    return patch(status)
  }

  private static func isOwn(_ condition: JSONValue) -> Bool { condition.string(at: "type") == conditionType }

  private func status(_ value: String, _ reason: String, _ message: String, at now: Timestamp) -> JSONValue {
    let condition: JSONValue = [
      "type": .string(Self.conditionType), "status": .string(value), "reason": .string(reason),
      "message": .string(message), "lastTransitionTime": .string(now.text), "observedGeneration": generation,
    ]
    return ["conditions": .array(conditions.filter { !Self.isOwn($0) } + [condition])]
  }

  /// Conditional on the resource version, so that it holds only for the generation that was read.
  private func patch(_ status: JSONValue) -> APIRequest {
    let metadata: JSONValue = ["resourceVersion": object.value(at: "metadata", "resourceVersion")]
    return .patch(
      Self.resource, ObjectKey(name: object.name), uid: object.uid, .merge,
      ["metadata": metadata, "status": status], subresource: "status")
  }
}
