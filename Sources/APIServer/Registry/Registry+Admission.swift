package import Admission
package import Catalog
internal import KubeAccess
package import KubeObject
internal import KubeSchema
internal import Strategies
internal import ValidationCore

/// How the verbs present their objects to admission.
extension Registry {
  func admissionRequest(_ call: WriteCall, old: JSONValue?) -> AdmissionRequest {
    var request = AdmissionRequest(
      operation: old == nil ? .create : .update, scope: call.scope, user: call.user,
      isDryRun: call.options.isDryRun, old: old, isNamedByPath: !call.pathName.isEmpty)
    request.isPatch = call.options.isPatch
    request.isServersOwn = call.user == .server
    request.options = call
    request.converter = self
    return request
  }

  /// Admits an object that is never stored itself, such as a Binding, a review or the options of a connection.
  /// - check: completes and validates the object between the two phases.
  package func admit(
    _ object: inout JSONValue, _ call: WriteCall, isConnect: Bool = false,
    check: (inout JSONValue) throws(APIStatus) -> Void = { _ in }
  ) async throws(APIStatus) {
    var request = admissionRequest(call, old: nil)
    if isConnect { (request.operation, request.options) = (.connect, nil) }
    object.setKind(request.version.kind)
    try await environment.admission.mutate(&object, request)
    try check(&object)
    try await environment.admission.validate(object, request)
  }

  /// Lets a client that has changed the configuration of admission rely on it with its next request.
  func awaitAdmission(at revision: Int64?) async {
    guard let revision else { return }
    await environment.admission.catchUp(with: codec.resource, at: revision)
  }
}

extension Registry: AdmissionConverter {
  package func equivalents(of served: ServedResource) -> [ServedResource] {
    environment.admission.equivalents(of: served)
  }

  package func convert(_ object: JSONValue, to version: AdmissionVersion) async throws(APIStatus) -> JSONValue
  {
    guard version.isOfStoredObject, object.apiVersion != version.kind.apiVersion else { return object }
    return try await codec.convert(object, to: version.kind)
  }

  package func accept(_ mutated: JSONValue, from version: AdmissionVersion) async throws(APIStatus)
    -> JSONValue
  {
    var object = mutated
    var options = WriteOptions()
    options.fieldValidation = .ignore
    do throws(APIStatus) {
      guard object.object != nil else { throw .badRequest("it is not a JSON object") }
      try BodyCheck.checkKind(object, expected: version.kind)
      if version.isOfStoredObject {
        _ = try BodyCheck.read(&object, served: version.served, options)
        try BodyCheck.complete(&object, served: version.served)
      } else if Schema.shared.type(of: version.kind) != nil {
        _ = try SchemaCheck.read(&object, as: version.kind)
        Defaulting.apply(&object, as: version.kind)
      }
    } catch {
      throw .internalError("the object is invalid after mutating admission: \(error.message)")
    }
    return version.isOfStoredObject ? try await codec.convert(object, to: workingKind) : object
  }
}

extension AdmissionVersion {
  /// False for a kind that has one version only, such as a Scale or a review.
  fileprivate var isOfStoredObject: Bool { served.isStored && kind == served.kind }
}

extension JSONValue {
  mutating func setKind(_ kind: GroupVersionKind) {
    self["apiVersion"] = .string(kind.apiVersion)
    self["kind"] = .string(kind.kind)
  }
}

extension WriteCall: AdmissionOptions {
  /// A patch shows as the creation or update that it results in.
  package func json(for operation: AdmissionRequest.Operation) -> JSONValue {
    var json: JSONValue = [
      "kind": operation == .create ? "CreateOptions" : "UpdateOptions", "apiVersion": "meta.k8s.io/v1",
    ]
    if options.isDryRun { json["dryRun"] = ["All"] }
    if !options.fieldManager.isEmpty { json["fieldManager"] = .string(options.fieldManager) }
    if options.fieldValidation != .warn {
      json["fieldValidation"] = .string(options.fieldValidation.rawValue)
    }
    return json
  }
}

extension DeleteOptions: AdmissionOptions {
  package func json(for operation: AdmissionRequest.Operation) -> JSONValue {
    var json: JSONValue = ["kind": "DeleteOptions", "apiVersion": "meta.k8s.io/v1"]
    json["gracePeriodSeconds"] = gracePeriodSeconds.map(JSONValue.integer)
    if let uid { json.set("preconditions", "uid", to: .string(uid)) }
    if let resourceVersion { json.set("preconditions", "resourceVersion", to: .string(resourceVersion)) }
    json["orphanDependents"] = orphansDependents.map(JSONValue.bool)
    json["propagationPolicy"] = propagation.map { .string($0.rawValue) }
    if isDryRun { json["dryRun"] = ["All"] }
    return json
  }
}
