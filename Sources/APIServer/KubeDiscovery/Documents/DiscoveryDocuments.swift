internal import Bytes
internal import Catalog
internal import KubeObject
internal import KubeSchema
internal import PKI

/// What clients ask before anything else: which groups, versions and resources there are. In the form of a
/// document for each group and version, and, aggregated, in one for all (KEP-3352).
enum DiscoveryDocuments {
  /// `/api`
  static func coreVersions(_ catalog: ServedCatalog, serverAddress: String) -> JSONValue {
    [
      "kind": "APIVersions",
      "versions": .array(catalog.group("")?.versions.map { .string($0.version) } ?? []),
      "serverAddressByClientCIDRs": [["clientCIDR": "0.0.0.0/0", "serverAddress": .string(serverAddress)]],
    ]
  }

  /// `/apis`
  static func groups(_ groups: [AggregatedAPIs.Group]) -> JSONValue {
    [
      "kind": "APIGroupList",
      "apiVersion": "v1",
      "groups": .array(groups.filter { !$0.name.isEmpty }.map { .object(members(of: $0)) }),
    ]
  }

  /// `/apis/GROUP`
  static func group(_ group: AggregatedAPIs.Group) -> JSONValue {
    var document: JSONObject = ["kind": "APIGroup", "apiVersion": "v1"]
    for (key, value) in members(of: group) { document[key] = value }
    return .object(document)
  }

  private static func members(of group: AggregatedAPIs.Group) -> JSONObject {
    func named(_ version: AggregatedAPIs.Version) -> JSONValue {
      ["groupVersion": .string(group.name + "/" + version.name), "version": .string(version.name)]
    }
    var members: JSONObject = ["name": .string(group.name), "versions": .array(group.versions.map(named))]
    if let first = group.versions.first { members["preferredVersion"] = named(first) }
    return members
  }

  /// `/api/v1` and `/apis/GROUP/VERSION`
  static func resources(_ version: ServedCatalog.Version) -> JSONValue {
    var list: [JSONValue] = []
    for resource in version.resources {
      list.append(entry(resource, in: version))
      for subresource in resource.subresources {
        list.append(entry(subresource, of: resource, in: version))
      }
    }
    var document: JSONObject = ["kind": "APIResourceList"]
    if !version.group.isEmpty { document["apiVersion"] = "v1" }
    document["groupVersion"] = .string(version.apiVersion)
    document["resources"] = .array(list)
    return .object(document)
  }

  private static func entry(_ resource: ServedResource, in version: ServedCatalog.Version) -> JSONValue {
    var entry: JSONObject = [
      "name": .string(resource.name.resource),
      "singularName": .string(resource.singular),
      "namespaced": .bool(resource.isNamespaced),
    ]
    addKind(resource.kind, to: &entry, in: version)
    entry["verbs"] = strings(resource.verbs)
    if !resource.shortNames.isEmpty { entry["shortNames"] = strings(resource.shortNames) }
    if !resource.categories.isEmpty { entry["categories"] = strings(resource.categories) }
    if resource.isStored { entry["storageVersionHash"] = .string(storageVersionHash(resource.storedAs)) }
    return .object(entry)
  }

  private static func entry(
    _ subresource: ServedResource.Subresource, of resource: ServedResource, in version: ServedCatalog.Version
  ) -> JSONValue {
    var entry: JSONObject = [
      "name": .string(resource.name.resource + "/" + subresource.name),
      "singularName": "",
      "namespaced": .bool(resource.isNamespaced),
    ]
    addKind(subresource.kind, to: &entry, in: version)
    entry["verbs"] = strings(subresource.verbs)
    return .object(entry)
  }

  private static func addKind(
    _ kind: GroupVersionKind, to entry: inout JSONObject, in version: ServedCatalog.Version
  ) {
    if kind.group != version.group || kind.version != version.version {
      if !kind.group.isEmpty { entry["group"] = .string(kind.group) }
      entry["version"] = .string(kind.version)
    }
    entry["kind"] = .string(kind.kind)
  }

  /// By which clients see that what is stored changes its form: the beginning of a hash over its kind's text.
  static func storageVersionHash(_ kind: GroupVersionKind) -> String {
    let text = "\(kind.group)/\(kind.version)/\(kind.kind)"
    return Base64.encode(SHA256.hash(Array(text.utf8)).prefix(8))
  }

  /// Aggregated: of the core group at `/api`, of all others at `/apis`.
  static func aggregated(_ groups: [AggregatedAPIs.Group], core: Bool, version: String) -> JSONValue {
    [
      "kind": "APIGroupDiscoveryList",
      "apiVersion": .string("apidiscovery.k8s.io/" + version),
      "metadata": .object([:]),
      "items": .array(groups.filter { $0.name.isEmpty == core }.map(aggregatedGroup)),
    ]
  }

  private static func aggregatedGroup(_ group: AggregatedAPIs.Group) -> JSONValue {
    var metadata: JSONObject = [:]
    if !group.name.isEmpty { metadata["name"] = .string(group.name) }
    let versions = group.versions.map { version -> JSONValue in
      let resources: [JSONValue]? =
        switch version.source {
        case .local(let local): local.resources.map { aggregated($0, in: local) }
        case .remote(let remote): remote.resources.map(RemoteResources.aggregated)
        }
      guard let resources else { return ["version": .string(version.name), "freshness": "Stale"] }
      return ["version": .string(version.name), "resources": .array(resources), "freshness": "Current"]
    }
    return ["metadata": .object(metadata), "versions": .array(versions)]
  }

  private static func aggregated(_ resource: ServedResource, in version: ServedCatalog.Version) -> JSONValue {
    // Upstream names the kinds of built-in resources in full only where they are of another version.
    func response(_ kind: GroupVersionKind) -> JSONValue {
      let isOwn = resource.custom == nil && kind.group == version.group && kind.version == version.version
      return [
        "group": .string(isOwn ? "" : kind.group), "version": .string(isOwn ? "" : kind.version),
        "kind": .string(kind.kind),
      ]
    }
    var entry: JSONObject = [
      "resource": .string(resource.name.resource),
      "responseKind": response(resource.kind),
      "scope": resource.isNamespaced ? "Namespaced" : "Cluster",
      "singularResource": .string(resource.singular),
      "verbs": strings(resource.verbs),
    ]
    if !resource.shortNames.isEmpty { entry["shortNames"] = strings(resource.shortNames) }
    if !resource.categories.isEmpty { entry["categories"] = strings(resource.categories) }
    if !resource.subresources.isEmpty {
      entry["subresources"] = .array(
        resource.subresources.map {
          [
            "subresource": .string($0.name), "responseKind": response($0.kind), "verbs": strings($0.verbs),
          ]
        })
    }
    return .object(entry)
  }

  private static func strings(_ texts: [String]) -> JSONValue { .array(texts.map { .string($0) }) }
}
