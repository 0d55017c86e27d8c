package import KubeObject
internal import KubeSchema
internal import ValidationCore
internal import ValidationRules

/// What the rules of a kind are for built-in ones: the server's hand on custom objects, and what makes them
/// invalid. Objects are in this version.
extension CustomVersion {
  /// The status isn't the creator's, where it is written apart.
  package func prepareForCreate(_ object: inout JSONValue) {
    if hasStatus { object["status"] = nil }
    object.set("metadata", "generation", to: 1)
  }

  /// The generation counts the changes of all but metadata.
  /// - subresource: empty for the resource itself.
  package func prepareForUpdate(_ new: inout JSONValue, _ old: JSONValue, subresource: String) {
    if subresource == "status" {
      var status = new["status"]
      // Only an apply brings a null that the schema forbids this far. It changes nothing if there is no status.
      let forbidsNull = schema.root.properties[ExactText("status")]?.isNullable == false
      if status?.isNull == true, !old.hasValue(at: "status"), forbidsNull { status = .none }
      let managedFields = new.at("metadata", "managedFields")
      new = old
      new["status"] = status
      if let managedFields {
        new.set("metadata", "managedFields", to: managedFields)
      } else {
        new.remove("metadata", "managedFields")
      }
      return
    }
    if hasStatus { new["status"] = old["status"] }
    let generation = old.at("metadata", "generation")?.int ?? 0
    let grows = Self.content(new) != Self.content(old) && differAsStored(new, old)
    new.set("metadata", "generation", to: .number(JSONNumber(grows ? generation &+ 1 : generation)))
  }

  /// A default that only the request's version has is never stored, and so is no change.
  private func differAsStored(_ new: JSONValue, _ old: JSONValue) -> Bool {
    guard storage.webhook == nil, kind.version != storage.version else { return true }
    var (new, old) = (new, old)
    relabel(&new, as: storage.version)
    relabel(&old, as: storage.version)
    return Self.content(new) != Self.content(old)
  }

  private static func content(_ object: JSONValue) -> JSONObject {
    var content = object.object ?? JSONObject()
    for name in SchemaNode.embeddedFields { content[name] = nil }
    return content
  }

  package func validateCreate(_ object: JSONValue) -> [FieldError] {
    var errors = FieldErrors()
    MetadataValidation.check(object["metadata"] ?? .null, .dnsSubdomain, isNamespaced: isNamespaced, &errors)
    var all = errors.errors
    all += SchemaValidation.errors(in: object, by: schema.root)
    all += scale?.specErrors(in: object) ?? []
    all += scale?.statusErrors(in: object) ?? []
    all += EmbeddedResources.errors(in: object, by: schema.root)
    all += ListKeys.errors(in: object, by: schema.root)
    return all + ruleErrors(object, nil, after: all) { _ in }
  }

  /// - warn: is given the failures of rules that ratcheting lets pass.
  package func validateUpdate(
    _ new: JSONValue, _ old: JSONValue, subresource: String, warn: (String) -> Void = { _ in }
  ) -> [FieldError] {
    var errors = FieldErrors()
    MetadataValidation.checkUpdate(new["metadata"] ?? .null, old["metadata"] ?? .null, &errors)
    var all = errors.errors
    if subresource == "status" {
      if let status = new["status"], let node = schema.root.properties[ExactText("status")] {
        all += SchemaValidation.errors(in: status, old: old["status"], by: node, at: "status")
      }
    } else {
      all += SchemaValidation.errors(in: new, old: old, by: schema.root)
      all += scale?.specErrors(in: new) ?? []
    }
    all += scale?.statusErrors(in: new) ?? []
    if subresource != "status" { all += EmbeddedResources.errors(in: new, by: schema.root) }
    let repeated = ListKeys.errors(in: new, by: schema.root)
    if !repeated.isEmpty, ListKeys.errors(in: old, by: schema.root).isEmpty { all += repeated }
    return all + ruleErrors(new, old, after: all, warn: warn)
  }

  private func ruleErrors(
    _ new: JSONValue, _ old: JSONValue?, after errors: [FieldError], warn: (String) -> Void
  ) -> [FieldError] {
    let rules = schema.rules
    guard !rules.isEmpty else { return [] }
    // Rules rely on the types, the required fields and the bounds that their cost was estimated with.
    let blocking: [FieldError.Kind] = [.notSupported, .required, .tooLong, .tooMany, .typeInvalid]
    if errors.contains(where: { blocking.contains($0.kind) }) {
      let problem =
        "some validation rules were not checked because the object was invalid; "
        + "correct the existing errors to complete validation"
      return [.invalid(FieldPath("<nil>"), .null, problem)]
    }
    let result = rules.validate(new, old: old)
    result.warnings.forEach(warn)
    return result.errors
  }

  package func warnings(_ new: JSONValue, _ old: JSONValue?) -> [String] {
    func finalizers(_ object: JSONValue?) -> [String] {
      (object?.at("metadata", "finalizers")?.array ?? []).compactMap(\.string)
    }
    let before = Set(finalizers(old).map(ExactText.init))
    let added = Set(finalizers(new).map(ExactText.init)).subtracting(before).sorted()
    return added.filter {
      !$0.text.utf8.contains(UInt8(ascii: "/"))
        && !["kubernetes", "orphan", "foregroundDeletion"].contains($0.text)
    }.map {
      "metadata.finalizers: \(goQuoted($0.text)): prefer a domain-qualified finalizer name including a path (/) "
        + "to avoid accidental conflicts with other finalizer writers"
    }
  }
}
