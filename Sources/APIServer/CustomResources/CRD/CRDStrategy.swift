internal import KubeObject
package import KubeSchema
package import ValidationCore

/// The strategy of CustomResourceDefinitions.
package enum CRDStrategy {
  package static let table: [GroupKind: Strategy] = [
    GroupKind(group: "apiextensions.k8s.io", kind: "CustomResourceDefinition"): rules
  ]

  private static let rules = Strategy.made { rules in
    rules.allowsUnconditionalUpdate = false
    rules.hasGeneration = true
    rules.defaults = { CRDDefaults.fill(&$0) }
    rules.prepareForCreate = { object, _ in
      object["status"] = [:]
      object.set("metadata", "generation", to: 1)
      CRDDefaults.noteStoredVersion(&object)
    }
    rules.prepareForUpdate = { new, old, context in
      if context.subresource == "status" {
        // Upstream's controllers take their finalizer away with the status, so metadata may change.
        StatusStrategy.statusUpdate(&new, old)
        return
      }
      StatusStrategy.update(&new, old, generationOf: ["spec"])
      CRDDefaults.noteStoredVersion(&new)
    }
    rules.validate = { object, errors, _ in CRDValidation.check(object, old: nil, &errors) }
    rules.validateUpdate = { new, old, errors, context in
      if context.subresource == "status" {
        CRDValidation.checkNames(
          new.value(at: "status", "acceptedNames"), CRDValidation.accepted, &errors)
      } else {
        CRDValidation.check(new, old: old, &errors)
      }
    }
    rules.warnings = warnings
  }

  @Sendable private static func warnings(_ new: JSONValue, _ old: JSONValue?) -> [String] {
    let before = Set(old.map(schemaWarnings) ?? [])
    return schemaWarnings(new).filter { !before.contains($0) }
  }

  private static func schemaWarnings(_ object: JSONValue) -> [String] {
    var formats: [String] = []
    var lists: Set<String> = []
    let schemas = object.array(at: "spec", "versions").map { $0.value(at: "schema", "openAPIV3Schema") }
    for schema in [object.value(at: "spec", "validation", "openAPIV3Schema")] + schemas {
      CRDSchemas.visit(schema, FieldPath("")) { schema, _ in
        let format = schema.string(at: "format")
        if !format.isEmpty, !CRDFormats.isKnown(format, ofType: schema.string(at: "type")) {
          formats.append("unrecognized format \(goQuoted(format))")
        }
        let element = schema.string(at: "items", "type")
        if schema.string(at: "x-kubernetes-list-type") == "set", element == "object" || element == "array" {
          lists.insert(
            "x-kubernetes-list-type: set for items of type \"\(element)\" is not supported by server-side apply or "
              + "CEL validation rules")
        }
      }
    }
    return formats + lists.sortedByBytes()
  }
}
