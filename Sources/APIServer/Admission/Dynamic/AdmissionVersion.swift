package import Catalog
package import KubeObject
package import KubeSchema

/// The group and version in which a webhook or a policy sees a request.
package struct AdmissionVersion: Sendable {
  package let served: ServedResource
  /// The kind of the object, which for a subresource may differ from the resource's.
  package let kind: GroupVersionKind

  package init(_ served: ServedResource, subresource: String) {
    self.served = served
    kind = subresource.isEmpty ? served.kind : served.subresource(subresource)?.kind ?? served.kind
  }

  package var resource: GroupVersionResource { served.name }
}

/// Converts the objects of a request between the version in which the chain gets them and other versions.
package protocol AdmissionConverter: Sendable {
  func equivalents(of served: ServedResource) -> [ServedResource]
  func convert(_ object: JSONValue, to version: AdmissionVersion) async throws(APIStatus) -> JSONValue
  func accept(_ mutated: JSONValue, from version: AdmissionVersion) async throws(APIStatus) -> JSONValue
}

extension AdmissionRequest {
  /// The version that the client used.
  package var version: AdmissionVersion { AdmissionVersion(scope.served, subresource: scope.subresource) }

  /// The other versions of the same objects, for `matchPolicy: Equivalent`.
  package var equivalentVersions: [AdmissionVersion] {
    let subresource = scope.subresource
    return (converter?.equivalents(of: scope.served) ?? [])
      .filter { subresource.isEmpty || $0.subresource(subresource) != nil }
      .map { AdmissionVersion($0, subresource: subresource) }
  }

  /// Returns the new or the old object in a version. It costs nothing if the object already has that version.
  package func convert(_ object: JSONValue, to version: AdmissionVersion) async throws(APIStatus) -> JSONValue
  {
    guard let converter, !object.isNull else { return object }
    return try await converter.convert(object, to: version)
  }

  /// Decodes, prunes and defaults an object that a mutator changed, and converts it back for the chain. Throws
  /// 500 if it does not fit its type.
  package func accept(_ mutated: JSONValue, from version: AdmissionVersion) async throws(APIStatus)
    -> JSONValue
  {
    try await converter?.accept(mutated, from: version) ?? mutated
  }
}

extension ServedCatalog {
  /// Returns the other versions of a resource. Events are the one resource that two groups serve.
  package func equivalents(of served: ServedResource) -> [ServedResource] {
    let name = served.name
    let eventGroups = ["", "events.k8s.io"]
    let groups = name.resource == "events" && eventGroups.contains(name.group) ? eventGroups : [name.group]
    return groups.flatMap { group($0)?.versions ?? [] }.compactMap {
      let other = GroupVersionResource(group: $0.group, version: $0.version, resource: name.resource)
      return other == name ? nil : resource(other)
    }
  }
}
