internal import KubeObject

/// Converts the entries of another server's APIResourceList to those of aggregated discovery. Only fields of
/// the right type are taken, so that one server cannot make the whole document unreadable.
enum RemoteResources {
  static func aggregated(_ entries: [JSONValue]) -> [JSONValue] {
    var resources: [JSONValue] = []
    var indices: [String: Int] = [:]
    var subresources: [Int: [JSONValue]] = [:]
    for entry in entries {
      let names = entry.string(at: "name").split(separator: "/", maxSplits: 1).map(String.init)
      guard let name = names.first else { continue }
      let index = indices[name] ?? resources.count
      if index == resources.count {
        indices[name] = index
        // The custom metrics API has subresources without a resource.
        resources.append(resource(name, ["namespaced": .bool(entry.bool(at: "namespaced"))]))
      }
      guard names.count == 2 else {
        resources[index] = resource(name, entry)
        continue
      }
      subresources[index, default: []].append([
        "subresource": .string(names[1]), "responseKind": kind(of: entry),
        "verbs": .strings(entry.strings(at: "verbs")),
      ])
    }
    for (index, list) in subresources { resources[index]["subresources"] = .array(list) }
    return resources
  }

  private static func resource(_ name: String, _ entry: JSONValue) -> JSONValue {
    let scope = entry.bool(at: "namespaced") ? "Namespaced" : "Cluster"
    var resource: JSONValue = [
      "resource": .string(name), "responseKind": kind(of: entry), "scope": .string(scope),
      "singularResource": .string(entry.string(at: "singularName")),
      "verbs": .strings(entry.strings(at: "verbs")),
    ]
    for list in ["shortNames", "categories"] where !entry.strings(at: list).isEmpty {
      resource[list] = .strings(entry.strings(at: list))
    }
    return resource
  }

  private static func kind(of entry: JSONValue) -> JSONValue {
    var kind = JSONObject()
    for field in ["group", "version", "kind"] { kind[field] = .string(entry.string(at: field)) }
    return .object(kind)
  }
}
