internal import Admission
internal import CustomResources
internal import KubeDiscovery
package import KubeObject
internal import Strategies
internal import KubeSchema
internal import ServiceAllocation

extension Registry {
  /// How often a name that the server made up is made up anew when it is taken (KEP-4420).
  private static let maxNames = 8

  /// Stores a new object, given in the client's version, complete with its defaults.
  /// - isTracked: its managed fields already tell of this write.
  package func create(
    _ body: JSONValue, _ call: WriteCall, isTracked: Bool = false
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
    if !isTracked { object = try track(object, live: nil, call) }
    let isNamedByPath = !call.scope.name.isEmpty
    var tries = 0
    while true {
      tries += 1
      var attempt = object
      if !prefix.isEmpty {
        scope.name = GeneratedName.make(prefix: prefix, random: environment.random)
        attempt.set("metadata", "name", to: .string(scope.name))
      } else {
        scope.name = name
      }
      if let written = try await createOnce(attempt, call.with(scope), isNamedByPath: isNamedByPath) {
        return written
      }
      guard !prefix.isEmpty, tries < Self.maxNames else {
        if prefix.isEmpty { throw .alreadyExists(scope.resource, scope.name) }
        throw .generateNameConflict(scope.resource, scope.name, retryAfter: 1)
      }
    }
  }

  /// nil when the name is taken.
  private func createOnce(_ object: JSONValue, _ call: WriteCall, isNamedByPath: Bool) async throws(APIStatus)
    -> WrittenObject?
  {
    var object = object
    if call.scope.served.custom?.isTerminating ?? false {
      throw .forbidden(call.scope.resource, call.scope.name, CustomDefinition.isGoingAway)
    }
    var request = AdmissionRequest(
      operation: .create, scope: call.scope, user: call.user, isDryRun: call.options.isDryRun, old: nil)
    request.isNamedByPath = isNamedByPath
    try await environment.admission.mutate(&object, request)
    var context = context(call)
    context.generateUID = environment.makeUID()
    rules.prepareForCreate(&object, context)
    var claim: ServiceClaim?
    if let allocator {
      claim = try await allocator.claim(&object, old: nil, isDryRun: call.options.isDryRun)
    }
    do throws(APIStatus) {
      let errors = try rules.errors(ofNew: object, isNamespaced: call.scope.served.isNamespaced, context)
      if !errors.isEmpty { throw invalid(errors, call.scope.name) }
      let warnings = rules.warnings(object, nil)
      try await environment.admission.validate(object, request)
      let key = call.scope.key
      if call.options.isDryRun {
        if try await keeper.current(key) != nil {
          if let claim { await allocator?.release(claim) }
          return nil
        }
        return WrittenObject(
          content: .notStored(try codec.rehearsed(object)), isNew: true, warnings: warnings)
      }
      let bytes = try codec.encode(object)
      switch try await keeper.create(key, bytes, ttl: ttl) {
      case .done(let revision):
        if let claim { await allocator?.keep(claim) }
        return WrittenObject(
          content: .stored(KeptObject(bytes: bytes, revision: revision)), isNew: true, warnings: warnings)
      case .raced:
        if let claim { await allocator?.release(claim) }
        return nil
      }
    } catch {
      // What isn't known to have failed may be stored: its claim is left to be found by the repair.
      if let claim, !error.isUnknownOutcome { await allocator?.release(claim) }
      throw error
    }
  }
}
