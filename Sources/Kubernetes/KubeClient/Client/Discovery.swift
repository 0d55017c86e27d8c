package import KubeObject
package import KubeSchema

/// A resource that the servers say they have.
package struct DiscoveredResource: Sendable, Hashable {
  package let resource: GroupVersionResource
  package let kind: GroupVersionKind
  package let isNamespaced: Bool
  package let verbs: Set<String>
  package let subresources: [String]
}

/// What the servers serve, by aggregated discovery (apidiscovery.k8s.io/v2).
package struct Discovery: Sendable {
  /// Of each group in the version that the servers prefer.
  package private(set) var preferred: [DiscoveredResource] = []
  /// In all their versions.
  package private(set) var all: [DiscoveredResource] = []
  /// Group versions whose servers don't answer at the moment: what they have isn't known.
  package private(set) var stale: [String] = []
  private var kinds: [GroupVersionKind: Int] = [:]
  private var preferredKinds: [GroupKind: Int] = [:]

  package init(_ documents: [JSONValue]) {
    var seen: Set<GroupResource> = []
    for item in documents.flatMap({ $0["items"]?.array ?? [] }) {
      let group = item.name
      for version in item["versions"]?.array ?? [] {
        let name = version["version"]?.string ?? ""
        if version["freshness"]?.string == "Stale" { stale.append(group.isEmpty ? name : "\(group)/\(name)") }
        for value in version["resources"]?.array ?? [] {
          guard let found = Self.resource(value, group, name) else { continue }
          kinds[found.kind] = kinds[found.kind] ?? all.count
          if seen.insert(found.resource.groupResource).inserted {
            preferred.append(found)
            preferredKinds[found.kind.groupKind] = preferredKinds[found.kind.groupKind] ?? all.count
          }
          all.append(found)
        }
      }
    }
  }

  /// Of an object's apiVersion and kind; where that version isn't served, of the kind in another one.
  package func resource(of kind: GroupVersionKind) -> DiscoveredResource? {
    (kinds[kind] ?? preferredKinds[kind.groupKind]).map { all[$0] }
  }

  private static func resource(_ value: JSONValue, _ group: String, _ version: String) -> DiscoveredResource?
  {
    guard let name = value["resource"]?.string, !name.isEmpty else { return nil }
    let kind = value["responseKind"]
    // Where group and version are empty, they are those of the list.
    let kindVersion = kind?["version"]?.string ?? ""
    return DiscoveredResource(
      resource: GroupVersionResource(group: group, version: version, resource: name),
      kind: GroupVersionKind(
        group: kindVersion.isEmpty ? group : kind?["group"]?.string ?? "",
        version: kindVersion.isEmpty ? version : kindVersion, kind: kind?["kind"]?.string ?? ""),
      isNamespaced: value["scope"]?.string == "Namespaced",
      verbs: Set((value["verbs"]?.array ?? []).compactMap(\.string)),
      subresources: (value["subresources"]?.array ?? []).compactMap { $0["subresource"]?.string })
  }
}

extension KubeClient {
  package func discoveryDocuments() async throws(APIStatus) -> [JSONValue] {
    let accept = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList"
    var documents: [JSONValue] = []
    for path in ["/api", "/apis"] {
      let document = try await raw("GET", path, accept: accept).json()
      guard document.kind == "APIGroupDiscoveryList" else {
        throw APIStatus(
          code: 406, reason: "NotAcceptable",
          message: "the server does not support aggregated discovery: Kubernetes 1.30 or later is required")
      }
      documents.append(document)
    }
    return documents
  }
}
