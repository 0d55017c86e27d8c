internal import Admission
package import Catalog
internal import Conversions
internal import CustomResources
package import KubeObject
internal import KubeSchema

extension Registry {
  /// Returns the Scale of a stored workload.
  package func scale(_ object: JSONValue, _ scope: ObjectScope) throws(APIStatus) -> JSONValue {
    if let version = scope.served.custom {
      guard let scale = try version.readScale(of: object) else { throw scope.notFound() }
      return scale
    }
    let kind = GroupKind(group: codec.storedAs.group, kind: codec.storedAs.kind)
    guard let scale = ScaleConversion.scale(of: object, kind: kind) else { throw scope.notFound() }
    return scale
  }

  /// Passes the current Scale to `change`, and writes the replicas of the result to the workload.
  package func updateScale(
    _ call: WriteCall, isApply: Bool = false,
    _ change: @escaping @Sendable (JSONValue) throws(APIStatus) -> JSONValue
  ) async throws(APIStatus) -> WrittenObject {
    let scope = call.scope
    // Admission sees the Scale, and not the workload.
    let admitted = call.with(scope, isAdmitted: true)
    return try await guaranteedUpdate(admitted) { (current) async throws(APIStatus) -> JSONValue in
      guard let current else { throw scope.notFound() }
      var scale = try self.changedScale(of: current, scope, change)
      scale.setKind(ScaleConversion.kind)
      try checkNamespace(&scale, scope)
      let old =
        if let custom = scope.served.custom?.scale(of: current) { custom } else {
          try self.scale(current, scope)
        }
      let request = admissionRequest(call, old: old)
      try await environment.admission.mutate(&scale, request)
      let said = scale.at("metadata", "name")?.string ?? ""
      guard said.isEmpty || said == scope.name else {
        throw .badRequest(
          "the name of the object (\(said)) does not match the name on the URL (\(scope.name))")
      }
      try Self.checkIdentity(scale, current, scope)
      let errors = ScaleConversion.validate(scale)
      if !errors.isEmpty {
        throw .invalid(
          kind: GroupKind(group: "autoscaling", kind: "Scale"), name: scope.name, errors: errors)
      }
      // A client may send the replicas alone, and validating admission is to see the whole result.
      var result = old
      result["spec"] = scale["spec"] ?? [:]
      try await environment.admission.validate(result, request)
      // An apply of a Scale owns only the workload's replicas field.
      var new: JSONValue = isApply ? ["metadata": [:]] : current
      if case .custom(let version) = scope.served.shape {
        version.apply(scale, to: &new)
      } else {
        ScaleConversion.apply(scale, to: &new)
      }
      guard isApply else { return try await updateManagedFields(new, live: current, call) }
      return try stored(try await merge(new, into: current, call), from: scope.served.kind)
    }
  }

  /// A custom object may lack its replicas field. A patch that does not set it must not scale the object to
  /// zero.
  private func changedScale(
    of object: JSONValue, _ scope: ObjectScope, _ change: (JSONValue) throws(APIStatus) -> JSONValue
  ) throws(APIStatus) -> JSONValue {
    guard let version = scope.served.custom, version.lacksReplicas(object),
      var before = version.scale(of: object)
    else { return try change(try scale(object, scope)) }
    let unsaid = Int(Int32.min)
    before.set("spec", "replicas", to: .number(JSONNumber(unsaid)))
    let changed = try change(before)
    guard changed.at("spec", "replicas")?.int != unsaid else {
      throw .badRequest("the spec replicas field cannot be empty")
    }
    return changed
  }
}
