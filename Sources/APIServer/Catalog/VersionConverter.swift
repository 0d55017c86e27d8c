internal import CustomResources
package import KubeObject
package import KubeSchema

/// Converts custom resources between the versions of their CRD by calling its webhook.
package protocol VersionConverter: Sendable {
  /// Returns the objects in `version`, in their order. None of them is in that version yet.
  func convert(_ objects: [JSONValue], to version: String) async throws(APIStatus) -> [JSONValue]
}

extension ServedResource {
  /// The version that objects are in between decoding and encoding, and so for strategies and admission.
  package var workingKind: GroupVersionKind { custom == nil ? storedAs : kind }

  /// Converts custom resources, each from the version in its `apiVersion`, with one call of the webhook at most.
  package func convert(_ objects: [JSONValue], to version: String) async throws(APIStatus) -> [JSONValue] {
    guard let custom else { preconditionFailure("\(groupResource) is not a custom resource") }
    var objects = objects
    let others = objects.indices.filter { !exactly(CustomVersion.version(of: objects[$0]), version) }
    guard custom.webhook != nil, !others.isEmpty else {
      for index in others { custom.relabel(&objects[index], as: version) }
      return objects
    }
    guard let converter else { throw .internalError("this server can't call conversion webhooks") }
    let converted = try await converter.convert(others.map { objects[$0] }, to: version)
    for (index, object) in zip(others, converted) {
      objects[index] = object
      custom.prune(converted: &objects[index])
    }
    return objects
  }
}
