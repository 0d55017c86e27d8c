internal import Admission
internal import Catalog
internal import CustomResources
package import KubeObject
internal import KubeSchema

extension Registry {
  /// How many generated names a creation tries before it reports a conflict (KEP-4420).
  private static let maxNames = 8
  /// The metadata that a client cannot give a new object.
  private static let serversFields = [
    "uid", "creationTimestamp", "deletionTimestamp", "deletionGracePeriodSeconds",
  ]

  /// Stores a new object, given in the client's version, complete with its defaults.
  /// - hasManagedFields: its managed fields already record this write.
  package func create(
    _ body: JSONValue, _ call: WriteCall, hasManagedFields: Bool = false
  ) async throws(APIStatus) -> WrittenObject {
    var object = try stored(body, from: call.scope.served.kind)
    if object["metadata"]?.object == nil { object["metadata"] = [:] }
    var scope = call.scope
    try checkNamespace(&object, scope)
    object.updateIfPresent("metadata") { metadata in
      for name in Self.serversFields { metadata[name] = nil }
    }
    if !hasManagedFields { object = try await updateManagedFields(object, live: nil, call) }
    // Mutating admission may set the name or its prefix, and must not see a name that is only tried.
    var request = admissionRequest(call, old: nil)
    request.scope.name = object.name
    try await environment.admission.mutate(&object, request)
    try checkNamespace(&object, scope)
    let name = object.name
    if !call.pathName.isEmpty, !exactly(name, call.pathName) {
      throw .badRequest(
        "the name of the object (\(name)) does not match the name on the URL (\(call.pathName))")
    }
    let prefix = name.isEmpty ? object.at("metadata", "generateName")?.string ?? "" : ""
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
