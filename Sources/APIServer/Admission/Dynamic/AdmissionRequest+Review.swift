internal import Catalog
package import KubeAccess
package import KubeObject
internal import KubeSchema

extension AdmissionRequest {
  /// The namespace as webhooks and policies see it. That of a Namespace is its name.
  package var namespace: String { scope.resource == .namespaces ? scope.name : scope.namespace }

  /// Returns the `request` of an AdmissionReview without `uid`, `object` and `oldObject`.
  package func review(in version: AdmissionVersion) -> JSONValue {
    var review: JSONValue = ["kind": Self.json(version.kind), "resource": Self.json(version.resource)]
    review["requestKind"] = Self.json(self.version.kind)
    review["requestResource"] = Self.json(scope.served.name)
    let texts: [(String, String)] = [
      ("subResource", scope.subresource), ("requestSubResource", scope.subresource), ("name", scope.name),
      ("namespace", namespace), ("operation", operation.rawValue),
    ]
    for (field, text) in texts where !text.isEmpty { review[field] = .string(text) }
    review["userInfo"] = Self.json(user)
    review["dryRun"] = .bool(isDryRun)
    review["options"] = options?.json(for: operation) ?? .null
    return review
  }

  private static func json(_ kind: GroupVersionKind) -> JSONValue {
    ["group": .string(kind.group), "version": .string(kind.version), "kind": .string(kind.kind)]
  }

  private static func json(_ name: GroupVersionResource) -> JSONValue {
    ["group": .string(name.group), "version": .string(name.version), "resource": .string(name.resource)]
  }

  private static func json(_ user: UserInfo) -> JSONValue {
    var json: JSONValue = ["username": .string(user.name)]
    if !user.uid.isEmpty { json["uid"] = .string(user.uid) }
    if !user.groups.isEmpty { json["groups"] = .strings(user.groups) }
    for (key, values) in user.extra.sorted(by: { $0.key < $1.key }) {
      json.set("extra", key, to: .strings(values))
    }
    return json
  }
}

/// The Namespace object of one request. It is read when it is first needed, and only once.
package struct RequestNamespace: Sendable {
  private let reader: any ObjectReader
  private var loaded: JSONValue?

  package init(reader: any ObjectReader) { self.reader = reader }

  /// Returns nil for a request without a namespace. Throws 404 if the namespace does not exist.
  package mutating func object(_ request: AdmissionRequest) async throws(APIStatus) -> JSONValue? {
    let name = request.namespace
    if loaded != nil || name.isEmpty { return loaded }
    loaded = try await reader.object(.namespaces, namespace: "", name: name, isNewest: false)
    if loaded == nil {
      loaded = try await reader.object(.namespaces, namespace: "", name: name, isNewest: true)
    }
    if loaded == nil { throw .notFound(.namespaces, name) }
    return loaded
  }
}
