internal import KubeObject

/// Defaults of CustomResourceDefinitions.
enum CRDDefaults {
  static func fill(_ object: inout JSONValue) {
    object.updateIfPresent("spec") { spec in
      spec.updateIfPresent("names") { names in
        let kind = names.string(at: "kind")
        if !kind.isEmpty {
          names.setDefaultIfEmpty("singular", kind.lowercased())
          names.setDefaultIfEmpty("listKind", kind + "List")
        }
      }
      spec.setDefault("conversion", ["strategy": "None"])
      spec.updateIfPresent("conversion") { conversion in
        conversion.updateIfPresent("webhook") { webhook in
          webhook.updateIfPresent("clientConfig") { client in
            client.updateIfPresent("service") { $0.setDefault("port", 443) }
          }
        }
      }
    }
  }

  /// Every version ever stored is written down, so that none is dropped while objects of it may be left.
  static func noteStoredVersion(_ object: inout JSONValue) {
    var stored = object.array(at: "status", "storedVersions")
    if let version = object.array(at: "spec", "versions").first(where: { $0.bool(at: "storage") }) {
      let name: JSONValue = .string(version.string(at: "name"))
      if !stored.contains(name) { stored.append(name) }
    }
    object.set("status", "storedVersions", to: .array(stored))
  }
}
