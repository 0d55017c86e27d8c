package import KubeObject

/// CustomResourceDefinitions are served as v1 and, as upstream still does, stored as v1beta1. There the
/// schema and all else that every version shares stand once, beside the list of versions.
package enum CRDConversion {
  private static let shared = ["schema", "subresources", "additionalPrinterColumns", "selectableFields"]

  package static func toV1beta1(_ object: JSONValue) -> JSONValue {
    var result = object
    result.updateIfPresent("spec") { spec in
      var versions = spec.array(at: "versions")
      guard let first = versions.first else { return }
      spec["version"] = .string(first.string(at: "name"))
      for field in shared {
        let common = first.optionalValue(at: field)
        let isShared = versions.allSatisfy { $0.optionalValue(at: field) == common }
        if isShared {
          if let common { spec[field == "schema" ? "validation" : field] = common }
          for index in versions.indices { versions[index].remove(field) }
        }
      }
      spec["versions"] = .array(versions)
      renamePaths(&spec, from: "jsonPath", to: "JSONPath")
      spec.updateIfPresent("conversion") { conversion in
        guard let webhook = conversion.optionalValue(at: "webhook") else { return }
        conversion.remove("webhook")
        conversion["webhookClientConfig"] = webhook.optionalValue(at: "clientConfig")
        conversion["conversionReviewVersions"] = webhook.optionalValue(at: "conversionReviewVersions")
      }
      spec.setDefault("preserveUnknownFields", false)
    }
    return result
  }

  static func toV1(_ object: JSONValue) -> JSONValue {
    var result = object
    result.updateIfPresent("spec") { spec in
      var versions = spec.array(at: "versions")
      if versions.isEmpty, spec.hasValue(at: "version") {
        versions = [["name": .string(spec.string(at: "version")), "served": true, "storage": true]]
      }
      for field in shared {
        let outer = field == "schema" ? "validation" : field
        guard let common = spec.optionalValue(at: outer) else { continue }
        spec.remove(outer)
        for index in versions.indices { versions[index].setDefault(field, common) }
      }
      spec.remove("version")
      spec["versions"] = .array(versions)
      renamePaths(&spec, from: "JSONPath", to: "jsonPath")
      spec.updateIfPresent("conversion") { conversion in
        var webhook = JSONObject()
        webhook["clientConfig"] = conversion.optionalValue(at: "webhookClientConfig")
        webhook["conversionReviewVersions"] = conversion.optionalValue(at: "conversionReviewVersions")
        conversion.remove("webhookClientConfig")
        conversion.remove("conversionReviewVersions")
        if !webhook.isEmpty { conversion["webhook"] = .object(webhook) }
      }
      if !spec.bool(at: "preserveUnknownFields") { spec.remove("preserveUnknownFields") }
    }
    return result
  }

  private static func renamePaths(_ spec: inout JSONValue, from: String, to: String) {
    func rename(_ holder: inout JSONValue) {
      holder.updateEach("additionalPrinterColumns") { column in
        guard let path = column[from] else { return }
        column.remove(from)
        column[to] = path
      }
    }
    rename(&spec)
    spec.updateEach("versions") { rename(&$0) }
  }
}
