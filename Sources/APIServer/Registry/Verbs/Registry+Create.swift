internal import Catalog
internal import CustomResources
package import KubeObject
internal import KubeSchema

extension Registry {
  /// How often a name that the server made up is made up anew when it is taken (KEP-4420).
  private static let maxNames = 8

  /// Stores a new object, given in the client's version, complete with its defaults.
  /// - hasManagedFields: its managed fields already record this write.
  package func create(
    _ body: JSONValue, _ call: WriteCall, hasManagedFields: Bool = false
  ) async throws(APIStatus) -> WrittenObject {
    var object = try stored(body, from: call.scope.served.kind)
    if object["metadata"]?.object == nil { object["metadata"] = [:] }
    var scope = call.scope
    try checkNamespace(&object, scope)
    if !(object.at("metadata", "resourceVersion")?.string ?? "").isEmpty {
      throw .internalError("resourceVersion should not be set on objects to be created")
    }
    let name = object.at("metadata", "name")?.string ?? ""
    let prefix = name.isEmpty ? object.at("metadata", "generateName")?.string ?? "" : ""
    for name in ["deletionTimestamp", "deletionGracePeriodSeconds"] { object.remove("metadata", name) }
    if !hasManagedFields { object = try await updateManagedFields(object, live: nil, call) }
    var tries = 0
    while true {
      tries += 1
      scope.name = prefix.isEmpty ? name : GeneratedName.make(prefix: prefix, random: environment.random)
      if !prefix.isEmpty { object.set("metadata", "name", to: .string(scope.name)) }
      if scope.served.custom?.isTerminating ?? false {
        throw .forbidden(scope.resource, scope.name, CRD.isGoingAway)
      }
      let attempt = try await write(call.with(scope), at: scope.key, over: nil) { [object] _ in object }
      if case .written(let written) = attempt { return written }
      guard !prefix.isEmpty, tries < Self.maxNames else {
        if prefix.isEmpty { throw .alreadyExists(scope.resource, scope.name) }
        throw .generateNameConflict(scope.resource, scope.name, retryAfter: 1)
      }
    }
  }
}
