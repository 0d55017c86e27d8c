package import KubeObject

/// The strategy of CustomResourceDefinitions.
package enum DefinitionRules {
  static let rules = KindRules.made { rules in
    rules.allowsUnconditionalUpdate = false
    rules.hasGeneration = true
    rules.defaults = { DefinitionDefaults.fill(&$0) }
    rules.prepareForCreate = { object, _ in
      object["status"] = [:]
      object.set("metadata", "generation", to: 1)
      DefinitionDefaults.noteStoredVersion(&object)
    }
    rules.prepareForUpdate = { new, old, context in
      if context.subresource == "status" {
        // Upstream's controllers take their finalizer away with the status, so metadata may change.
        Separation.statusUpdate(&new, old)
        return
      }
      Separation.update(&new, old, generationOf: ["spec"])
      DefinitionDefaults.noteStoredVersion(&new)
    }
    rules.validate = { object, errors, _ in DefinitionValidation.check(object, old: nil, &errors) }
    rules.validateUpdate = { new, old, errors, context in
      if context.subresource == "status" {
        DefinitionValidation.checkNames(
          new.part("status", "acceptedNames"), DefinitionValidation.accepted, &errors)
      } else {
        DefinitionValidation.check(new, old: old, &errors)
      }
    }
    rules.warnings = warnings
  }

  package static let noRules = "validation rules in CEL are not supported by this server yet"

  package static func hasRules(_ schema: JSONValue) -> Bool {
    DefinitionSchemas.contains(schema) { !$0.items("x-kubernetes-validations").isEmpty }
  }

  /// Refuses what this server would have to ignore. Goes away with the one that follows rules in CEL.
  static func refuseRules(in schema: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors) {
    var found: [FieldPath] = []
    DefinitionSchemas.visit(schema, path) { schema, path in
      for index in schema.items("x-kubernetes-validations").indices {
        found.append(path.child("x-kubernetes-validations").index(index).child("rule"))
      }
    }
    for path in found { errors.forbidden(path, noRules) }
  }

  @Sendable private static func warnings(_ new: JSONValue, _ old: JSONValue?) -> [String] {
    let before = Set(old.map(schemaWarnings) ?? [])
    var warnings = schemaWarnings(new).filter { !before.contains($0) }
    if new.word("spec", "conversion", "strategy") == "Webhook", new.items("spec", "versions").count > 1 {
      let stored = new.items("spec", "versions").first { $0.flag("storage") }?.word("name") ?? ""
      warnings.append(
        "conversion by webhook is not supported by this server yet: requests for other versions than \(stored) fail"
      )
    }
    return warnings
  }

  private static func schemaWarnings(_ object: JSONValue) -> [String] {
    var formats: [String] = []
    var lists: Set<String> = []
    let schemas = object.items("spec", "versions").map { $0.part("schema", "openAPIV3Schema") }
    for schema in [object.part("spec", "validation", "openAPIV3Schema")] + schemas {
      DefinitionSchemas.visit(schema, FieldPath("")) { schema, _ in
        let format = schema.word("format")
        if !format.isEmpty, !DefinitionFormats.isKnown(format, ofType: schema.word("type")) {
          formats.append("unrecognized format \(goQuoted(format))")
        }
        let element = schema.word("items", "type")
        if schema.word("x-kubernetes-list-type") == "set", element == "object" || element == "array" {
          lists.insert(
            "x-kubernetes-list-type: set for items of type \"\(element)\" is not supported by server-side apply or "
              + "CEL validation rules")
        }
      }
    }
    return formats + lists.sortedByBytes()
  }
}
